package workflowrun

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/workflow"
)

// fieldManager is shared by all runs, so that a later run can change what an earlier one applied.
const fieldManager = "wheelwright-workflow-run"

// errNoOutputs is never seen by users: the engine rejects the steps that need outputs before it runs any.
var errNoOutputs = &workflow.FailureError{Err: errors.New("a WorkflowRun has no outputs")}

// actions implements engine.Actions with the client of the run's account.
type actions struct{ spokeClient client.Client }

// Apply applies objects, which outlive the run. It does not force, so it cannot take fields from a Component or anyone else.
func (a actions) Apply(ctx context.Context, _ string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	for _, obj := range objects {
		for _, field := range []string{"managedFields", "resourceVersion", "uid"} { // set if the step read the object
			unstructured.RemoveNestedField(obj.Object, "metadata", field)
		}
		key := object.KeyOf(obj)
		err := a.spokeClient.Patch(ctx, obj, client.Apply, client.FieldOwner(fieldManager))
		switch {
		case apierrors.IsConflict(err):
			return workflow.Progress{}, &workflow.FailureError{Err: fmt.Errorf("applying %s: %w; to change fields that others own, use kube.#Patch", key, err)}
		case apierrors.IsInvalid(err):
			return workflow.Progress{}, &workflow.FailureError{Err: fmt.Errorf("applying %s: %w", key, err)}
		case err != nil:
			return workflow.Progress{}, fmt.Errorf("applying %s: %w", key, err)
		}
	}
	return workflow.Progress{Done: true}, nil
}

func (actions) Dispatch(context.Context, map[string]any) (workflow.Progress, error) {
	return workflow.Progress{}, errNoOutputs
}

func (actions) DispatchDelete(context.Context) (workflow.Progress, error) {
	return workflow.Progress{}, errNoOutputs
}

func (actions) Healthy(context.Context, []string) (workflow.Progress, error) {
	return workflow.Progress{}, errNoOutputs
}

func (actions) Outputs(context.Context) (map[string]any, error) { return nil, errNoOutputs }

// refuseHelm replaces the Helm actions. A release needs an owner that assesses and uninstalls it, and its handover between owners uses the
// agent's own permissions.
func refuseHelm(context.Context, workflow.Request) (workflow.Outcome, error) {
	return workflow.Outcome{}, &workflow.FailureError{Err: errors.New("a WorkflowRun cannot own a Helm release: use a component of type helm")}
}
