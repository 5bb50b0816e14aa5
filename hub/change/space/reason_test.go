package space

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/component/class/classtest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHealthOfEachReason(t *testing.T) {
	classtest.Check(t, "space", func(reason string) string {
		return healthOf(released{Object: &corev1alpha1.Application{}, current: true, ready: metav1.Condition{Status: metav1.ConditionFalse, Reason: reason}}).Reason
	})
}
