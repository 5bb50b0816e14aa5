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
	for _, judged := range objects {
		if cue.IsComponent(judged.Live) {
			continue // it is judged already, and its Ready asks for more than health
		}
		switch result := judged.Rules.Assess(judged.Live); {
		case judged.AwaitsConsumer && !result.ByUserRule:
		case result.State == assessment.Failed:
			return unhealthy(judged, result)
		case !verdict.Healthy:
		case result.State != assessment.Healthy:
			verdict = unhealthy(judged, result)
		case judged.StatusGrace > 0:
			verdict = unhealthy(judged, assessment.Result{State: assessment.Progressing, Message: "its controller has not written a status yet"})
			verdict.RecheckAfter = judged.StatusGrace
		case judged.LacksStatus:
			verdict.Unassessed = append(verdict.Unassessed, object.KeyOf(judged.Live))
		}
	}
	return verdict
}

// besideDefinition checks what a definition's isHealthy cannot overrule: the user's rules and annotations, and a Ready of an earlier generation.
func besideDefinition(objects []Object) Verdict {
	for _, judged := range objects {
		stale := readyObserved(judged.Live)
		_, annotated := judged.Live.GetAnnotations()[corev1alpha1.HealthAnnotation]
		if judged.Rules == nil && stale == "" && !annotated {
			continue
		}
		switch result := judged.Rules.Assess(judged.Live); {
		case (result.ByUserRule || annotated) && result.State != assessment.Healthy:
			return unhealthy(judged, result)
		case stale != "" && !result.ByUserRule && result.State != assessment.Healthy:
			return Verdict{Reason: condition.ReasonRollingOut, Message: fmt.Sprintf("%s is not up to date: %s.", object.KeyOf(judged.Live), stale)}
		}
	}
	return Verdict{Healthy: true}
}

func unhealthy(judged Object, result assessment.Result) Verdict {
	return Verdict{
		Reason:  condition.ReasonUnhealthy,
		Message: fmt.Sprintf("%s is %s: %s.", object.KeyOf(judged.Live), result.State, strings.TrimSuffix(result.Message, ".")),
	}
}
