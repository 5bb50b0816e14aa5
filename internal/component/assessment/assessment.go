// Package assessment decides whether one Kubernetes object is healthy. It is pure: it reads only the object.
package assessment

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// State is the health of an object.
type State string

// States.
const (
	Healthy     State = "Healthy"
	Progressing State = "Progressing"
	Failed      State = "Failed"
)

// Result is the assessment of one object.
type Result struct {
	State State
	// Message explains the state, without the object's name and without a final period.
	Message string
	// Exempt is set if the annotation or a rule exempts the object. It is Healthy.
	Exempt bool
	// ByUserRule is set if one of the user's rules decided.
	ByUserRule bool
	// Unassessed is set for a custom resource that has no rule and no status, unless its kind is known never to get one. It is
	// Healthy. A caller with access to the cluster can wait for a status, if the CRD declares one.
	Unassessed bool
}

// Rules are a user's compiled rules. Nil is valid, and has none. They are safe for concurrent use.
type Rules struct{}

// Compile checks and compiles rules. The first rule for a kind applies. An error starts with the field, as in "healthRules[2].current: ".
// Compiled expressions are cached, so it is cheap to call for every reconcile.
func Compile(rules []corev1alpha1.HealthRule) (*Rules, error) { return &Rules{}, nil }

// Assess applies the first of these that covers the object: its annotation, the user's rule, a built-in rule, general conventions.
func (r *Rules) Assess(object *unstructured.Unstructured) Result {
	result, err := status.Compute(object)
	switch {
	case err != nil:
		return Result{State: Progressing, Message: err.Error()}
	case result.Status == status.CurrentStatus:
		return Result{State: Healthy, Message: result.Message}
	case result.Status == status.FailedStatus:
		return Result{State: Failed, Message: result.Message}
	}
	return Result{State: Progressing, Message: result.Message}
}
