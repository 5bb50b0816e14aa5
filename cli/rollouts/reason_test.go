package rollouts

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/component/class/classtest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestOutcomeOfEachReason(t *testing.T) {
	classtest.Check(t, "follow", func(reason string) string {
		outcome, _ := outcomeOf(&corev1alpha1.Application{Status: corev1alpha1.ApplicationStatus{Conditions: []metav1.Condition{
			{Type: condition.Accepted, Status: metav1.ConditionTrue}, {Type: condition.RolledOut, Status: metav1.ConditionFalse, Reason: reason},
		}}})
		return map[Outcome]string{"": "wait", Failed: "failed", Offline: "offline"}[outcome]
	})
}
