package vald

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// warningTypes lists the type of the warnings condition, and its legacy type from the first release.
var warningTypes = []string{condition.SpecWarnings, condition.Questionable}

func hasWarningCondition(conditions []metav1.Condition) bool {
	return slices.ContainsFunc(conditions, func(c metav1.Condition) bool { return slices.Contains(warningTypes, c.Type) })
}

func setWarningCondition(conditions *[]metav1.Condition, warning metav1.Condition) {
	for _, warning.Type = range warningTypes {
		meta.SetStatusCondition(conditions, warning)
	}
}
