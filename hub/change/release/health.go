package release

import (
	"fmt"

	"wheelwright.dev/wheelwright/internal/component/assessment"
)

// addHealthRules adds the rules of the Space to every component that it releases. A component's own rules come first, and so win.
func (b *builder) addHealthRules() error {
	rules := b.space.Spec.HealthRules
	if rules == nil {
		return nil
	}
	if _, err := assessment.Compile(*rules); err != nil {
		return fmt.Errorf("in Space %s, spec.%w", b.space.Name, err)
	}
	for _, app := range b.result.Applications {
		for i := range app.Spec.Components {
			app.Spec.Components[i].HealthRules = append(app.Spec.Components[i].HealthRules, *rules...)
		}
	}
	return nil
}
