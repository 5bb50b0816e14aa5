package vald

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// warningTypes are the name of the condition that holds warnings, and the name that it had in the first release.
var warningTypes = []string{condition.SpecWarnings, condition.Questionable}

func hasWarningCondition(conditions []metav1.Condition) bool {
	return slices.ContainsFunc(conditions, func(one metav1.Condition) bool { return slices.Contains(warningTypes, one.Type) })
}

func setWarningCondition(conditions *[]metav1.Condition, warning metav1.Condition) {
	for _, warning.Type = range warningTypes {
		meta.SetStatusCondition(conditions, warning)
	}
}
