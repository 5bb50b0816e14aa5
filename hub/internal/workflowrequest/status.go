package workflowrequest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch/ocm"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxMessages is how many targets with the same result keep their message, so that the status fits an object.
const maxMessages = 50

// applyReply returns a target updated with its cluster's reply.
func applyReply(target corev1alpha1.WorkflowRequestTarget, reply ocm.Reply) corev1alpha1.WorkflowRequestTarget {
	answer, isSigned := reply.Answer, target.State != ""
	target.Unreachable = false
	switch {
	case answer.Result == corev1alpha1.RequestPending && !isSigned && answer.State != "":
		target.Result, target.State, target.Message = corev1alpha1.RequestSent, answer.State, ""
	case answer.Result == corev1alpha1.RequestNotApplicable, answer.Result == corev1alpha1.RequestRefused, isSigned && answer.Result.IsFinal():
		target.Result, target.Message = answer.Result, answer.Message
	case reply.Refusal != "":
		return finish(target, corev1alpha1.RequestRefused, reply.Refusal)
	case reply.Unreachable != "":
		target.Unreachable, target.Message = true, reply.Unreachable
	case isSigned && answer.Result == corev1alpha1.RequestRunning:
		target.Result, target.Message = answer.Result, answer.Message
	case target.Result != corev1alpha1.RequestRunning:
		target.Message = ""
	}
	return target
}

// applyPauseReply is applyReply for a drift repair pause, which is not signed for a state, and runs from the agent's
// first answer until it expires.
func applyPauseReply(target corev1alpha1.WorkflowRequestTarget, reply ocm.Reply) corev1alpha1.WorkflowRequestTarget {
	if reply.Answer.Result == corev1alpha1.RequestRunning {
		target.Result, target.Message = corev1alpha1.RequestRunning, reply.Answer.Message
	}
	return applyReply(target, reply)
}

// expirePause is expire for a drift repair pause. For a running pause, expiry is success.
func expirePause(target corev1alpha1.WorkflowRequestTarget) corev1alpha1.WorkflowRequestTarget {
	if target.Result != corev1alpha1.RequestRunning {
		return expire(target)
	}
	target.Result, target.Unreachable, target.Message = corev1alpha1.RequestSucceeded, false, "the pause has ended"
	return target
}

// finish returns a target with a final result. Its message states whether the action is known to have been applied.
func finish(target corev1alpha1.WorkflowRequestTarget, result corev1alpha1.RequestResult, cause string) corev1alpha1.WorkflowRequestTarget {
	known := "the action was not applied"
	switch target.Result {
	case corev1alpha1.RequestSent:
		known = "it is unknown whether the action was applied"
	case corev1alpha1.RequestRunning:
		known = "the action was applied, and its result is unknown"
	}
	target.Result, target.Unreachable, target.Message = result, false, cause+"; "+known
	return target
}

func expire(target corev1alpha1.WorkflowRequestTarget) corev1alpha1.WorkflowRequestTarget {
	return finish(target, corev1alpha1.RequestExpired, "the request timed out ("+strings.TrimSuffix(cmp.Or(target.Message, "the cluster did not answer"), ".")+")")
}

// statusWith returns the status of an accepted request with the given targets.
func statusWith(request *corev1alpha1.WorkflowRequest, targets []corev1alpha1.WorkflowRequestTarget, now time.Time) corev1alpha1.WorkflowRequestStatus {
	counts, open := map[corev1alpha1.RequestResult]int{}, 0
	for i := range targets {
		if counts[targets[i].Result]++; counts[targets[i].Result] > maxMessages {
			targets[i].Message = ""
		}
		if !targets[i].Result.IsFinal() {
			open++
		}
	}
	var parts []string
	for _, result := range []corev1alpha1.RequestResult{
		corev1alpha1.RequestSucceeded, corev1alpha1.RequestFailed, corev1alpha1.RequestRefused, corev1alpha1.RequestExpired,
		corev1alpha1.RequestRunning, corev1alpha1.RequestSent, corev1alpha1.RequestPending, corev1alpha1.RequestNotApplicable,
	} {
		if counts[result] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[result], result))
		}
	}
	reason := condition.ReasonFailed
	switch applicable := len(targets) - counts[corev1alpha1.RequestNotApplicable]; {
	case open > 0:
		reason = condition.ReasonProgressing
	case applicable == 0:
		reason = condition.ReasonNotApplicable
	case applicable == counts[corev1alpha1.RequestSucceeded]:
		reason = condition.ReasonSucceeded
	}
	status := statusOf(request, reason, cmp.Or(strings.Join(parts, ", "), "the clusters last reported all Components healthy"), now)
	status.Targets = targets
	return status
}

// statusOf returns a status without targets. Every reason except Progressing completes the request.
func statusOf(request *corev1alpha1.WorkflowRequest, reason, message string, now time.Time) corev1alpha1.WorkflowRequestStatus {
	status := corev1alpha1.WorkflowRequestStatus{ObservedGeneration: request.Generation, Conditions: request.Status.DeepCopy().Conditions}
	set := func(typ string, isTrue bool) {
		value := metav1.ConditionFalse
		if isTrue {
			value = metav1.ConditionTrue
		}
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: typ, Status: value, Reason: reason, Message: condition.Message(message), ObservedGeneration: request.Generation,
		})
	}
	set(condition.Ready, reason == condition.ReasonSucceeded)
	set(condition.Stalled, reason != condition.ReasonSucceeded && reason != condition.ReasonProgressing)
	if reason != condition.ReasonProgressing {
		status.CompletionTime = &metav1.Time{Time: now}
	}
	return status
}
