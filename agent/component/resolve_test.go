package component

import (
	"errors"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A transient API error must not make a running workflow unhealthy.
func TestReadErrorWaitsDuringWorkflow(t *testing.T) {
	for name, tc := range map[string]struct {
		run   *workflow.Run
		waits bool
	}{
		"no workflow": {nil, false},
		"running":     {&workflow.Run{Phase: workflow.PhaseRunning}, true},
		"suspended":   {&workflow.Run{Phase: workflow.PhaseSuspended}, true},
		"succeeded":   {&workflow.Run{Phase: workflow.PhaseSucceeded}, false},
	} {
		t.Run(name, func(t *testing.T) {
			pass := newPass(&corev1alpha1.Component{}, time.Now())
			pass.lifecycle.run = tc.run
			halted := pass.unresolved("spec.properties", errors.New("server unavailable"))
			if halted.waits != tc.waits || halted.err == nil {
				t.Errorf("got waits=%v and error %v, want waits=%v and a retry", halted.waits, halted.err, tc.waits)
			}
		})
	}
}
