package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// countingEvaluator counts calls, and returns ErrBusy for the first conditions.
type countingEvaluator struct {
	engine.Evaluator
	elements, conditions, busy int
}

func (c *countingEvaluator) Element(ctx context.Context, query engine.Query) (engine.Element, error) {
	c.elements++
	return c.Evaluator.Element(ctx, query)
}

func (c *countingEvaluator) Condition(ctx context.Context, component types.UID, expression string, scope engine.Scope) (bool, error) {
	if c.conditions++; c.conditions <= c.busy {
		return false, worker.ErrBusy
	}
	return c.Evaluator.Condition(ctx, component, expression, scope)
}

// engineWith returns an engine with the given evaluator and step budget.
func (f *flow) engineWith(evaluator engine.Evaluator, budget time.Duration) *engine.Engine {
	f.t.Helper()
	e, err := engine.New(engine.Options{Clock: f.clock, Evaluator: evaluator, StepBudget: budget})
	if err != nil {
		f.t.Fatal(err)
	}
	return e
}

func TestBusyEvaluatorDoesNotFailStep(t *testing.T) {
	f := newFlow(t, block(`{type: "set-workflow-state", if: "context.event == \"create\"", retries: 0, properties: ran: true}`))
	busy := &countingEvaluator{Evaluator: f.workers, busy: 12}
	for range busy.busy {
		result, err := f.engineWith(busy, time.Minute).Run(t.Context(), f.change)
		if !errors.Is(err, worker.ErrBusy) {
			t.Fatalf("got %v, %s", err, pretty(result.Run))
		}
		f.change.Run = throughJSON(t, result.Run)
	}
	result, err := f.engineWith(busy, time.Minute).Run(t.Context(), f.change)
	if err != nil || result.Workflow["ran"] != true {
		t.Errorf("got %v, %s", err, pretty(result.Run))
	}
}

// slowConditions fails every condition with a LimitError.
type slowConditions struct{ sameProcess }

func (e slowConditions) Ask(ctx context.Context, key, name string, payload []byte) ([]byte, error) {
	if strings.HasPrefix(name, "the condition ") {
		return nil, &evaluate.LimitError{Name: name, Err: errors.New("did not finish within 10s")}
	}
	return e.sameProcess.Ask(ctx, key, name, payload)
}

func TestConditionOverLimitFailsStep(t *testing.T) {
	for step, tries := range map[string]int{`type: "notify", retries: 1`: 2, `type: "set-workflow-state"`: 11} {
		f := newFlow(t, block(`{if: "true", `+step+`}`))
		f.workers.Processes = slowConditions{}
		for range 2 { // the second pass is still in backoff
			wantPhase(t, f.pass().Run, workflow.PhaseRunning)
		}
		result := f.finish()
		wantPhase(t, result.Run, workflow.PhaseFailed)
		wantMessage(t, result.Run.Message, fmt.Sprintf("it failed %d times", tries), "the condition true did not finish within 10s")
	}
}

// keyRecorder records the scheduling keys of requests.
type keyRecorder struct {
	sameProcess
	seen []string
}

func (k *keyRecorder) Ask(ctx context.Context, key, name string, payload []byte) ([]byte, error) {
	k.seen = append(k.seen, key)
	return k.sameProcess.Ask(ctx, key, name, payload)
}

// A slow Component must not delay others with the same definition.
func TestWorkerKeyIncludesComponent(t *testing.T) {
	f := newFlow(t, block(`{type: "say", if: "true"}`))
	f.steps["say"] = "parameter: {}"
	recorder := &keyRecorder{}
	f.workers.Processes = recorder
	f.finish()
	if len(recorder.seen) == 0 {
		t.Error("no worker request was made")
	}
	for _, key := range recorder.seen {
		if !strings.HasPrefix(key, "uid-1 ") {
			t.Errorf("the key %q lacks the Component's UID", key)
		}
	}
}
