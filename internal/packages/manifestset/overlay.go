package manifestset

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/kustomize"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// kustomizePaths returns the files and directories that settings name for a directory.
func kustomizePaths(dir string, settings *changev1alpha1.GitBuild) (paths []string) {
	if settings == nil || settings.Kustomize == nil {
		return nil
	}
	for _, name := range slices.Concat(settings.Kustomize.Components, settings.Kustomize.Resources) {
		if isPattern(name) {
			name, _ = doublestar.SplitPattern(name)
		}
		paths = append(paths, path.Join(dir, name))
	}
	return paths
}

func isPattern(name string) bool { return strings.ContainsAny(name, "*[{") }

// addKustomize merges settings into the kustomization of a directory. Flux and Argo CD edit that file too, so a name prefix replaces the
// one in the file, and a patch sees the names as the file's own patches do.
func addKustomize(files content.Files, dir string, settings *changev1alpha1.GitKustomize) error {
	layout := files.Layout()
	name := cmp.Or(layout.Kustomizations[dir], path.Join(dir, konfig.DefaultKustomizationFileName()))
	var k, added types.Kustomization
	if layout.Kustomizations[dir] != "" {
		if err := new(content.Limits).Check(name, files[name]); err != nil {
			return err
		}
		if err := k.Unmarshal([]byte(files[name])); err != nil {
			return fmt.Errorf("reading %s: %w", name, err)
		}
	}
	k.FixKustomization()
	encoded, err := json.Marshal(settings)
	if err == nil {
		err = json.Unmarshal(encoded, &added)
	}
	if err == nil && (settings.Resources != nil || layout.Kustomizations[dir] == "") {
		k.Resources, err = resourcesOf(files, layout, dir, settings.Resources)
	}
	if err != nil {
		return fmt.Errorf("spec.git.build.kustomize: %w", err)
	}
	k.Namespace, k.NamePrefix, k.NameSuffix = cmp.Or(added.Namespace, k.Namespace), cmp.Or(added.NamePrefix, k.NamePrefix), cmp.Or(added.NameSuffix, k.NameSuffix)
	k.Labels, k.Patches, k.Replicas = append(k.Labels, added.Labels...), append(k.Patches, added.Patches...), append(k.Replicas, added.Replicas...)
	for _, component := range added.Components {
		if !slices.Contains(k.Components, component) {
			k.Components = append(k.Components, component)
		}
	}
	if k.CommonAnnotations == nil {
		k.CommonAnnotations = map[string]string{}
	}
	maps.Copy(k.CommonAnnotations, added.CommonAnnotations)
	for _, image := range added.Images {
		if i := slices.IndexFunc(k.Images, func(other types.Image) bool { return other.Name == image.Name }); i >= 0 {
			k.Images[i] = image
		} else {
			k.Images = append(k.Images, image)
		}
	}
	encoded, err = json.Marshal(k)
	files[name], files[kustomize.UnrestrictedFile] = string(encoded), ""
	return err
}

// resourcesOf expands the patterns in entries. If entries is nil, it lists all resources in the directory.
func resourcesOf(files content.Files, layout *content.Layout, dir string, entries []string) ([]string, error) {
	var manifests, all []string
	for _, name := range files.Paths() {
		relative, isInside := relativeTo(dir, name)
		if role := layout.Roles[name]; !isInside || role != content.RoleManifest && role != content.RoleSource || isPackageMetadata(name) || isBelow(name, settingsDir) {
			continue
		}
		nested := slices.DeleteFunc(kustomizationsAbove(layout, name), func(above string) bool { return above == dir || dir != "." && !isBelow(above, dir) })
		isManifest := layout.Kustomizations[path.Dir(name)] != name && hasObjects(name, files[name])
		if isManifest {
			manifests = append(manifests, relative)
		}
		if len(nested) > 0 {
			relative, _ = relativeTo(dir, nested[len(nested)-1])
		}
		if (isManifest || len(nested) > 0) && !slices.Contains(all, relative) {
			all = append(all, relative)
		}
	}
	if entries != nil {
		all = nil
	}
	for _, entry := range entries {
		if !isPattern(entry) {
			all = append(all, entry)
			continue
		}
		if !doublestar.ValidatePattern(entry) || strings.Contains(entry, "..") || strings.Count(entry, "*") > 8 || strings.Count(entry, "{") > 2 {
			return nil, fmt.Errorf("resources has the pattern %q: use one within the directory, such as *.yaml, with at most 8 wildcards and 2 lists", entry)
		}
		for _, name := range manifests {
			if doublestar.MatchUnvalidated(path.Clean(entry), name) && !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no manifests to build: commit them, or correct the directory or the resources", dir)
	}
	return all, nil
}

// hasObjects is true for a broken manifest too, whose objects would be pruned if it were skipped.
func hasObjects(name, text string) bool {
	objects, err := content.Parse(name, text)
	return len(objects) > 0 || err != nil && (path.Ext(name) != ".json" || manifestKey.MatchString(text))
}
