package task

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	origins "wheelwright.dev/wheelwright/hub/packages/internal/origin"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// clone copies a package into the draft and records its upstream. Existing files are kept, and reported as collisions
// if they differ from the package's.
func (h Handler) clone(ctx context.Context, files content.Files, spec v1alpha1.PackageCloneTaskSpec, config Config, report *Report) (content.Files, error) {
	upstream, err := h.find(ctx, config.Namespace, spec.Upstream)
	if err != nil {
		return nil, err
	}
	if upstream.Repository == config.Repository && upstream.Name == config.Name && config.Repository != "" {
		return nil, fmt.Errorf("%s is in repository %s already: use an edit task to change it", config.Name, config.Repository)
	}
	if _, ok := upstream.Files[content.KptfileName]; !ok {
		return nil, errors.New("it has no Kptfile, so it is not a package")
	}
	for _, name := range upstream.Files.Paths() {
		if present, ok := files[name]; ok && name != content.KptfileName && name != content.ExecutablesFile && present != upstream.Files[name] {
			report.Collisions = append(report.Collisions, name)
		}
	}
	sides := merge.Sides{Base: content.Files{}, Ours: files, Theirs: upstream.Files}
	cloned, _, err := merge.Upgrade(sides, merge.Options{Conflict: v1alpha1.ConflictOurs})
	if err != nil {
		return nil, err
	}
	report.Upstream, report.Lock = upstream.Revision, upstream.Lock
	if cloned, err = asClone(ctx, cloned, path.Base(config.Name), config); err != nil {
		return nil, err
	}
	return cloned, kptfile.Edit(cloned, ".", upstreamEdits(upstream.Lock)...)
}

// asClone sets the name and origin comments of a copied package, and adds the package context for a deployment.
func asClone(ctx context.Context, files content.Files, name string, config Config) (content.Files, error) {
	files, err := withOrigins(files)
	if err != nil {
		return nil, err
	}
	setName := yaml.FilterFunc(func(node *yaml.RNode) (*yaml.RNode, error) {
		value, err := node.Pipe(yaml.LookupCreate(yaml.ScalarNode, "metadata", "name"))
		if err == nil {
			value.YNode().SetString(name) // preserves comments
		}
		return node, err
	})
	if err := kptfile.Edit(files, ".", setName); err != nil || !config.Deployment {
		return files, err
	}
	return withContext(ctx, files)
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

// published returns a revision, or a retriable error if it is not published yet.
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

// withContext adds the package context that functions read.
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

// withOrigins records each object's upstream name, so that an upgrade can match it after a local rename.
func withOrigins(files content.Files) (content.Files, error) {
	resources, err := files.Resources()
	if err != nil {
		return nil, err
	}
	for i, recorded := range origins.Read(resources) {
		if recorded == "" {
			origins.Set(resources[i], origins.Name(resources[i]))
		}
	}
	return files.Write(resources)
}

// upstreamEdits returns the Kptfile edits that record the upstream, or nil if the upstream is not in git.
func upstreamEdits(lock *v1alpha1.Locator) []yaml.Filter {
	if lock == nil || lock.Git == nil {
		return nil
	}
	location := map[string]string{"repo": lock.Git.Repo, "directory": lock.Git.Directory, "ref": lock.Git.Ref}
	locked := maps.Clone(location)
	locked["commit"] = lock.Git.Commit
	return []yaml.Filter{setLocator("upstream", location), setLocator("upstreamLock", locked)}
}

// setLocator sets a Kptfile field to a git location. It preserves sibling settings such as updateStrategy.
func setLocator(field string, git map[string]string) yaml.Filter {
	location := yaml.NewMapRNode(nil)
	for _, key := range []string{"repo", "directory", "ref", "commit"} { // fixed order for deterministic output
		if value, ok := git[key]; ok {
			location.YNode().Content = append(location.YNode().Content, yaml.NewStringRNode(key).YNode(), yaml.NewStringRNode(value).YNode())
		}
	}
	return yaml.FilterFunc(func(kptfile *yaml.RNode) (*yaml.RNode, error) {
		return kptfile, kptfile.PipeE(yaml.LookupCreate(yaml.MappingNode, field),
			yaml.Tee(yaml.SetField("type", yaml.NewStringRNode("git"))), yaml.SetField("git", location))
	})
}
