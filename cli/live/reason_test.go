package live

import (
	"testing"

	"wheelwright.dev/wheelwright/internal/component/reason/reasontest"
)

func TestHealthOfEachReason(t *testing.T) {
	reasontest.Check(t, "tree", func(reason string) string { return string(healthByReason(reason)) })
}
