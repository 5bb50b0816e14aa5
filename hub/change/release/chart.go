package release

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const helmType = "helm"

// addCharts attaches the package's charts to the components that name them. If the entry point is a chart and the package has no
// Application, it gets one.
func (b *builder) addCharts(files content.Files, entry string) error {
	if entry != "" && len(b.result.Applications) == 0 {
		properties, err := json.Marshal(map[string]string{"chart": strings.TrimSuffix("./"+entry, "/."), "releaseName": b.space.Name})
		if err != nil {
			return err
		}
		b.result.Applications = append(b.result.Applications, b.newApplication(b.space.Name, "chart", helmType, properties))
	}
	for _, app := range b.result.Applications {
		for i := range app.Spec.Components {
			component := &app.Spec.Components[i]
			if err := b.attachChart(files, app, component); err != nil {
				return fmt.Errorf("component %q of Application %s: %w", component.Name, app.Name, err)
			}
		}
	}
	return nil
}

func (b *builder) attachChart(files content.Files, app *corev1alpha1.Application, component *corev1alpha1.ApplicationComponent) error {
	if component.Content != nil {
		return errors.New("the hub sets the field content: remove it")
	}
	var properties struct {
		Chart string `json:"chart"`
	}
	if json.Unmarshal(corev1alpha1.Raw(component.Properties), &properties) != nil || !strings.HasPrefix(properties.Chart, ".") {
		return nil
	}
	archive, err := manifestset.Chart(files, properties.Chart)
	if err == nil {
		component.Content, err = b.attach(app, corev1alpha1.ContentChart, archive)
		return err
	}
	isOwn := slices.ContainsFunc(b.definitions.Components, func(own corev1alpha1.OwnDefinition) bool { return own.Name == helmType })
	if isOwn || path.Base(component.Type) != helmType {
		return nil // in a user's definition, the property can mean something else
	}
	return err
}
