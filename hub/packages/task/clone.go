package task

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// clone copies a package into the draft and notes where it came from. What the draft has already stays, and is reported where the
// package has something else.
func (h Handler) clone(ctx context.Context, files content.Files, spec v1alpha1.PackageCloneTaskSpec, config Config, report *Report) (content.Files, error) {
	upstream, err := h.find(ctx, config.Namespace, spec.Upstream)
	if err != nil {
		return nil, err
	}
	if upstream.Repository == config.Repository && upstream.Name == config.Name && config.Repository != "" {
		return nil, fmt.Errorf("%s is in repository %s already: use an edit task to change it", config.Name, config.Repository)
	}
	if _, ok := upstream.Files[content.KptfileName]; !ok {
		return nil, errors.New("it has no Kptfile, and so is no package")
	}
	for _, name := range upstream.Files.Paths() {
		if present, ok := files[name]; ok && name != content.KptfileName && present != upstream.Files[name] {
			report.Collisions = append(report.Collisions, name)
		}
	}
	sides := merge.Sides{Base: content.Files{}, Ours: files, Theirs: upstream.Files}
	made, _, err := merge.Upgrade(sides, merge.Options{Conflict: v1alpha1.ConflictOurs})
	if err != nil {
		return nil, err
	}
	if made, err = withOrigins(made); err != nil {
		return nil, err
	}
	report.Upstream, report.Lock = upstream.Revision, upstream.Lock
	named := yaml.Tee(yaml.LookupCreate(yaml.MappingNode, "metadata"), yaml.SetField("name", yaml.NewStringRNode(path.Base(config.Name))))
	if err := kptfile.Edit(made, ".", append(origin(upstream.Lock), named)...); err != nil || !config.Deployment {
		return made, err
	}
	return withContext(ctx, made)
}

func (h Handler) find(ctx context.Context, namespace string, upstream v1alpha1.UpstreamPackage) (*Package, error) {
	switch {
	case upstream.Git != nil && upstream.UpstreamRef == nil:
		return h.Source.Git(ctx, namespace, *upstream.Git)
	case upstream.UpstreamRef != nil && upstream.Git == nil:
		return h.published(ctx, namespace, *upstream.UpstreamRef)
	default:
		return nil, errors.New("name exactly one of upstreamRef and git")
	}
}

// published returns a revision, and refuses one that may still change.
func (h Handler) published(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*Package, error) {
	found, err := h.Source.Revision(ctx, namespace, reference)
	if err != nil {
		return nil, err
	}
	if !found.Published {
		return nil, Retriable(fmt.Errorf("%s must be published first", reference.Name))
	}
	return found, nil
}

// withContext gives the package the context that its functions read.
func withContext(ctx context.Context, files content.Files) (content.Files, error) {
	resources, err := files.Resources()
	if err != nil {
		return nil, err
	}
	list := &function.ResourceList{Items: resources}
	if err := function.EnsureContext(ctx, list); err != nil {
		return nil, err
	}
	return files.Write(list.Items)
}

// withOrigins notes at every object what it is called upstream, so that an upgrade finds it after it was renamed here.
func withOrigins(files content.Files) (content.Files, error) {
	resources, err := files.Resources()
	if err != nil {
		return nil, err
	}
	for _, resource := range resources {
		metadata := resource.Field("metadata")
		if metadata == nil || resource.GetKind() == content.KptfileName || strings.Contains(metadata.Key.YNode().LineComment, "kpt-merge:") {
			continue
		}
		if node := resource.YNode(); node.Style&yaml.FlowStyle != 0 || node.Column > 1 { // in braces or in a List, the comment needs a block
			if resource.GetName() == "" {
				continue
			}
			node.Style, metadata.Value.YNode().Style = 0, 0
		}
		metadata.Key.YNode().LineComment = "# kpt-merge: " + resource.GetNamespace() + "/" + resource.GetName()
	}
	return files.Write(resources)
}

// origin returns the edits of a Kptfile that say where the package came from, or none where that is not in git.
func origin(lock *v1alpha1.Locator) []yaml.Filter {
	if lock == nil || lock.Git == nil {
		return nil
	}
	place := map[string]string{"repo": lock.Git.Repo, "directory": lock.Git.Directory, "ref": lock.Git.Ref}
	locked := maps.Clone(place)
	locked["commit"] = lock.Git.Commit
	return []yaml.Filter{setLocator("upstream", place), setLocator("upstreamLock", locked)}
}

// setLocator sets a field of the Kptfile to a place in git. Other settings in the same field, such as updateStrategy, stay.
func setLocator(field string, git map[string]string) yaml.Filter {
	place := yaml.NewMapRNode(&git)
	return yaml.FilterFunc(func(kptfile *yaml.RNode) (*yaml.RNode, error) {
		return kptfile, kptfile.PipeE(yaml.LookupCreate(yaml.MappingNode, field),
			yaml.Tee(yaml.SetField("type", yaml.NewStringRNode("git"))), yaml.SetField("git", place))
	})
}
