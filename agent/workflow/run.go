package workflow

import (
	"maps"
	"path"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// Phase is the state of a Run.
type Phase string

// Phases of a Run. The last three are final.
const (
	PhaseRunning    Phase = "running"
	PhaseSuspended  Phase = "suspended"
	PhaseSucceeded  Phase = "succeeded"
	PhaseFailed     Phase = "failed"
	PhaseTerminated Phase = "terminated"
)

// StepPhase is the state of a step. The values match kubevela/workflow.
type StepPhase string

// Phases of a step. The last three are final.
const (
	StepPending    StepPhase = "pending"
	StepRunning    StepPhase = "running"
	StepSuspending StepPhase = "suspending"
	StepSucceeded  StepPhase = "succeeded"
	StepFailed     StepPhase = "failed"
	StepSkipped    StepPhase = "skipped"
)

// Reasons why a step failed or is not running. The values match kubevela/workflow.
const (
	ReasonAction             = "Action"
	ReasonExecute            = "Execute"
	ReasonFailedAfterRetries = "FailedAfterRetries"
	ReasonInput              = "Input"
	ReasonOutput             = "Output"
	ReasonRendering          = "Rendering"
	ReasonSkip               = "Skip"
	ReasonSuspend            = "Suspend"
	ReasonTerminate          = "Terminate"
	ReasonTimeout            = "Timeout"
	ReasonWait               = "Wait"
)

// Types of the built-in steps.
const (
	TypeDispatch         = "dispatch"
	TypeDispatchDelete   = "dispatch-delete"
	TypeWaitHealthy      = "wait-healthy"
	TypeSetWorkflowState = "set-workflow-state"
	TypeRunJob           = "run-job"
	TypeSuspend          = "suspend"
	TypeStepGroup        = "step-group"
)

// StepAnnotation names the step that a Job belongs to.
const StepAnnotation = "workflow.wheelwright.dev/step"

// Run is the complete workflow state of one change. It is stored in the Component's status between passes.
type Run struct {
	// ChangeID identifies the change that the run belongs to.
	ChangeID string `json:"changeID"`
	// Kind is create, upgrade or delete.
	Kind Kind `json:"kind"`
	// Definition is the hash of the definition, pinned for the whole change.
	Definition string `json:"definition"`
	// Attempt counts the restarts. It is part of the identity of the steps that begin after one.
	Attempt int32 `json:"attempt,omitempty"`
	// Phase is the state of the run.
	Phase Phase `json:"phase"`
	// Message explains to users what the run is waiting for, or why it ended.
	Message string `json:"message,omitempty"`
	// Suspended is set while a user has paused the run.
	Suspended bool `json:"suspended,omitempty"`
	// AwaitsConfirmation is set while the agent holds a delete workflow that could destroy the data of another Component.
	AwaitsConfirmation bool `json:"awaitsConfirmation,omitempty"`
	// StartedAt is the time of the first pass.
	StartedAt metav1.Time `json:"startedAt"`
	// FinishedAt is when the run reached a final phase.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Element is the index of the current list element.
	Element int32 `json:"element,omitempty"`
	// Steps lists the started and skipped steps in order. Sub-steps directly follow their group.
	Steps []StepStatus `json:"steps,omitempty"`
	// Workflow holds the keys that set-workflow-state steps of this change set.
	Workflow map[string]apiextensionsv1.JSON `json:"workflow,omitempty"`
	// Leftover lists the Job IDs of abandoned steps. These Jobs are cleaned up once they finish.
	Leftover []string `json:"leftover,omitempty"`
	// Variables are the outputs of steps by name, for the inputs of later ones.
	Variables map[string]apiextensionsv1.JSON `json:"variables,omitempty"`
}

// StepStatus is the state of one step.
type StepStatus struct {
	// Name of the step, unique in its change.
	Name string `json:"name"`
	Type string `json:"type"`
	// Group is the step-group that the step is in.
	Group string `json:"group,omitempty"`
	// Element is the index of the list element that produced the step.
	Element int32 `json:"element"`
	// ID is the hash of the step's identity. Objects that the step creates are named after it.
	ID string `json:"id"`
	// JobNamespace is the namespace of the step's Job, if it is not the Component's.
	JobNamespace string `json:"jobNamespace,omitempty"`
	// Phase is the state of the step. Reason and Message explain it.
	Phase   StepPhase `json:"phase"`
	Reason  string    `json:"reason,omitempty"`
	Message string    `json:"message,omitempty"`
	// Failures counts consecutive retryable failures.
	Failures int32 `json:"failures,omitempty"`
	// LastError is the error of the last failed attempt, while the step is retried.
	LastError string `json:"lastError,omitempty"`
	// FailingSince is when the step first failed with an error that is retried without a limit.
	FailingSince *metav1.Time `json:"failingSince,omitempty"`
	// Timed is set for a suspend step that has a duration.
	Timed bool `json:"timed,omitempty"`
	// StartedAt is when the step first ran. Its timeout counts from here.
	StartedAt *metav1.Time `json:"startedAt,omitempty"`
	// RetryAt is when a step that failed is tried again.
	RetryAt *metav1.Time `json:"retryAt,omitempty"`
	// FinishedAt is when the step reached a final phase.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Returns is exposed to later steps in context.steps, under the step's name.
	Returns map[string]apiextensionsv1.JSON `json:"returns,omitempty"`
	// Outputs are the names of the variables that the step set.
	Outputs []string `json:"outputs,omitempty"`
	// Notes holds engine state between attempts. It is cleared when the step finishes.
	Notes map[string]string `json:"notes,omitempty"`
}

// Begin returns a new run for a change. It inherits the leftover Jobs of the previous run, last, which may be nil.
func Begin(last *Run, changeID string, kind Kind, now metav1.Time) Run {
	run := Run{ChangeID: changeID, Kind: kind, Phase: PhaseRunning, StartedAt: now}
	if last != nil {
		run.Leftover = append(slices.Clone(last.Leftover), AbandonedJobs(last.Steps)...)
	}
	return run
}

// Finished reports whether the run is in a final phase.
func (r *Run) Finished() bool {
	return r.Phase == PhaseSucceeded || r.Phase == PhaseFailed || r.Phase == PhaseTerminated
}

// Dispatched reports whether the dispatch step has succeeded.
func (r *Run) Dispatched() bool {
	for i := range r.Steps {
		if r.Steps[i].Type == TypeDispatch {
			return r.Steps[i].Phase == StepSucceeded
		}
	}
	return false
}

// Finished reports whether the step is in a final phase.
func (s *StepStatus) Finished() bool {
	return s.Phase == StepSucceeded || s.Phase == StepFailed || s.Phase == StepSkipped
}

// JobID identifies the Job of a step: by the step's ID, or by NAMESPACE/ID in another namespace.
func (s *StepStatus) JobID() string { return path.Join(s.JobNamespace, s.ID) }

// AbandonedJobs returns the Job IDs of abandoned steps whose Job may still be running.
func AbandonedJobs(steps []StepStatus) []string {
	var ids []string
	for i := range steps {
		step := &steps[i]
		ended := step.Finished() && step.Reason != ReasonTimeout && step.Reason != ReasonTerminate
		if step.Type == TypeRunJob && step.StartedAt != nil && !ended {
			ids = append(ids, step.JobID())
		}
	}
	return ids
}

// Step returns the named step, or nil. The pointer is valid until the next step starts.
func (r *Run) Step(name string) *StepStatus {
	for i := range r.Steps {
		if r.Steps[i].Name == name {
			return &r.Steps[i]
		}
	}
	return nil
}

// Copy returns a copy that a pass can modify without affecting r.
func (r *Run) Copy() Run {
	copied := *r
	copied.Steps = make([]StepStatus, len(r.Steps))
	for i, step := range r.Steps {
		step.Notes = maps.Clone(step.Notes)
		copied.Steps[i] = step
	}
	copied.Leftover = slices.Clone(r.Leftover)
	copied.Workflow, copied.Variables = maps.Clone(r.Workflow), maps.Clone(r.Variables)
	return copied
}

// Redact applies rewrite to every message, to remove sensitive values.
func (r *Run) Redact(rewrite func(message string) string) {
	r.Message = rewrite(r.Message)
	for i := range r.Steps {
		r.Steps[i].Message = rewrite(r.Steps[i].Message)
		r.Steps[i].LastError = rewrite(r.Steps[i].LastError)
	}
}

// Overlay returns state, the context.workflow of earlier changes, overlaid with the keys that this run has set.
func (r *Run) Overlay(state map[string]any) map[string]any {
	merged := maps.Clone(state)
	if merged == nil {
		merged = map[string]any{}
	}
	for key, value := range r.Workflow {
		var decoded any
		_ = utiljson.Unmarshal(value.Raw, &decoded) // a Run holds only valid JSON
		merged[key] = decoded
	}
	return merged
}

// GivenUp is the former name of AbandonedJobs.
//
// Deprecated: use AbandonedJobs.
func GivenUp(steps []StepStatus) []string { return AbandonedJobs(steps) }

// Over is the former name of Overlay.
//
// Deprecated: use Overlay.
func (r *Run) Over(state map[string]any) map[string]any { return r.Overlay(state) }
