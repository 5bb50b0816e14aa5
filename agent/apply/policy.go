package apply

import (
	"fmt"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Policy controls how an object is applied and pruned. It comes from the output's annotations; the zero value is the
// default.
type Policy struct {
	// Once applies the object a single time, without later updates or drift repair.
	Once bool
	// Ownership is one of the values of OwnershipAnnotation, or empty.
	Ownership string
	// Retain keeps the object when it is no longer rendered.
	Retain bool
	// Recreate allows deleting and recreating the object when an immutable field changes.
	Recreate bool
}

// PolicyError means that an annotation of an output has an invalid value. It is not retryable.
type PolicyError struct {
	Annotation, Value string
	// Accepted lists the valid values.
	Accepted []string
}

func (e *PolicyError) Error() string {
	return fmt.Sprintf("has the annotation %s: %q, which must be one of %s", e.Annotation, e.Value, strings.Join(e.Accepted, ", "))
}

// accepted lists the valid values of each annotation.
var accepted = []struct {
	annotation string
	values     []string
}{
	{corev1alpha1.ApplyStrategyAnnotation, []string{corev1alpha1.ApplyAlways, corev1alpha1.ApplyOnce}},
	{corev1alpha1.OwnershipAnnotation,
		[]string{corev1alpha1.OwnershipTakeOver, corev1alpha1.OwnershipReadOnly, corev1alpha1.OwnershipShared}},
	{corev1alpha1.GCStrategyAnnotation, []string{corev1alpha1.GCDelete, corev1alpha1.GCRetain}},
	{corev1alpha1.RecreateAnnotation, []string{"true", "false"}},
}

// policyOf parses the annotations of a rendered object. Retain reflects only Wheelwright's own annotation. The error is
// a *PolicyError.
func policyOf(annotations map[string]string) (Policy, error) {
	for _, rule := range accepted {
		if value, ok := annotations[rule.annotation]; ok && !slices.Contains(rule.values, value) {
			return Policy{}, &PolicyError{Annotation: rule.annotation, Value: value, Accepted: rule.values}
		}
	}
	return Policy{
		Once:      annotations[corev1alpha1.ApplyStrategyAnnotation] == corev1alpha1.ApplyOnce,
		Ownership: annotations[corev1alpha1.OwnershipAnnotation],
		Retain:    annotations[corev1alpha1.GCStrategyAnnotation] == corev1alpha1.GCRetain,
		Recreate:  annotations[corev1alpha1.RecreateAnnotation] == "true",
	}, nil
}

// ReadOnly reports whether the object is never written.
func (p Policy) ReadOnly() bool { return p.Ownership == corev1alpha1.OwnershipReadOnly }
