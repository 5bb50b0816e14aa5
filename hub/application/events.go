package application

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/owner"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// announce tells people of an Application that became ready, or that stopped for a reason. Being on the way is no news.
func (r *Reconciler) announce(before, after *corev1alpha1.Application) {
	r.announceRollout(before, after)
	old := meta.FindStatusCondition(before.Status.Conditions, condition.Ready)
	now := meta.FindStatusCondition(after.Status.Conditions, condition.Ready)
	if now == nil || now.Reason == condition.ReasonProgressing || now.Reason == condition.ReasonDeleting || after.Spec.Retirement != nil {
		return
	}
	if old != nil && old.Reason == now.Reason && old.ObservedGeneration == now.ObservedGeneration {
		return
	}
	typ := corev1.EventTypeWarning
	if now.Status == metav1.ConditionTrue {
		typ = corev1.EventTypeNormal
	}
	r.recorder.Event(after, typ, now.Reason, now.Message)
}

// announceRollout warns of a rollout that has failed, and of clusters that are about to lose the Application. Ready may show neither.
func (r *Reconciler) announceRollout(before, after *corev1alpha1.Application) {
	if now := owner.NewReason(before.Status.Conditions, after.Status.Conditions, condition.RolledOut); now != nil &&
		(now.Reason == condition.ReasonTooManyFailures || now.Reason == condition.ReasonProgressDeadlineExceeded) {
		r.recorder.Event(after, corev1.EventTypeWarning, now.Reason, now.Message)
	}
	if now := owner.NewReason(before.Status.Conditions, after.Status.Conditions, condition.Removing); now != nil {
		r.recorder.Event(after, corev1.EventTypeWarning, condition.Removing, now.Message)
	} else if now := meta.FindStatusCondition(after.Status.Conditions, condition.Removing); now != nil && after.Status.Counts.Leaving > before.Status.Counts.Leaving {
		r.recorder.Event(after, corev1.EventTypeWarning, condition.Removing, now.Message)
	}
}
