package workflow

import (
	"maps"
	"path"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// Phase is how far the workflow of a change has come.
type Phase string

// Phases of a Run. The last three are final: nothing runs any more.
const (
	PhaseRunning    Phase = "running"
	PhaseSuspended  Phase = "suspended"
	PhaseSucceeded  Phase = "succeeded"
	PhaseFailed     Phase = "failed"
	PhaseTerminated Phase = "terminated"
)

// StepPhase is how far a step has come, in the words that kubevela/workflow has for it.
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

// Reasons why a step failed or does not run, in the words that kubevela/workflow has for them.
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

// StepAnnotation on a Job tells which step it belongs to.
const StepAnnotation = "workflow.wheelwright.dev/step"

// Run is all that is known of the workflow of one change. It is kept in the Component's status between passes.
type Run struct {
	// ChangeID tells the change that the run belongs to.
	ChangeID string `json:"changeID"`
	// Kind is create, upgrade or delete.
	Kind Kind `json:"kind"`
	// Definition is the hash of the definition that the run began with. It holds for the whole change.
	Definition string `json:"definition"`
	// Attempt counts the restarts. It is part of the identity of the steps that begin after one.
	Attempt int32 `json:"attempt,omitempty"`
	// Phase says whether the run goes on.
	Phase Phase `json:"phase"`
	// Message says, for people, what the run waits for or why it ended.
	Message string `json:"message,omitempty"`
	// Suspended is set while a person holds the run. No step runs then.
	Suspended bool `json:"suspended,omitempty"`
	// AwaitsConfirmation is set while the agent holds a delete workflow that could destroy the data of another Component.
	AwaitsConfirmation bool `json:"awaitsConfirmation,omitempty"`
	// StartedAt is when the first pass was made.
	StartedAt metav1.Time `json:"startedAt"`
	// FinishedAt is when the run came to a final phase.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Element is the index of the element of the list that the run has come to.
	Element int32 `json:"element,omitempty"`
	// Steps are those that have begun or were skipped, in order. The steps of a group come right after it.
	Steps []StepStatus `json:"steps,omitempty"`
	// Workflow holds the keys that set-workflow-state steps of this change set.
	Workflow map[string]apiextensionsv1.JSON `json:"workflow,omitempty"`
	// Leftover are the IDs of steps that were given up while their Job ran. The Jobs are to be removed after their end.
	Leftover []string `json:"leftover,omitempty"`
	// Variables are the outputs of steps by name, for the inputs of later ones.
	Variables map[string]apiextensionsv1.JSON `json:"variables,omitempty"`
}

// StepStatus is all that is known of one step.
type StepStatus struct {
	// Name of the step, unique in its change.
	Name string `json:"name"`
	Type string `json:"type"`
	// Group is the step-group that the step is in.
	Group string `json:"group,omitempty"`
	// Element is the index of the element of the list that gave the step.
	Element int32 `json:"element"`
	// ID is the hash of the step's identity. Things that the step makes are named after it.
	ID string `json:"id"`
	// JobNamespace is the namespace of the step's Job, if it is not the Component's.
	JobNamespace string `json:"jobNamespace,omitempty"`
	// Phase says how far the step has come; Reason and Message say why.
	Phase   StepPhase `json:"phase"`
	Reason  string    `json:"reason,omitempty"`
	Message string    `json:"message,omitempty"`
	// Failures counts the tries that failed in a row and may yet succeed.
	Failures int32 `json:"failures,omitempty"`
	// LastError is the error of the last failed try, while the step is retried.
	LastError string `json:"lastError,omitempty"`
	// FailingSince is when the step first failed with an error that is retried without a limit.
	FailingSince *metav1.Time `json:"failingSince,omitempty"`
	// Timed is set for a suspend step that has a duration.
	Timed bool `json:"timed,omitempty"`
	// StartedAt is when the step first ran. Its timeout counts from here.
	StartedAt *metav1.Time `json:"startedAt,omitempty"`
	// RetryAt is when a step that failed is tried again.
	RetryAt *metav1.Time `json:"retryAt,omitempty"`
	// FinishedAt is when the step came to a final phase.
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Returns is what later steps find in context.steps under the step's name.
	Returns map[string]apiextensionsv1.JSON `json:"returns,omitempty"`
	// Outputs are the names of the variables that the step set.
	Outputs []string `json:"outputs,omitempty"`
	// Notes are what the engine keeps of a step from try to try. They go when the step has finished.
	Notes map[string]string `json:"notes,omitempty"`
}

// Begin is the run of a change before its first step. It takes over the Jobs that last, the run before it, leaves behind. last may be nil.
func Begin(last *Run, changeID string, kind Kind, now metav1.Time) Run {
	begun := Run{ChangeID: changeID, Kind: kind, Phase: PhaseRunning, StartedAt: now}
	if last != nil {
		begun.Leftover = append(slices.Clone(last.Leftover), GivenUp(last.Steps)...)
	}
	return begun
}

// Finished tells whether the run came to its end, a good one or not.
func (r *Run) Finished() bool {
	return r.Phase == PhaseSucceeded || r.Phase == PhaseFailed || r.Phase == PhaseTerminated
}

// Dispatched tells whether the change's dispatch step has succeeded.
func (r *Run) Dispatched() bool {
	for i := range r.Steps {
		if r.Steps[i].Type == TypeDispatch {
			return r.Steps[i].Phase == StepSucceeded
		}
	}
	return false
}

// Finished tells whether the step came to its end, a good one or not.
func (s *StepStatus) Finished() bool {
	return s.Phase == StepSucceeded || s.Phase == StepFailed || s.Phase == StepSkipped
}

// JobID identifies the Job of a step: by the step's ID, or by NAMESPACE/ID in another namespace.
func (s *StepStatus) JobID() string { return path.Join(s.JobNamespace, s.ID) }

// GivenUp are the IDs of the steps among steps whose Job may still run though nobody waits for it any more.
func GivenUp(steps []StepStatus) []string {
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

// Step finds a step by name, or gives nil. The pointer holds until the next step begins.
func (r *Run) Step(name string) *StepStatus {
	for i := range r.Steps {
		if r.Steps[i].Name == name {
			return &r.Steps[i]
		}
	}
	return nil
}

// Copy shares no memory with r that a pass writes to.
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

// Redact rewrites every message, so that what must not be shown can be taken out of them.
func (r *Run) Redact(rewrite func(message string) string) {
	r.Message = rewrite(r.Message)
	for i := range r.Steps {
		r.Steps[i].Message = rewrite(r.Steps[i].Message)
		r.Steps[i].LastError = rewrite(r.Steps[i].LastError)
	}
}

// Over is state, which is context.workflow as earlier changes left it, with the keys that the run has set.
func (r *Run) Over(state map[string]any) map[string]any {
	merged := maps.Clone(state)
	if merged == nil {
		merged = map[string]any{}
	}
	for key, value := range r.Workflow {
		var decoded any
		_ = utiljson.Unmarshal(value.Raw, &decoded) // what is kept in a Run is always valid JSON
		merged[key] = decoded
	}
	return merged
}
