package state

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// OfApplication summarizes an Application at the generation that its status refers to.
func OfApplication(app *corev1alpha1.Application) Summary {
	status, rollout := app.Status, ptr.Deref(app.Status.Rollout, corev1alpha1.ApplicationRollout{})
	summary := Summary{
		State: applicationState(app, rollout), Removal: removal(status.Conditions),
		Change: fmt.Sprint(rollout.Revision), Delivered: rollout.Revision > 0 && rollout.StableRevision == rollout.Revision,
	}
	switch summary.Name {
	case Deleting: // it has no subject
	case Ready, Blocked: // announced for each edit
		summary.Subject = fmt.Sprint(status.ObservedGeneration, "/", rollout.Revision)
	default: // an edit such as a pause does not repeat a failure
		summary.Subject = summary.Change
	}
	summary.Removal.Subject += fmt.Sprint("/", status.ObservedGeneration)
	summary.Leaving = status.Counts.Leaving
	return summary
}

func applicationState(app *corev1alpha1.Application, rollout corev1alpha1.ApplicationRollout) State {
	ready, rolledOut := find(app.Status.Conditions, condition.Ready), find(app.Status.Conditions, condition.RolledOut)
	failed := Failed
	if rollout.StableRevision == rollout.Revision {
		failed = Degraded
	}
	switch {
	case app.DeletionTimestamp != nil:
		return deleting("Application")
	case ready.Reason == "":
		return State{Name: Progressing}
	case app.Spec.Retirement != nil: // condition Removing announces it
		return State{Name: Deleting}
	case find(app.Status.Conditions, condition.Accepted).Status == metav1.ConditionFalse:
		return fromCondition(Blocked, ready)
	case app.Status.Rollback != nil:
		return State{Name: RolledBack, Reason: condition.ReasonRolledBack, Message: rolledOut.Message}
	case class.Of(rolledOut.Reason) == class.Failed:
		return fromCondition(failed, rolledOut)
	case class.Of(ready.Reason) == class.Failed:
		return fromCondition(failed, ready)
	case ready.Status == metav1.ConditionTrue:
		return fromCondition(Ready, ready)
	case ready.Status == metav1.ConditionUnknown:
		return fromCondition(Unknown, ready)
	case ready.Reason != condition.ReasonProgressing:
		return fromCondition(Blocked, ready)
	case rolledOut.Reason == condition.ReasonPaused:
		return fromCondition(Paused, rolledOut)
	case len(app.Status.UnhealthyComponents) > 0 && app.Status.UnhealthyComponents[0].WasHealthy:
		return fromCondition(Progressing, ready)
	}
	return State{Name: Progressing, Reason: condition.ReasonProgressing, Message: fmt.Sprintf(
		"rolling out revision %d to %s", rollout.Revision, condition.Count(int(app.Status.Counts.Clusters), "cluster"))}
}
