package engine_test

import (
	"testing"
	"time"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// A workflow keeps the state of each of its steps in the Component's status.
func TestStepLimit(t *testing.T) {
	for name, steps := range map[string]string{
		"in the list":  `for i in list.Range(0, 3000, 1) {type: "set-workflow-state"}`,
		"in a group":   `{type: "step-group", subSteps: [for i in list.Range(0, 3000, 1) {type: "set-workflow-state"}]}`,
		"in all parts": `for i in list.Range(0, 60, 1) {type: "set-workflow-state"}, for i in list.Range(0, 60, 1) {type: "set-workflow-state"}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFlow(t, "import \"list\"\n"+block(steps))
			evaluator := &countingEvaluator{Evaluator: f.workers}
			result, err := f.engineWith(evaluator, time.Minute).Run(t.Context(), f.change)
			if err != nil {
				t.Fatal(err)
			}
			wantPhase(t, result.Run, workflow.PhaseFailed)
			wantMessage(t, result.Run.Message, "at most 100 are allowed")
			if evaluator.elements > 70 {
				t.Errorf("elements were evaluated %d times", evaluator.elements)
			}
		})
	}
}

// An element is re-evaluated only after one of its steps has run.
func TestFinishedStepsAreNotReevaluated(t *testing.T) {
	f := newFlow(t, "import \"list\"\n"+block(`for i in list.Range(0, 11, 1) {type: [if i < 10 {"set-workflow-state"}, "dispatch"][0]}`))
	evaluator := &countingEvaluator{Evaluator: f.workers}
	f.stubs["dispatch"] = doneAfter(3, nil)
	for _, want := range []int{11, 1, 2} {
		evaluator.elements = 0
		result, err := f.engineWith(evaluator, time.Minute).Run(t.Context(), f.change)
		if err != nil {
			t.Fatal(err)
		}
		if f.change.Run = throughJSON(t, result.Run); evaluator.elements != want {
			t.Errorf("elements were evaluated %d times, want %d: %s", evaluator.elements, want, pretty(result.Run))
		}
	}
	wantPhase(t, *f.change.Run, workflow.PhaseSucceeded)
}
