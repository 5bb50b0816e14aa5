package hubrequest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxStates bounds the nested Components that one request applies to.
const maxStates = 8

// Question is a request together with the state of its target on the cluster.
type Question struct {
	Request corev1alpha1.ObservedRequest
	// Revision is the revision of the target Component, or "" if the hub is deleting it.
	Revision string
	// Family is the Component, followed by those that are nested in it. It is empty if there is none.
	Family []*corev1alpha1.Component
	// Last is the previous answer to the same query, or the zero value.
	Last corev1alpha1.RequestAnswer
	Now  time.Time
}

// Answer returns the answer for the hub. Its result is empty while it depends on the Component's next reconcile.
func (q Question) Answer() corev1alpha1.RequestAnswer {
	switch {
	case q.Last.Result.IsFinal() || q.Last.Result == corev1alpha1.RequestPending:
		return q.Last
	case q.Request.Action == corev1alpha1.ActionPauseDriftRepair:
		return q.driftPause()
	case q.Request.State == "":
		return q.offer()
	}
	return q.signedResult()
}

func answer(result corev1alpha1.RequestResult, format string, args ...any) corev1alpha1.RequestAnswer {
	return corev1alpha1.RequestAnswer{Result: result, Message: fmt.Sprintf(format, args...)}
}

// isCurrent reports whether the cluster has the Component as the hub had it when it accepted the request.
func (q Question) isCurrent() bool {
	if len(q.Family) == 0 {
		return false
	}
	if root := q.Family[0]; q.Revision != "" {
		return root.Spec.Revision == q.Revision && !isDeleting(root)
	}
	return q.Family[0].Spec.Revision != "" && isDeleting(q.Family[0])
}

// offer returns the states that the action applies to, for the hub to sign.
func (q Question) offer() corev1alpha1.RequestAnswer {
	switch {
	case len(q.Family) == 0:
		return answer(corev1alpha1.RequestNotApplicable, "the cluster does not have the Component")
	case !q.isCurrent():
		return answer(corev1alpha1.RequestNotApplicable, "the cluster does not have the Component's latest change yet, or has a newer one")
	case q.Now.Unix() >= q.Request.Expires:
		return answer(corev1alpha1.RequestRefused, "the request has expired by the cluster's clock")
	case q.Family[0].Status.ObservedGeneration != q.Family[0].Generation:
		return corev1alpha1.RequestAnswer{}
	case slices.ContainsFunc(q.Family, func(member *corev1alpha1.Component) bool { return hasApplied(member, q.Request) }):
		return answer(corev1alpha1.RequestRefused, "the request was applied before") // the hub was restored from a backup
	}
	// If a nested Component is waiting, the request targets it and not its parent.
	subjects := slices.DeleteFunc(slices.Clone(q.Family), func(member *corev1alpha1.Component) bool { return Reason(member) == "" })
	if len(subjects) == 0 {
		subjects = q.Family[:1]
	}
	var states []string
	var refusal error
	for _, subject := range subjects {
		switch _, err := Apply(subject, q.Request, q.Now); {
		case err != nil:
			refusal = cmp.Or(refusal, err)
		case stateSince(subject).Unix() > q.Request.Created:
			return answer(corev1alpha1.RequestRefused, "its present state began at %s, after the request was made: check it, and make another request",
				stateSince(subject).UTC().Format(time.RFC3339))
		default:
			states = append(states, State(subject))
		}
	}
	if len(states) == 0 {
		return answer(corev1alpha1.RequestNotApplicable, "%v", refusal)
	}
	return corev1alpha1.RequestAnswer{Result: corev1alpha1.RequestPending, State: strings.Join(states[:min(len(states), maxStates)], " ")}
}

// stateSince returns when a Component started waiting, or else when its workflow started.
func stateSince(component *corev1alpha1.Component) time.Time {
	if Reason(component) != "" {
		return component.Status.AwaitedActions[0].Since.Time
	}
	if run := storedRun(component.Status); run != nil {
		return run.StartedAt.Time
	}
	return time.Time{}
}

// signedResult returns the result of a request that is signed for specific states.
func (q Question) signedResult() corev1alpha1.RequestAnswer {
	if len(q.Family) == 0 && q.Revision == "" {
		return answer(corev1alpha1.RequestSucceeded, "the Component is deleted")
	}
	keys := KeysOf(&q.Request)
	var applied []*corev1alpha1.Component
	hasVanished := true
	for _, member := range q.Family {
		hasVanished = hasVanished && !slices.Contains(keys, Key(member))
		if hasApplied(member, q.Request) {
			applied = append(applied, member)
		} else if Matches(member, q.Request) && q.isCurrent() {
			return corev1alpha1.RequestAnswer{}
		}
	}
	switch {
	case q.isCurrent() && len(applied) > 0:
		return q.progress(applied)
	case q.isCurrent() && hasVanished && q.Revision == "": // nested Components are deleted before their parent
		return q.progress(nil)
	case len(applied) > 0 || q.Last.Result == corev1alpha1.RequestRunning:
		return answer(corev1alpha1.RequestFailed, "the action was applied, but the Component changed before its result was known")
	}
	return answer(corev1alpha1.RequestRefused, "the Component or its workflow has changed since the request was made")
}

// progress returns the result of an applied request.
func (q Question) progress(applied []*corev1alpha1.Component) corev1alpha1.RequestAnswer {
	root := q.Family[0]
	switch {
	case q.Request.Action == corev1alpha1.ActionSuspend:
		return answer(corev1alpha1.RequestSucceeded, "the workflow is suspended")
	case q.Request.Action == corev1alpha1.ActionTerminate && !isDeleting(root):
		return answer(corev1alpha1.RequestSucceeded, "the workflow is terminated")
	}
	for _, member := range applied {
		switch reason := Reason(member); {
		case reason == condition.ReasonWorkflowSuspended:
			return answer(corev1alpha1.RequestSucceeded, "the workflow continued, and is suspended now: %s", readyMessage(member))
		case reason != "" || meta.IsStatusConditionTrue(member.Status.Conditions, condition.Stalled):
			return answer(corev1alpha1.RequestFailed, "%s", readyMessage(member))
		}
	}
	for _, member := range q.Family { // a waiting member would keep the request running until it expires
		if reason := Reason(member); reason != "" {
			return answer(corev1alpha1.RequestFailed, "the request to %s was applied, but Component %s waits with reason %s: %s",
				action.Word(q.Request.Action), member.Name, reason, readyMessage(member))
		}
	}
	for _, member := range append(slices.Clip(applied), root) {
		if !meta.IsStatusConditionTrue(member.Status.Conditions, condition.Ready) || isDeleting(member) {
			return answer(corev1alpha1.RequestRunning, "%s", readyMessage(member))
		}
	}
	return answer(corev1alpha1.RequestSucceeded, "the Component is ready")
}

func readyMessage(component *corev1alpha1.Component) string {
	if ready := meta.FindStatusCondition(component.Status.Conditions, condition.Ready); ready != nil {
		return ready.Message
	}
	return ""
}
