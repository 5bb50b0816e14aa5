package application

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/internal/component/dispatchertrait"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// specWarnings describes the settings in definitions that have no effect, or returns "".
func specWarnings(definitions map[string]variants.Definitions) string {
	warnings := sets.New[string]()
	for _, defs := range definitions {
		for typ, trait := range defs.Traits {
			for _, warning := range dispatchertrait.Warnings(trait.Definition) {
				warnings.Insert(fmt.Sprintf("trait %s: %s %s", typ, warning.Path, warning.Message))
			}
		}
	}
	return strings.Join(sets.List(warnings), "; ")
}

// setSpecWarnings sets the condition while there are warnings, and removes it otherwise.
func setSpecWarnings(status *corev1alpha1.ApplicationStatus, set setCondition, warnings string) {
	if warnings == "" {
		meta.RemoveStatusCondition(&status.Conditions, condition.SpecWarnings)
		return
	}
	set(condition.SpecWarnings, metav1.ConditionTrue, condition.ReasonWarned, warnings)
}
