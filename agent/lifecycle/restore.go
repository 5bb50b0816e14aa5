package lifecycle

import (
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Rehash moves a change to a recreated Component. Hashes cover the Component's UID, so former and current are the same inputs, hashed with
// the former and the current UID. A hash that matches neither stays, and shows that the inputs have changed.
func Rehash(change *corev1alpha1.LifecycleChange, former, current corev1alpha1.ProcessedInputs) {
	for _, inputs := range []*corev1alpha1.ProcessedInputs{&change.Target, change.Current} {
		if inputs != nil && inputs.PropertiesHash == former.PropertiesHash {
			inputs.PropertiesHash = current.PropertiesHash
		}
		if inputs != nil && inputs.TraitsHash == former.TraitsHash {
			inputs.TraitsHash = current.TraitsHash
		}
	}
}

// historyFields match the TemplateValues that depend on earlier changes.
var historyFields = []string{"context.event", "params.current", "previousParams", "apiVersion.current", "paramsChanged", "definitionChanged", "traitsChanged"}

// ReadsHistory reports whether the definition or a trait mentions a field of the context that depends on earlier changes.
func ReadsHistory(work evaluate.Work) bool {
	sources := []map[string]string{work.Definition.Files}
	for _, trait := range work.Traits {
		sources = append(sources, trait.Definition.Files)
	}
	for _, files := range sources {
		for _, source := range files {
			if slices.ContainsFunc(historyFields, func(field string) bool { return strings.Contains(source, field) }) {
				return true
			}
		}
	}
	return false
}
