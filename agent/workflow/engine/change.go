package engine

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Change is one lifecycle change of one Component, with all that a pass needs. Definition, Kind and Context must be the same
// in every pass over one change: the caller pins them when the change begins.
type Change struct {
	Component workflow.Component
	// ID is the same in every pass over the change, and another one for every other change of the Component.
	ID   string
	Kind workflow.Kind
	// Definition is the component definition; the workflow block is in one of its files.
	Definition definition.Definition
	Context    workflow.Context
	// Steps replace Definition if Kind is workflow.Standalone.
	Steps []corev1alpha1.WorkflowStep
	// Run is what the last pass gave, of this change or of an earlier one, or nil.
	Run *workflow.Run

	// Actions do what the built-in steps stand for.
	Actions Actions
	// Loader finds the definitions of custom steps.
	Loader Loader
	// Client is what Jobs and the engine's kube provider go through, with the rights that the workflow is to have. It must
	// read Jobs from the API server or from a cache that watches them.
	Client client.Client
	// Config makes clients of other kinds, with the rights of Client. Only actions use it; those that need it say so.
	Config *rest.Config
	// Chart returns the chart archive that was delivered with the Component. It is nil if there is none.
	Chart func(context.Context) ([]byte, error)
	// Ignored are the fields of objects that actions leave to others.
	Ignored ignore.Fields
	// Warn is that of workflow.Request.
	Warn func(reason, message string)
	// Save, if any, stores the run in the middle of a pass: right after a step that acts outside of the Component has
	// finished. Without it, a process that ends before the pass does has such a step run once more. An error ends the pass.
	Save func(ctx context.Context, run workflow.Run) error
}

// Actions are the built-in steps that only the caller can do. None of them blocks: what is not done yet is asked for again
// in a later pass. An error is tried again after a while, unless it is a *FailureError.
type Actions interface {
	// Dispatch renders over workflow, which is context.workflow as the change has it so far, and applies.
	Dispatch(ctx context.Context, workflow map[string]any) (workflow.Progress, error)
	// DispatchDelete removes all that the Component owns. It is done when all of it is gone.
	DispatchDelete(ctx context.Context) (workflow.Progress, error)
	// Healthy tells whether the outputs of those names are, or all of them where there are no names.
	Healthy(ctx context.Context, names []string) (workflow.Progress, error)
	// Apply makes objects the Component's, for the step of that ID, which may apply them any number of times. When it is done, each of
	// them is as it is on the cluster.
	Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error)
	// Outputs are context.outputs: what was applied, by output name. They are asked for only after Dispatch was done.
	Outputs(ctx context.Context) (map[string]any, error)
}

// Loader finds the definition of a custom step.
type Loader interface {
	LoadStep(ctx context.Context, name string) (definition.Definition, error)
}

// Result is what a pass leads to.
type Result struct {
	// Run is to be kept, and given to the next pass.
	Run workflow.Run
	// Workflow is context.workflow with the keys of this change, merged key by key.
	Workflow map[string]any
	// RecheckAfter is when another pass is useful though nothing happens. 0 means that only a watch makes it so.
	RecheckAfter time.Duration
}
