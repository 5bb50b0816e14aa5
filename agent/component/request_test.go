package component

import (
	"testing"

	"wheelwright.dev/wheelwright/agent/workflow"
)

func TestRequests(t *testing.T) {
	steps := []workflow.StepStatus{{Name: "a", Phase: workflow.StepSucceeded}, {Name: "b/c", Phase: workflow.StepRunning}}
	for name, tc := range map[string]struct {
		request string
		run     workflow.Run
		// want is the resulting phase, or "" if the request is rejected.
		want      workflow.Phase
		restarted bool
	}{
		"suspend":                   {"suspend/1", workflow.Run{Phase: workflow.PhaseRunning}, workflow.PhaseSuspended, false},
		"resume":                    {"resume/1", workflow.Run{Phase: workflow.PhaseSuspended, Suspended: true}, workflow.PhaseRunning, false},
		"nothing to resume":         {"resume/1", workflow.Run{Phase: workflow.PhaseRunning}, "", false},
		"restart":                   {"restart/1", workflow.Run{Phase: workflow.PhaseFailed}, workflow.PhaseRunning, true},
		"restart from a step":       {"restart:b/c/1", workflow.Run{Phase: workflow.PhaseFailed, Steps: steps}, workflow.PhaseRunning, true},
		"restart from unknown step": {"restart:d/1", workflow.Run{Phase: workflow.PhaseFailed, Steps: steps}, "", false},
		"terminate":                 {"terminate/1", workflow.Run{Phase: workflow.PhaseRunning}, workflow.PhaseTerminated, false},
		"terminate failed run":      {"terminate/1", workflow.Run{Phase: workflow.PhaseFailed}, "", false},
		"terminate failed deletion": {"terminate/1", workflow.Run{Phase: workflow.PhaseFailed, Kind: workflow.Delete}, workflow.PhaseTerminated, false},
		"unknown verb":              {"stop/1", workflow.Run{Phase: workflow.PhaseRunning}, "", false},
		"no id":                     {"suspend", workflow.Run{Phase: workflow.PhaseRunning}, "", false},
	} {
		tc.run.ChangeID = "event"
		state := lifecycleState{run: &tc.run}
		err := state.act(tc.request, "event")
		if (err == nil) != (tc.want != "") || err == nil && state.run.Phase != tc.want || state.restarted != tc.restarted {
			t.Errorf("%s: got %v, phase %s, restarted %v", name, err, state.run.Phase, state.restarted)
		}
		if err := state.act(tc.request, "another"); err == nil {
			t.Errorf("%s: the workflow of another change was modified", name)
		}
	}
}
