package manifestset

import (
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
	"wheelwright.dev/wheelwright/internal/packages/schema"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Set holds the objects and chart that a package delivers.
type Set struct {
	// Objects include Applications and definitions, but no local configuration.
	Objects []*content.Resource
	// Chart is the entry point if that is a Helm chart, and empty otherwise.
	Chart string
	// Notices name everything else in the package.
	Notices []Notice

	schemas *schema.Schemas
	// used are the files that the objects come from.
	used map[string]bool
}

// Check returns an error for the first object that an API server would reject.
func (s *Set) Check() error { return s.schemas.Check(s.Objects) }

// Of returns what a package delivers. An error is the package's fault unless function.IsTemporary reports it or ctx is done.
// The program must call function.ServeIfWorker first thing in main.
func Of(ctx context.Context, files content.Files) (*Set, error) {
	layout := files.Layout()
	if layout.HasParts { // see Select
		return &Set{schemas: schema.New(nil)}, nil
	}
	if layout.Explicit && !slices.ContainsFunc(files.Paths(), layout.InEntry) {
		return nil, fmt.Errorf("the annotation %s of the Kptfile is %q, which is not a directory of the package", content.PathAnnotation, layout.Entry)
	}
	set := &Set{}
	if layout.Charts[layout.Entry] != "" {
		set.Chart = layout.Entry
	}
	settings, err := buildOf(files)
	if err != nil {
		return nil, err
	}
	objects, used, err := objectsOf(ctx, files, layout)
	if err == nil {
		objects, err = applyBuild(objects, settings)
	}
	if err != nil {
		return nil, err
	}
	if err := set.add(objects, files, layout); err != nil {
		return nil, err
	}
	if err := set.applyVersions(files); err != nil {
		return nil, err
	}
	set.schemas, set.used = schema.New(objects), used
	for _, object := range set.Objects {
		set.schemas.Normalize(object, layout.Explicit && object.Group() != corev1alpha1.GroupVersion.Group)
	}
	set.reportUnused(files, layout, used)
	return set, nil
}

// objectsOf returns the objects of the entry point, and the files that they come from.
func objectsOf(ctx context.Context, files content.Files, layout *content.Layout) ([]*content.Resource, map[string]bool, error) {
	if file := layout.Kustomizations[layout.Entry]; file != "" {
		return build(ctx, files, file)
	}
	nested := slices.DeleteFunc(slices.Sorted(maps.Keys(layout.Kustomizations)), func(dir string) bool { return !layout.InEntry(dir) })
	if len(nested) > 0 {
		return nil, nil, fmt.Errorf("there are kustomizations in %s: pass the one to deliver to wheel deploy, or name it in the annotation %s of the Kptfile",
			Enumerate(nested), content.PathAnnotation)
	}
	manifests := maps.Clone(files)
	maps.DeleteFunc(manifests, func(name, _ string) bool { return !layout.InEntry(name) && layout.Roles[name] != content.RoleManifest })
	objects, unparsed, err := layout.Parse(manifests)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(unparsed)) {
		if path.Ext(name) != ".json" || manifestKey.MatchString(files[name]) {
			return nil, nil, unparsed[name]
		}
	}
	used := map[string]bool{}
	for _, object := range objects {
		used[object.File] = true
	}
	return objects, used, nil
}

// manifestKey distinguishes a broken JSON manifest, whose objects would be pruned if it were skipped, from other files named .json.
var manifestKey = regexp.MustCompile(`apiVersion|"kind"`)

func build(ctx context.Context, files content.Files, kustomization string) ([]*content.Resource, map[string]bool, error) {
	files = maps.Clone(files)
	delete(files, buildFile) // so that Spaces with other variables share the build
	output, err := kustomize.Build(ctx, files, path.Dir(kustomization))
	if err != nil {
		return nil, nil, fmt.Errorf("building %s: %w", kustomization, err)
	}
	objects, err := content.Parse("output.json", output.Objects)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the output of %s: %w", kustomization, err)
	}
	for _, object := range objects {
		object.File = kustomization
		clearLines(object.YNode())
	}
	return objects, output.Used, markChartHooks(objects, files, output.Used)
}

// clearLines keeps errors from pointing at lines of an output that the user never sees.
func clearLines(node *yaml.Node) {
	node.Line = 0
	for _, child := range node.Content {
		clearLines(child)
	}
}

// add collects the deliverable objects. With an explicit entry point, the last definition of an object wins, as with kubectl.
func (s *Set) add(objects []*content.Resource, files content.Files, layout *content.Layout) error {
	positions := map[string]int{}
	for _, object := range objects {
		if _, err := object.Expand(); err != nil { // parsing leaves malformed Lists as they are
			return err
		}
		if object.OverriddenLine > 0 {
			s.Notices = append(s.Notices, Notice{fmt.Sprintf("%s:%d", object.File, object.OverriddenLine), reasonOverridden})
		}
		id := files.PackageOf(object.File) + " " + object.Identity()
		position, repeated := positions[id]
		switch {
		case isLocal(object):
			if !isPackageMetadata(object.File) {
				s.Notices = append(s.Notices, Notice{object.Place(), reasonLocal})
			}
		case !layout.InEntry(object.File) && object.Group() != corev1alpha1.GroupVersion.Group:
			s.Notices = append(s.Notices, Notice{object.Place(), reasonOutside})
		case object.GetName() == "" && !object.IsUnnamedHook():
			return fmt.Errorf("%s: the %s has no metadata.name: to build it, name the file kustomization.yaml; otherwise list it in %s",
				object.Place(), object.GetKind(), content.IgnoreFile)
		case repeated && !layout.Explicit:
			return fmt.Errorf("%s is in the package twice, at %s and at %s: remove one of them", object.Identity(), s.Objects[position].Place(), object.Place())
		case repeated:
			s.Notices = append(s.Notices, Notice{s.Objects[position].Place(), reasonReplaced})
			s.Objects[position] = object
		default:
			positions[id] = len(s.Objects)
			s.Objects = append(s.Objects, object)
		}
	}
	return nil
}

func isLocal(object *content.Resource) bool {
	return object.IsLocal() || object.GetKind() == content.KptfileName
}

func isPackageMetadata(name string) bool {
	return slices.Contains([]string{content.KptfileName, content.ContextFile, content.IgnoreFile, content.ExecutablesFile, buildFile, kustomize.UnrestrictedFile}, path.Base(name))
}
