package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"wheelwright.dev/wheelwright/agent/workflow"
)

const fiveSteps = `
workflow: create: [
	{type: "helm-install"},
	{type: "step-group", subSteps: [{type: "notify"}, {type: "refresh"}]},
	{type: "set-workflow-state", properties: release: context.steps["helm-install"].release},
	{type: "dispatch"},
	if context.workflow.release == "db-1" {type: "helm-upgrade", properties: outputs: context.outputs.service.metadata.name},
]
`

var errKilled = errors.New("the process ended")

// Crashes before and after each save. Actions must keep their identity, and a step saved as finished must not run
// again.
func TestRunResumesAfterCrash(t *testing.T) {
	const saves = 4 // helm-install, notify, refresh, helm-upgrade
	for at := 1; at <= saves; at++ {
		for _, stored := range []bool{true, false} {
			t.Run(fmt.Sprintf("at step %d, stored %t", at, stored), func(t *testing.T) {
				f := newFlow(t, fiveSteps)
				f.stubs["helm-install"] = returns(map[string]any{"release": "db-1"})
				saved := 0
				f.change.Save = func(_ context.Context, run workflow.Run) error {
					if saved++; saved == at {
						if stored {
							f.change.Run = throughJSON(t, run)
						}
						return errKilled
					}
					f.change.Run = throughJSON(t, run)
					return nil
				}
				if _, err := f.engine().Run(t.Context(), f.change); !errors.Is(err, errKilled) {
					t.Fatalf("the pass ended with %v", err)
				}
				result := f.finish()
				wantPhase(t, result.Run, workflow.PhaseSucceeded)
				if want := "db-1"; result.Workflow["release"] != want {
					t.Errorf("context.workflow.release is %v", result.Workflow["release"])
				}
				repeats := 0
				for name, times := range f.created {
					repeats += times - 1
					if stored && times != 1 {
						t.Errorf("%s was called %d times", name, times)
					}
				}
				if len(f.created) != saves || !stored && repeats != 1 {
					t.Errorf("got calls %v, want %d identities, one of them called twice", f.created, saves)
				}
			})
		}
	}
}

func TestPassesShareNoMemory(t *testing.T) {
	f := newFlow(t, fiveSteps)
	for name, values := range map[string]map[string]any{
		"helm-install": {"release": "db-1"}, "notify": nil, "refresh": nil, "helm-upgrade": nil,
	} {
		f.stubs[name] = doneAfter(2, values)
	}
	f.stubs["dispatch"] = doneAfter(2, nil)
	wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
	for name, times := range f.callCounts {
		if times != 2 {
			t.Errorf("%s was called %d times, want 2", name, times)
		}
	}
	if len(f.created) != 4 {
		t.Errorf("actions were called with %d identities, want 4: %v", len(f.created), f.created)
	}
}

func TestCanceledPassDoesNotFailStep(t *testing.T) {
	f := newFlow(t, block(`{type: "helm-install", retries: 0}`))
	ctx, cancel := context.WithCancel(t.Context())
	f.stubs["helm-install"] = func(int) (workflow.Outcome, error) {
		cancel()
		return workflow.Outcome{}, ctx.Err()
	}
	result, err := f.engine().Run(ctx, f.change)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the pass ended with %v", err)
	}
	if step := result.Run.Steps[0]; step.Failures != 0 || step.Finished() {
		t.Errorf("the step is %s", pretty(step))
	}
}

func TestFinishedRunIsNoOp(t *testing.T) {
	f := newFlow(t, block(`{type: "notify"}`))
	before := pretty(f.pass().Run)
	f.calls = nil
	f.change.Loader, f.change.Actions = nil, nil // any use would panic
	result := f.pass()
	if after := pretty(result.Run); before != after || result.RecheckAfter != 0 {
		t.Errorf("the run was %s and is %s", before, after)
	}
	f.wantCalls()
}

func TestSupersededStepsAreCanceled(t *testing.T) {
	for name, replace := range map[string]func(*flow){
		"by another change": func(f *flow) { f.change.ID = "change-2" },
		"by a restart":      func(f *flow) { *f.change.Run = workflow.Restart(*f.change.Run, f.now()) },
		"by no workflow":    func(f *flow) { *f.change.Run = f.engine().Leave(t.Context(), f.change) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFlow(t, block(`{type: "helm-install"}`))
			f.stubs["helm-install"] = doneAfter(1000, nil)
			f.pass()
			if f.pass(); len(f.canceled) > 0 {
				t.Errorf("a running step was canceled: %q", f.canceled)
			}
			before := f.requests["helm-install"][0].Identity.Hash()
			f.requests["helm-install"] = f.requests["helm-install"][:1]
			replace(f)
			f.pass()
			if !slices.Equal(f.canceled, []string{"helm-install/" + before}) {
				t.Errorf("canceled %q, want the superseded step", f.canceled)
			}
		})
	}
}
