package component

import (
	"context"
	"errors"
	"testing"

	agentrender "wheelwright.dev/wheelwright/agent/render"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// stubEvaluator returns err for all definitions.
type stubEvaluator struct {
	agentrender.Evaluator
	err error
}

func (e stubEvaluator) Definitions(context.Context, evaluate.Work) error { return e.err }

// An overloaded node must not cause a delete workflow, and its backup, to be skipped.
func TestDeleteWorkflowIsSkippedOnlyIfBroken(t *testing.T) {
	def := definition.Definition{Name: "db", Files: map[string]string{"workflow.cue": `workflow: delete: [{type: "suspend"}]`}}
	for name, tc := range map[string]struct {
		evalErr       error
		runs, retries bool
	}{
		"fine":       {nil, true, false},
		"broken":     {cue.NewError([]cue.Problem{{Message: "conflict"}}), false, false},
		"over limit": {&evaluate.LimitError{Name: "definition db", Err: errors.New("crashed its worker process (signal: killed)")}, true, false},
		"busy":       {worker.ErrBusy, false, true},
	} {
		deleted := completePass("r1", healthy)
		deleted.component.Spec.DefinitionSnapshot = def.Snapshot()
		deleted.component.Status.Lifecycle = &corev1alpha1.LifecycleChange{ID: "e1", Completed: true}
		runs, err := (&Reconciler{evaluator: stubEvaluator{err: tc.evalErr}}).loadRemoval(t.Context(), deleted)
		if runs != tc.runs || (err != nil) != tc.retries {
			t.Errorf("%s: the workflow runs: %v, %v", name, runs, err)
		}
	}
}
