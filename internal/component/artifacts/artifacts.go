// Package artifacts extracts container images and Helm chart references from objects and component properties, without
// rendering them. Start with Images and NamedChart.
package artifacts

import (
	"bytes"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Images returns the sorted images in the JSON of an object or of properties: those of containers at any depth, the property image, and
// the spec.image of custom resources. Anything that is not a JSON object has none.
func Images(encoded []byte) []string {
	var document map[string]any
	if !bytes.Contains(encoded, []byte(`"image"`)) || json.Unmarshal(encoded, &document) != nil {
		return nil
	}
	images := sets.New[string]()
	addImage(images, document)
	walk(images, document)
	return sets.List(images)
}

func walk(images sets.Set[string], value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			walk(images, item)
		}
	case map[string]any:
		if _, isObject := value["kind"].(string); isObject {
			addImage(images, value["spec"])
		}
		for key, field := range value {
			if containers, isList := field.([]any); isList && (key == "containers" || key == "initContainers") {
				for _, container := range containers {
					addImage(images, container)
				}
			} else {
				walk(images, field)
			}
		}
	}
}

func addImage(images sets.Set[string], parent any) {
	fields, _ := parent.(map[string]any)
	if image, _ := fields["image"].(string); image != "" {
		images.Insert(image)
	}
}

// IsChart reports whether a component installs a Helm chart.
func IsChart(component corev1alpha1.ApplicationComponent) bool {
	return path.Base(component.Type) == "helm" || component.Content != nil && component.Content.Format == corev1alpha1.ContentChart
}

// NamedChart returns the chart referenced by the properties of a helm component. Values that come from a directive are
// left empty.
func NamedChart(properties []byte) changev1alpha1.ChartVersion {
	var named struct{ Chart, Version string }
	_ = json.Unmarshal(properties, &named) // it skips fields of another type
	if named.Chart == "" {
		return changev1alpha1.ChartVersion{Version: named.Version}
	}
	return changev1alpha1.ChartVersion{Name: path.Base(named.Chart), Version: named.Version}
}

// SortCharts sorts charts by name and version, and removes duplicates.
func SortCharts(charts []changev1alpha1.ChartVersion) []changev1alpha1.ChartVersion {
	slices.SortFunc(charts, func(a, b changev1alpha1.ChartVersion) int {
		return slices.CompareFunc([]string{a.Name, a.Version, a.AppVersion}, []string{b.Name, b.Version, b.AppVersion}, strings.Compare)
	})
	return slices.Compact(charts)
}
