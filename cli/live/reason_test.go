package live

import (
	"testing"

	"wheelwright.dev/wheelwright/internal/component/class/classtest"
)

func TestHealthOfEachReason(t *testing.T) {
	classtest.Check(t, "tree", func(reason string) string { return string(healthByReason(reason)) })
}
