package state

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/component/class/classtest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestStateOfEachReason(t *testing.T) {
	classtest.Check(t, "monitor", func(reason string) string {
		return OfApplication(&corev1alpha1.Application{Status: corev1alpha1.ApplicationStatus{
			Rollout:    &corev1alpha1.ApplicationRollout{Revision: 1},
			Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: reason}},
		}}).Name
	})
}
