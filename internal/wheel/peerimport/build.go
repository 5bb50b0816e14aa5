package peerimport

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// object is a Kubernetes object of the input.
type object struct {
	group, kind, namespace, name, file string
	json                               []byte
	resource                           *content.Resource
}

func objectsOf(resources []*content.Resource) ([]object, error) {
	objects := make([]object, len(resources))
	for i, resource := range resources {
		encoded, err := resource.MarshalJSON()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", resource.Place(), err)
		}
		objects[i] = object{resource.Group(), resource.GetKind(), resource.GetNamespace(), resource.GetName(), resource.File, encoded, resource}
	}
	return objects, nil
}

func parse(name, text string) ([]object, error) {
	resources, err := content.Parse(name, text)
	if err != nil {
		return nil, err
	}
	return objectsOf(resources)
}

func isKustomizationName(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}

// readKustomization parses a kustomization. It returns nil if that is invalid; the build reports the error.
func readKustomization(name, text string) *types.Kustomization {
	k := &types.Kustomization{}
	if !isKustomizationName(name) || new(content.Limits).Check(name, text) != nil || k.Unmarshal([]byte(text)) != nil {
		return nil
	}
	k.FixKustomization()
	return k
}

// kustomizationIn returns the file of a directory's kustomization, or "".
func (c *converter) kustomizationIn(dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if name = path.Join(dir, name); c.repository.isFile(name) {
			return name
		}
	}
	return ""
}

// sources holds the files of a delivery, without remote dependencies.
type sources struct {
	manifestset.Repository
	files content.Files
	// isPartial is set if remote resources or charts were dropped from a kustomization. hasDependencies is set if a
	// chart has dependencies.
	isPartial, hasDependencies bool
}

func (c *converter) sourcesOf(git changev1alpha1.GitSource, valuesFiles []string) (*sources, error) {
	s := &sources{Repository: manifestset.Repository{
		Directory: path.Clean(git.Directory), Package: "imported", Space: "imported", Parts: []manifestset.Part{{ValuesFiles: valuesFiles}}, Helm: git.Helm, Build: git.Build,
	}}
	if !c.repository.isDir(s.Directory) {
		return nil, fmt.Errorf("the repository has no directory %s: pass its root with --root", s.Directory)
	}
	paths := s.Paths()
	if git.Helm != nil {
		paths = append(paths, git.Helm.ValuesFiles...)
	}
	var err error
	if s.files, err = c.repository.files(paths...); err != nil {
		return nil, err
	}
	for _, name := range s.files.Paths() {
		if k := readKustomization(name, s.files[name]); k != nil && c.dropDownloads(path.Dir(name), k) {
			s.files[name], s.isPartial = string(toJSON(k)), true
		}
		var chart struct{ Dependencies []struct{ Repository string } }
		if path.Base(name) == content.ChartFile && new(content.Limits).Check(name, s.files[name]) == nil && yaml.Unmarshal([]byte(s.files[name]), &chart) == nil {
			for _, needed := range chart.Dependencies {
				if s.hasDependencies = true; strings.Contains(needed.Repository, "://") && !strings.HasPrefix(needed.Repository, "file://") {
					c.downloadsFrom(needed.Repository)
				}
			}
		}
	}
	return s, nil
}

// dropDownloads removes a kustomization's remote references, so that the rest can be built. It reports whether there
// were any.
func (c *converter) dropDownloads(dir string, k *types.Kustomization) (dropped bool) {
	isRemote := func(reference string) bool {
		if local := path.Join(dir, reference); !dependency.IsRemote(reference) || c.repository.isDir(local) || c.repository.isFile(local) {
			return false
		}
		c.downloadsFrom(reference)
		dropped = true
		return true
	}
	k.Resources, k.Components = slices.DeleteFunc(k.Resources, isRemote), slices.DeleteFunc(k.Components, isRemote)
	for _, chart := range k.HelmCharts {
		c.downloadsFrom(chart.Repo)
		dropped = true
	}
	k.HelmCharts, k.HelmGlobals = nil, nil
	if dropped && k.Resources == nil {
		k.Resources = []string{}
	}
	if dropped { // kustomize refuses an empty kustomization
		k.SortOptions = &types.SortOptions{Order: types.LegacySortOrder}
	}
	return dropped
}

const noteDownloads = "its remote bases and charts were not downloaded, so check their objects with wheel render"

// errDownloads is returned if a build may have failed for lack of its remote references.
var errDownloads = errors.New("it cannot be built without its remote bases or charts, which are not downloaded")

// built is the output of a directory.
type built struct {
	objects []object
	// used are the files that the objects come from.
	used      map[string]bool
	isPartial bool
}

// build returns the objects of a directory, and records its files as delivered.
func (c *converter) build(ctx context.Context, git changev1alpha1.GitSource) (*built, error) {
	s, err := c.sourcesOf(git, nil)
	if err != nil {
		return nil, err
	}
	c.followed[s.Directory] = true
	resources, used, err := manifestset.Built(ctx, s.files, s.Directory, git.Build)
	if err != nil && (s.isPartial || errors.Is(err, kustomize.ErrIncomplete)) {
		return nil, errDownloads
	} else if err != nil {
		return nil, err
	}
	maps.Copy(c.used, used)
	objects, err := objectsOf(resources)
	for i := range objects {
		if isKustomizationName(objects[i].file) { // the directory may have none of its own
			objects[i].file = s.Directory
		}
	}
	return &built{objects, used, s.isPartial}, err
}

// check reads a delivery as the hub will, and reports why that would fail. It removes settings that the directory does not need.
func (c *converter) check(ctx context.Context, d *delivery, valuesFiles []string) {
	if !d.isLocal {
		return
	}
	if build := d.git.Build; build != nil && reflect.DeepEqual(build.Kustomize, &changev1alpha1.GitKustomize{}) {
		simple := *d.git.DeepCopy()
		simple.Build.Kustomize = nil
		if c.validateSource(ctx, simple, nil) == nil {
			build.Kustomize = nil
		}
	}
	if build := d.git.Build; build != nil && build.Kustomize == nil && len(build.Variables)+len(build.Exclude) == 0 {
		d.git.Build = nil
	}
	if err := c.validateSource(ctx, d.git, valuesFiles); errors.Is(err, errDownloads) {
		d.origin.note(noteDownloads)
	} else if err != nil {
		d.origin.gap("the hub would refuse it: %v", err)
	}
}

func (c *converter) validateSource(ctx context.Context, git changev1alpha1.GitSource, valuesFiles []string) error {
	s, err := c.sourcesOf(git, valuesFiles)
	if err != nil {
		return err
	}
	folder, err := s.Read(s.files)
	if err != nil {
		return err
	}
	selected, err := manifestset.Select(ctx, folder.Files, s.Parts[0])
	if err == nil && !s.hasDependencies {
		err = folder.CheckParts(ctx)
	}
	if err != nil && (s.isPartial || errors.Is(err, kustomize.ErrIncomplete)) {
		return errDownloads
	} else if err != nil {
		return err
	}
	_, err = syncorder.Steps(selected.Objects)
	return err
}

// excludeObjects excludes the objects that other Spaces replace, or that cannot be delivered, and returns the rest.
func (c *converter) excludeObjects(o *origin, settings *changev1alpha1.GitBuild, objects []object) (rest []object) {
	for _, obj := range objects {
		var selector changev1alpha1.ObjectSelector
		switch {
		case obj.isToolConfig() && obj.group == groupArgo:
			selector = changev1alpha1.ObjectSelector{Group: obj.group, Kind: obj.kind}
		case obj.isToolConfig():
			selector = changev1alpha1.ObjectSelector{Group: obj.group}
		case obj.resource.GetLabels()["app.kubernetes.io/part-of"] == "flux" && obj.resource.GetLabels()["app.kubernetes.io/instance"] != "":
			selector = changev1alpha1.ObjectSelector{LabelSelector: "app.kubernetes.io/part-of=flux,app.kubernetes.io/instance"}
			o.note("Flux's own controllers are left out")
		case manifestset.HasCiphertext(obj.resource):
			selector = changev1alpha1.ObjectSelector{Kind: obj.kind, Namespace: obj.namespace, Name: obj.name}
			if encrypted := c.declare(obj, o.cluster, o); encrypted != nil {
				encrypted.gap("it is encrypted with SOPS, and is left as it is on the cluster. Create it on the hub, and deliver it with spec.secrets")
			}
			if obj.resource.Field("sops") == nil {
				o.gap("%s %s is generated from an encrypted file, so its name may differ from that on the cluster: refer to a Secret with a fixed name", obj.kind, obj.name)
			}
		default:
			if rest = append(rest, obj); obj.kind == "Secret" && obj.group == "" {
				o.note("it delivers Secrets from git, which the hub stores unencrypted. Prefer spec.secrets")
			}
			continue
		}
		settings.Exclude = appendNew(settings.Exclude, selector)
	}
	return rest
}
