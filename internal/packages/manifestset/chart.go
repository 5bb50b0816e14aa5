package manifestset

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Chart returns the archive of a chart in a package, which is a directory or a .tgz file. The output is deterministic.
func Chart(files content.Files, dir string) ([]byte, error) {
	dir = path.Clean(dir)
	if archive, ok := files[dir]; ok && path.Ext(dir) == ".tgz" {
		return []byte(archive), nil
	}
	if _, ok := files[path.Join(dir, content.ChartFile)]; !ok {
		return nil, fmt.Errorf("the package has no %s: name a chart's directory or .tgz file, relative to the package's root", path.Join(dir, content.ChartFile))
	}
	chart, err := helmchart.FromPackage(files, dir)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(chart, func(name, _ string) bool { return isPackageMetadata(name) && path.Dir(name) == "." })
	return helmchart.Pack(chart)
}

// charts returns the paths of the charts that are delivered: those that Applications name, or without Applications the entry point.
func (s *Set) charts() []string {
	var charts []string
	hasApplication := false
	for _, object := range s.Objects {
		if object.Group() != corev1alpha1.GroupVersion.Group || object.GetKind() != "Application" {
			continue
		}
		hasApplication = true
		var app struct {
			Spec struct {
				Components []struct{ Properties struct{ Chart string } }
			}
		}
		_ = object.YNode().Decode(&app) // mismatched fields, such as the properties of other component types, are skipped
		for _, component := range app.Spec.Components {
			if chart := component.Properties.Chart; strings.HasPrefix(chart, ".") {
				charts = append(charts, path.Clean(chart))
			}
		}
	}
	if !hasApplication && s.Chart != "" {
		return []string{s.Chart}
	}
	return charts
}

// checkMetadata rejects a chart whose Chart.yaml is invalid, or that has no subchart for a dependency.
func checkMetadata(files content.Files, dir string) error {
	metadata := &chart.Metadata{APIVersion: chart.APIVersionV1}
	if err := yaml.Unmarshal([]byte(files[path.Join(dir, content.ChartFile)]), metadata); err != nil {
		return fmt.Errorf("reading %s: %w", content.ChartFile, err)
	}
	if err := metadata.Validate(); err != nil {
		return fmt.Errorf("%s: %w", content.ChartFile, err)
	}
	for _, dependency := range metadata.Dependencies {
		providesDependency := func(name string) bool {
			relative, isInside := relativeTo(path.Join(dir, "charts"), name)
			if isInside && path.Base(relative) == content.ChartFile {
				var sub chart.Metadata
				return yaml.Unmarshal([]byte(files[name]), &sub) == nil && sub.Name == dependency.Name
			}
			return isInside && path.Ext(relative) == ".tgz" && strings.HasPrefix(relative, dependency.Name)
		}
		if !slices.ContainsFunc(files.Paths(), providesDependency) {
			return fmt.Errorf("the dependency %s is missing in charts/: run helm dependency build", dependency.Name)
		}
	}
	return nil
}
