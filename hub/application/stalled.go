package application

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/shared/condition"
)

// setStalled derives Stalled from Ready, so that tools built on kstatus, such as Flux, fail instead of waiting for their timeout.
// By kstatus's convention, the condition is absent unless it is true.
func setStalled(conditions *[]metav1.Condition) {
	ready := meta.FindStatusCondition(*conditions, condition.Ready)
	rejected := meta.IsStatusConditionFalse(*conditions, condition.Accepted) && ready.Reason != condition.ReasonDeleting
	if !rejected && !class.Of(ready.Reason).Stalls() {
		meta.RemoveStatusCondition(conditions, condition.Stalled)
		return
	}
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: condition.Stalled, Status: metav1.ConditionTrue, Reason: ready.Reason, Message: ready.Message, ObservedGeneration: ready.ObservedGeneration,
	})
}
