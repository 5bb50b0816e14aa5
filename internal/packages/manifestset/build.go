package manifestset

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// buildFile holds spec.git.build in a package with parts, so that it applies to whichever part a Space selects, and passes the stages.
const buildFile = ".wheel-build"

// buildOf returns the settings of a package, or nil.
func buildOf(files content.Files) (*changev1alpha1.GitBuild, error) {
	text, found := files[buildFile]
	if !found {
		return nil, nil
	}
	settings := &changev1alpha1.GitBuild{}
	if err := json.Unmarshal([]byte(text), settings); err != nil {
		return nil, fmt.Errorf("%s is invalid: correct it, or set spec.git.build of the Space: %w", buildFile, err)
	}
	return settings, nil
}

// Built returns all objects of a directory with these settings, which may be nil, and the files that they come from. Unlike Select, it
// accepts any object that can be parsed.
func Built(ctx context.Context, repository content.Files, dir string, settings *changev1alpha1.GitBuild) ([]*content.Resource, map[string]bool, error) {
	files := withEntry(maps.Clone(repository), dir)
	if settings != nil && settings.Kustomize != nil {
		if err := addKustomize(files, dir, settings.Kustomize); err != nil {
			return nil, nil, err
		}
	}
	objects, used, err := objectsOf(ctx, files, files.Layout())
	if err == nil {
		objects, err = applyBuild(slices.DeleteFunc(objects, isLocal), settings)
	}
	return objects, used, err
}

// applyBuild replaces variables, and removes the objects that are excluded.
func applyBuild(objects []*content.Resource, settings *changev1alpha1.GitBuild) ([]*content.Resource, error) {
	if settings == nil {
		return objects, nil
	}
	objects, err := substitute(objects, settings.Variables)
	if err != nil {
		return nil, err
	}
	for i, selector := range settings.Exclude {
		byLabel, err := labels.Parse(selector.LabelSelector)
		if err != nil {
			return nil, fmt.Errorf("spec.git.build.exclude[%d].labelSelector: %w", i, err)
		}
		matches := func(wanted, actual string) bool { return wanted == "" || wanted == actual }
		objects = slices.DeleteFunc(objects, func(object *content.Resource) bool {
			return matches(selector.Group, object.Group()) && matches(selector.Kind, object.GetKind()) && matches(selector.Name, object.GetName()) &&
				matches(selector.Namespace, object.GetNamespace()) && byLabel.Matches(labels.Set(object.GetLabels()))
		})
	}
	return objects, nil
}

// narrowBuilt is narrow for a package with spec.git.build.kustomize. It rejects a chart with any settings.
func narrowBuilt(all content.Files, layout *content.Layout, entry string, settings *changev1alpha1.GitBuild) (content.Files, error) {
	if layout.Charts[entry] != "" {
		return nil, fmt.Errorf("spec.git.build does not apply to the chart in %s: use spec.git.helm.values and patches", entry)
	}
	files := withEntry(maps.Clone(all), entry)
	return files, addKustomize(files, entry, settings.Kustomize)
}
