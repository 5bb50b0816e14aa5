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
	// ID is stable across passes, and unique among the Component's changes.
	ID   string
	Kind workflow.Kind
	// Definition is the component definition; the workflow block is in one of its files.
	Definition definition.Definition
	Context    workflow.Context
	// Steps replace Definition if Kind is workflow.Standalone.
	Steps []corev1alpha1.WorkflowStep
	// Run is the result of the last pass, of this or an earlier change. It may be nil.
	Run *workflow.Run

	// Actions implements the built-in steps.
	Actions Actions
	// Loader finds the definitions of custom steps.
	Loader Loader
	// Client is used for Jobs and the kube provider, and has the workflow's permissions. It must read Jobs live or from
	// a cache that watches them.
	Client client.Client
	// Config lets actions build other clients with the same permissions. Actions that require it report its absence.
	Config *rest.Config
	// Chart returns the chart archive that was delivered with the Component. It is nil if there is none.
	Chart func(context.Context) ([]byte, error)
	// Ignored are the fields of objects that actions leave to others.
	Ignored ignore.Fields
	// Warn is passed to actions as workflow.Request.Warn.
	Warn func(reason, message string)
	// Save, if set, persists the run right after a step with external effects has finished. Without it, a crash during
	// the pass repeats that step. An error aborts the pass.
	Save func(ctx context.Context, run workflow.Run) error
}

// Actions are the built-in steps that the caller implements. They must not block, and are called again in later passes
// until they are done. An error is retried with backoff, unless it is a *FailureError.
type Actions interface {
	// Dispatch renders and applies the outputs. workflow is the current context.workflow.
	Dispatch(ctx context.Context, workflow map[string]any) (workflow.Progress, error)
	// DispatchDelete deletes the Component's objects. It is done when they are gone.
	DispatchDelete(ctx context.Context) (workflow.Progress, error)
	// Healthy reports whether the named outputs are healthy. No names means all outputs.
	Healthy(ctx context.Context, names []string) (workflow.Progress, error)
	// Apply applies objects for the step with the given ID, with the Component as their owner. It is idempotent. When
	// it is done, objects hold the live state.
	Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error)
	// Outputs returns context.outputs: the applied objects by output name. It is called only after Dispatch is done.
	Outputs(ctx context.Context) (map[string]any, error)
}

// Loader finds the definition of a custom step.
type Loader interface {
	LoadStep(ctx context.Context, name string) (definition.Definition, error)
}

// Result is the result of a pass.
type Result struct {
	// Run must be stored and given to the next pass.
	Run workflow.Run
	// Workflow is context.workflow with the keys of this change, merged key by key.
	Workflow map[string]any
	// RecheckAfter is the requeue delay. 0 means to wait for a watch event.
	RecheckAfter time.Duration
}
