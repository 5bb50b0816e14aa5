package engine_test

import (
	"errors"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Every list has a dispatch step, so a run that finished without one was edited manually.
func TestTamperedRunIsReset(t *testing.T) {
	for name, edit := range map[string]func(*workflow.Run){
		"element out of range": func(run *workflow.Run) { run.Element = 99 },
		"succeeded":            func(run *workflow.Run) { run.Phase = workflow.PhaseSucceeded },
		"no steps":             func(run *workflow.Run) { run.Element, run.Steps = 99, nil },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFlow(t, block(`{type: "helm-install"}`, `{type: "notify"}`))
			f.stubs["notify"] = doneAfter(2, nil)
			f.pass()
			edit(f.change.Run)
			wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
			f.wantCalls("helm-install", "notify", "helm-install", "notify", "dispatch")
			for identity, times := range f.created {
				if times != 2 {
					t.Errorf("%s was called %d times under its identity, want twice", identity, times)
				}
			}
		})
	}
}

func TestClockSetBack(t *testing.T) {
	t.Run("does not delay retry", func(t *testing.T) {
		f := newFlow(t, block(`{type: "helm-install"}`))
		f.stubs["helm-install"] = failsWith(errors.New("not now"))
		f.pass()
		f.stubs["helm-install"] = nil
		f.clock.Step(-24 * time.Hour)
		wantPhase(t, f.pass().Run, workflow.PhaseSucceeded)
	})
	t.Run("restarts timeout", func(t *testing.T) {
		f := newFlow(t, block(`{type: "helm-install", timeout: "90s"}`))
		f.stubs["helm-install"] = doneAfter(1000, nil)
		f.pass()
		f.clock.Step(-24 * time.Hour)
		if result := f.pass(); result.RecheckAfter != 90*time.Second {
			t.Errorf("recheck is after %s, want the whole timeout of 90s", result.RecheckAfter)
		}
		f.clock.Step(90 * time.Second)
		wantPhase(t, f.pass().Run, workflow.PhaseFailed)
	})
}
