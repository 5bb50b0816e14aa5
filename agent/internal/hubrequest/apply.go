package hubrequest

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Effect is what a request does to a Component.
type Effect struct {
	// Status has the request recorded, and the run that follows from it.
	Status corev1alpha1.ComponentStatus
	// Restarts is set if steps run again, and RetriesJobs if failed Jobs do.
	Restarts, RetriesJobs bool
}

// IsDue reports whether a Component must apply a request now.
func IsDue(component *corev1alpha1.Component, request corev1alpha1.ObservedRequest, now time.Time) bool {
	return now.Unix() < request.Expires && !hasApplied(component, request) && Matches(component, request)
}

func hasApplied(component *corev1alpha1.Component, request corev1alpha1.ObservedRequest) bool {
	return component.Status.HubRequest != nil && component.Status.HubRequest.ID == request.ID
}

// Apply returns the effect of a request. The error says why the action does not apply. After a lost status, the caller must also decide
// the lifecycle change.
func Apply(component *corev1alpha1.Component, request corev1alpha1.ObservedRequest, now time.Time) (Effect, error) {
	run, err := nextRun(component, request, metav1.NewTime(now))
	if err != nil {
		return Effect{}, err
	}
	repeats := request.Action == corev1alpha1.ActionRetry || request.Action == corev1alpha1.ActionRestart
	effect := Effect{
		Status:   Recorded(component, *component.Status.DeepCopy(), request, now),
		Restarts: repeats && run != nil, RetriesJobs: repeats && request.Step == "" && !isDeleting(component),
	}
	if run != nil {
		encoded, err := json.Marshal(run)
		if err != nil {
			return Effect{}, fmt.Errorf("encoding the workflow: %w", err)
		}
		effect.Status.WorkflowRun = &runtime.RawExtension{Raw: encoded}
	}
	if effect.Restarts && !isDeleting(component) {
		effect.Status.Lifecycle.Completed, effect.Status.Lifecycle.Generation = false, component.Generation
	}
	return effect, nil
}

// nextRun returns the run after the request, or nil if it is unchanged.
func nextRun(component *corev1alpha1.Component, request corev1alpha1.ObservedRequest, now metav1.Time) (*workflow.Run, error) {
	reason, run, requested := Reason(component), currentRun(component, component.Status), request.Action
	switch {
	case reason == condition.ReasonDeletionBlocked:
		if requested != corev1alpha1.ActionTerminate {
			return nil, errors.New("its signature is not accepted, so the delete workflow can only be terminated")
		}
		if run == nil {
			started := workflow.Begin(storedRun(component.Status), "", workflow.Delete, now)
			run = &started
		}
	case !isDeleting(component) && meta.IsStatusConditionFalse(component.Status.Conditions, condition.Verified):
		return nil, errors.New("the agent does not accept the Component: " + meta.FindStatusCondition(component.Status.Conditions, condition.Verified).Message)
	case reason == condition.ReasonStatusLost:
		if requested != corev1alpha1.ActionSkip && requested != corev1alpha1.ActionRestart || request.Step != "" {
			return nil, errors.New("its status was lost: use skip, or restart without a step")
		}
		return nil, nil
	case requested == corev1alpha1.ActionSkip:
		return nil, fmt.Errorf("only a workflow with reason %s can be skipped", condition.ReasonStatusLost)
	case requested == corev1alpha1.ActionRetry:
		return retryRun(component, run, request.State != "")
	case run == nil:
		return nil, errors.New("no workflow has started")
	case request.OnlyWaiting && reason == "":
		return nil, fmt.Errorf("the workflow does not wait for an action: to %s it anyway, name the cluster", action.Word(requested))
	case reason == condition.ReasonConfirmationRequired && requested != corev1alpha1.ActionResume && requested != corev1alpha1.ActionTerminate:
		return nil, errors.New("the delete workflow waits for confirmation: use resume or terminate")
	}
	verb := action.Word(requested)
	if request.Step != "" {
		verb += ":" + request.Step
	}
	next, err := workflow.Act(*run, verb+"/", now)
	return &next, err
}

func retryRun(component *corev1alpha1.Component, run *workflow.Run, isSigned bool) (*workflow.Run, error) {
	switch reason := Reason(component); {
	case reason == condition.ReasonWorkflowFailed || reason == condition.ReasonWorkflowTerminated:
		next, err := workflow.Retry(*run)
		return &next, err
	case reason == condition.ReasonJobFailed && run != nil && len(component.Status.HelmReleases) > 0:
		// Only Helm creates the Jobs of a release.
		next, err := workflow.RestartAt(*run, func(step workflow.StepStatus) bool { return step.Type == "helm-install" || step.Type == "helm-upgrade" })
		return &next, err
	case reason == condition.ReasonJobFailed:
		return nil, nil
	case reason != "":
		return nil, fmt.Errorf("nothing has failed, but the workflow waits with reason %s", reason)
	case run != nil && !run.Finished():
		return skipBackoff(*run, isSigned)
	}
	return nil, errors.New("no workflow or Job has failed")
}

// skipBackoff starts the next attempt of a step that the agent retries automatically. A running attempt is never
// interrupted: the request then only reports its result. The same holds for a signed request whose step has recovered
// meanwhile, which the state does not show.
func skipBackoff(run workflow.Run, isSigned bool) (*workflow.Run, error) {
	isFailing := func(step workflow.StepStatus) bool { return !step.Finished() && step.LastError != "" }
	i := slices.IndexFunc(run.Steps, isFailing)
	switch {
	case i < 0 && !isSigned:
		return nil, errors.New("the workflow is running, and no step has failed")
	case i < 0 || run.Steps[i].Reason != workflow.ReasonExecute || run.Steps[i].Group != "":
		return nil, nil
	}
	next, err := workflow.RestartAt(run, isFailing)
	return &next, err
}

// Recorded returns status with the request marked as applied. It clears the previous health, so that it is not mistaken
// for the result.
func Recorded(component *corev1alpha1.Component, status corev1alpha1.ComponentStatus, request corev1alpha1.ObservedRequest, now time.Time) corev1alpha1.ComponentStatus {
	status.HubRequest = &corev1alpha1.AppliedRequest{ID: request.ID, Action: request.Action, User: request.User}
	status.AwaitedActions, status.Health, status.IsHealthy, status.Exports = nil, nil, nil, nil
	set := func(typ string, value metav1.ConditionStatus, reason string) {
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: typ, Status: value, Reason: reason, Message: Describe(request),
			ObservedGeneration: status.ObservedGeneration, LastTransitionTime: metav1.NewTime(now.Truncate(time.Second)),
		})
	}
	reason := condition.ReasonDeleting
	if !isDeleting(component) {
		reason = condition.ReasonWaiting
		set(condition.Healthy, metav1.ConditionUnknown, reason)
	}
	set(condition.Ready, metav1.ConditionFalse, reason)
	set(condition.Progressing, metav1.ConditionTrue, reason)
	set(condition.Stalled, metav1.ConditionFalse, reason)
	if meta.FindStatusCondition(status.Conditions, condition.Workflow) != nil {
		set(condition.Workflow, metav1.ConditionUnknown, condition.ReasonWorkflowRunning)
	}
	return status
}

// Describe returns the message for an applied request.
func Describe(request corev1alpha1.ObservedRequest) string {
	return fmt.Sprintf("Applied the request of %s on the hub to %s the workflow.", request.User, action.Word(request.Action))
}
