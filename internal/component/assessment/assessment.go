package assessment

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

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
	// Reason is a one-word cause, such as the reason of the deciding condition. It may be empty.
	Reason string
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

// Assess applies the first of these that covers the object: its annotation, the user's rule, a built-in rule, general conventions.
func (r *Rules) Assess(object *unstructured.Unstructured) Result {
	result := r.assess(newSubject(object))
	result.Message = tidy(result.Message)
	return result
}

func (r *Rules) assess(s *subject) Result {
	if value, found := mapAt(s.metadata, "annotations")[corev1alpha1.HealthAnnotation]; found {
		return byAnnotation(value)
	}
	if rule := r.ruleFor(s.kind); rule != nil {
		result := rule.assess(s)
		result.ByUserRule = true
		return result
	}
	if stringAt(s.metadata, "deletionTimestamp") != "" {
		return progressing("", "it is being deleted")
	}
	if isKubernetesGroup(s.kind.Group) {
		return byKubernetesKind(s)
	}
	if isOwnKind(s.kind) {
		return byKstatus(s)
	}
	if rule := builtinFor(s.kind); rule != nil {
		return forCurrentGeneration(s, rule.assess(s))
	}
	return forCurrentGeneration(s, byConventions(s))
}

func byAnnotation(value any) Result {
	if value != corev1alpha1.HealthIgnore {
		return failed("InvalidAnnotation", fmt.Sprintf("the annotation %s has the unknown value %q: set it to %q, or remove it",
			corev1alpha1.HealthAnnotation, fmt.Sprint(value), corev1alpha1.HealthIgnore))
	}
	return Result{State: Healthy, Exempt: true, Message: "the annotation " + corev1alpha1.HealthAnnotation + " exempts it"}
}

// forCurrentGeneration discards a result that comes from the status of another generation. Some controllers, such as Flux's, advance
// status.observedGeneration only on success, so a problem stands if a condition names the current generation.
func forCurrentGeneration(s *subject, result Result) Result {
	observed, stale := s.staleGeneration()
	if !stale || result.Exempt || result.State != Healthy && s.hasCurrentCondition() {
		return result
	}
	return notObserved(s, observed)
}

func notObserved(s *subject, observed int64) Result {
	return progressing(reasonNotObserved, fmt.Sprintf("its controller has observed generation %d, not %d", observed, s.generation))
}
