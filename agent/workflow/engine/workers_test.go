package engine_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func newWorkers(t *testing.T) engine.Workers {
	t.Helper()
	evaluator := evaluate.New(evaluate.Options{Size: 1, Slow: 1, SlowAfter: 300 * time.Millisecond, Deadline: 2 * time.Second})
	t.Cleanup(evaluator.Close)
	return engine.Workers{Processes: evaluator}
}

func query(source string, index int) engine.Query {
	return engine.Query{
		Definition: definition.Definition{Name: "db", Files: map[string]string{"workflow.cue": source}}, Block: "create", Index: index,
		Scope: engine.Scope{"context": json.RawMessage(`{"event":"create","n":9007199254740993}`)},
	}
}

func TestWorkerEvaluatesElementsAndConditions(t *testing.T) {
	workers := newWorkers(t)
	source := block(
		`{type: "run-job", retries: 0, properties: {n: context.n, later: context.steps.a.b}}`,
		`if context.event == "create" {{type: "x", if: "always"}}`,
		`{type: 1 & 2}`,
	)
	got, err := workers.Element(t.Context(), query(source, 0))
	if err != nil || got.Elements != 3 || len(got.Steps) != 1 {
		t.Fatalf("got %+v, %v", got, err)
	}
	step := got.Steps[0]
	if step.Retries == nil || *step.Retries != 0 ||
		string(step.Properties["n"]) != "9007199254740993" || step.Missing["later"] == "" {
		t.Errorf("got %s", pretty(step))
	}
	got, err = workers.Element(t.Context(), query(source, 1))
	if diff := cmp.Diff([]engine.Step{{Type: "x", If: "always"}}, got.Steps); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	got, err = workers.Element(t.Context(), query(source, 2))
	if cueErr := (*cue.Error)(nil); !errors.As(err, &cueErr) || got.Elements != 3 || !strings.Contains(cueErr.Error(), "db/workflow.cue:") {
		t.Errorf("got %+v, %v", got, err)
	}
	for expression, want := range map[string]bool{`context.event == "create"`: true, `context.n == 1`: false} {
		holds, err := workers.Condition(t.Context(), "uid-1", expression, query("", 0).Scope)
		if err != nil || holds != want {
			t.Errorf("%s: got %v, %v", expression, holds, err)
		}
	}
	if _, err := workers.Condition(t.Context(), "uid-1", "context.event ==", nil); err == nil {
		t.Error("a condition that cannot be parsed is not refused")
	}
}

func TestWorkerStopsRunawayList(t *testing.T) {
	const bomb = "import \"list\"\nbig: list.Range(0, 3000, 1)\nworkflow: create: [for a in big for b in big for c in big {type: \"\\(a)-\\(b)-\\(c)\"}]\n"
	_, err := newWorkers(t).Element(t.Context(), query(bomb, 0))
	if limit := (*evaluate.LimitError)(nil); !errors.As(err, &limit) || !strings.Contains(err.Error(), "workflow.create of definition db") {
		t.Errorf("got %v", err)
	}
}

// A runaway template kills its worker and fails the step, without affecting the agent.
func TestWorkerStopsRunawayStep(t *testing.T) {
	f := newFlow(t, block(`{type: "bomb", retries: 1, properties: n: 3000}`))
	f.workers = newWorkers(t)
	f.steps["bomb"] = "import \"list\"\nparameters: n: int\nbig: list.Range(0, parameters.n, 1)\nall: [for a in big for b in big for c in big {a+b+c}]\n#do: \"notify\""
	result := f.finish()
	wantPhase(t, result.Run, workflow.PhaseFailed)
	wantMessage(t, result.Run.Message, "the evaluation of definition bomb did not finish within 2s and was stopped")
	f.wantCalls()
}

func TestWorkerEvaluatesStep(t *testing.T) {
	f := newFlow(t, block(`{type: "look", outputs: [{name: "state", valueFrom: "look.$returns.state"}]}`,
		`{type: "set-workflow-state", inputs: [{from: "state", parameterKey: "state"}]}`))
	f.workers = newWorkers(t)
	f.stubs["refresh"] = returns(map[string]any{"state": "well", "n": 1})
	f.steps["look"] = "import \"vela/builtin\"\nlook: {#do: \"refresh\"}\nsay: builtin.#Message & {$params: message: \"it is \\(look.$returns.state)\"}"
	result := f.finish()
	wantPhase(t, result.Run, workflow.PhaseSucceeded)
	if result.Workflow["state"] != "well" || f.callCounts["refresh"] != 1 {
		t.Errorf("the state is %v after %d calls", result.Workflow, f.callCounts["refresh"])
	}
}
