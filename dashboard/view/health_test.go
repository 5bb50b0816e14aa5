package view

import (
	"testing"

	"wheelwright.dev/wheelwright/internal/component/class/classtest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHealthOfEachReason(t *testing.T) {
	classtest.Check(t, "dashboard", func(reason string) string {
		return string(healthOf(corev1alpha1.ComponentReading{Reason: reason}))
	})
}
