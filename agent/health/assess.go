package health

import (
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// assessAll returns the verdict of the first object that has failed, or else of the first that is progressing.
func assessAll(objects []Object) Verdict {
	verdict := Verdict{Healthy: true}
	for _, obj := range objects {
		if cue.IsComponent(obj.Live) {
			continue // already assessed, and its Ready condition is stricter than health
		}
		switch result := obj.Rules.Assess(obj.Live); {
		case obj.AwaitsConsumer && !result.ByUserRule:
		case result.State == assessment.Failed:
			return unhealthy(obj, result)
		case !verdict.Healthy:
		case result.State != assessment.Healthy:
			verdict = unhealthy(obj, result)
		case obj.StatusGrace > 0:
			verdict = unhealthy(obj, assessment.Result{State: assessment.Progressing, Message: "its controller has not written a status yet"})
			verdict.RecheckAfter = obj.StatusGrace
		case obj.LacksStatus:
			verdict.Unassessed = append(verdict.Unassessed, object.KeyOf(obj.Live))
		}
	}
	return verdict
}

// assessMandatory runs the checks that a definition's isHealthy cannot override: the user's rules and annotations, and
// a stale Ready condition.
func assessMandatory(objects []Object) Verdict {
	for _, obj := range objects {
		stale := checkReadyObserved(obj.Live)
		_, annotated := obj.Live.GetAnnotations()[corev1alpha1.HealthAnnotation]
		if obj.Rules == nil && stale == "" && !annotated {
			continue
		}
		switch result := obj.Rules.Assess(obj.Live); {
		case (result.ByUserRule || annotated) && result.State != assessment.Healthy:
			return unhealthy(obj, result)
		case stale != "" && !result.ByUserRule && result.State != assessment.Healthy:
			return Verdict{Reason: condition.ReasonRollingOut, Message: fmt.Sprintf("%s is not up to date: %s.", object.KeyOf(obj.Live), stale)}
		}
	}
	return Verdict{Healthy: true}
}

func unhealthy(obj Object, result assessment.Result) Verdict {
	return Verdict{
		Reason:  condition.ReasonUnhealthy,
		Message: fmt.Sprintf("%s is %s: %s.", object.KeyOf(obj.Live), result.State, strings.TrimSuffix(result.Message, ".")),
	}
}
