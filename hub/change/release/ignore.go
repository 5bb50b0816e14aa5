package release

import (
	"fmt"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// addIgnoreFields adds the rules of the Space to every component that it releases.
func (b *builder) addIgnoreFields() error {
	rules := b.space.Spec.IgnoreFields
	if rules == nil {
		return nil
	}
	if err := ignore.Validate(*rules); err != nil {
		return fmt.Errorf("in Space %s, spec.%w", b.space.Name, err)
	}
	for _, app := range b.result.Applications {
		for i := range app.Spec.Components {
			for _, rule := range *rules {
				app.Spec.Components[i].IgnoreFields = append(app.Spec.Components[i].IgnoreFields, *rule.DeepCopy())
			}
		}
	}
	return nil
}
