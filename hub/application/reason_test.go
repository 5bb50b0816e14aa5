package application

import (
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class/classtest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestStatusOfEachReason(t *testing.T) {
	classtest.Check(t, "severity", func(reason string) string {
		return strconv.Itoa(severity(&rollout.ObjectStatus{Reading: dispatch.Feedback{Reason: reason}}))
	})
	classtest.Check(t, "ready", func(reason string) string {
		status := corev1alpha1.ApplicationStatus{
			Counts: corev1alpha1.ApplicationCounts{Desired: 1}, UnhealthyComponents: []corev1alpha1.ComponentReading{{Reason: reason}},
		}
		setReady(setter(&status, 1), reconcileResult{}, status)
		ready := meta.FindStatusCondition(status.Conditions, condition.Ready)
		if ready.Status == metav1.ConditionFalse && ready.Reason == condition.ReasonProgressing {
			return "Pending"
		}
		return string(ready.Status)
	})
	classtest.Check(t, "stalled", func(reason string) string {
		conditions := []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: reason}}
		setStalled(&conditions)
		return strconv.FormatBool(meta.IsStatusConditionTrue(conditions, condition.Stalled))
	})
}
