package workflow

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// User operations on a run. Each function returns the run to store, and the next pass acts on it. Replace the stored
// run as a whole, because a merge patch would keep removed steps.

// Suspend pauses a run. Work in progress on the cluster continues, but no step is attempted. It fails if the run has
// finished.
func Suspend(run Run) (Run, error) {
	if run.Finished() {
		return run, fmt.Errorf("the workflow has %s: there is nothing to suspend", run.Phase)
	}
	next := run.Copy()
	next.Suspended, next.Phase, next.Message = true, PhaseSuspended, "Suspended by a user."
	next.AwaitsConfirmation = false
	return next, nil
}

// Resume continues a run that a user or a step has suspended. It fails if nothing is suspended.
func Resume(run Run, now metav1.Time) (Run, error) {
	next := run.Copy()
	resumed := next.Suspended
	for i := range next.Steps {
		if step := &next.Steps[i]; step.Phase == StepSuspending && step.Type != TypeStepGroup {
			resumed = true
			step.resume(now)
		}
	}
	if run.Finished() || !resumed {
		return run, fmt.Errorf("the workflow is %s: there is nothing to resume", run.Phase)
	}
	next.Suspended, next.Phase, next.Message = false, PhaseRunning, ""
	next.AwaitsConfirmation = false
	return next, nil
}

// AwaitsResume reports whether a step is suspended without a time at which it continues by itself.
func AwaitsResume(step StepStatus) bool {
	return step.Phase == StepSuspending && step.Type != TypeStepGroup && !step.Timed && step.Notes[step.ID+".resumeTimeStamp"] == ""
}

// resume completes a suspend step, or continues a step that its template suspended.
func (s *StepStatus) resume(now metav1.Time) {
	s.Reason, s.Message = "", ""
	if s.Type == TypeSuspend {
		s.Phase, s.FinishedAt = StepSucceeded, &now
		return
	}
	s.Phase = StepRunning
	for key := range s.Notes {
		if key == s.ID+".resumeTimeStamp" { // otherwise the engine would still wait until then
			s.Notes[key] = now.UTC().Format("2006-01-02T15:04:05Z07:00")
		}
	}
}

// Restart starts a run again from its first step. Steps get new identities, so they do not reuse objects of the earlier
// attempt. The definition may have changed.
func Restart(run Run, now metav1.Time) Run {
	next := Begin(&run, run.ChangeID, run.Kind, now)
	next.Attempt = run.Attempt + 1
	return next
}

// RestartFrom restarts a run at the named step. Earlier steps keep their results. It fails if the step has not started
// or is in a group, which can only be restarted as a whole.
func RestartFrom(run Run, name string) (Run, error) {
	next := run.Copy()
	index := slices.IndexFunc(next.Steps, func(step StepStatus) bool { return step.Name == name })
	if index < 0 {
		return run, fmt.Errorf("step %q has not started: the workflow cannot be restarted from it", name)
	}
	if group := next.Steps[index].Group; group != "" {
		return run, fmt.Errorf("step %q is in group %q: restart from the group", name, group)
	}
	return restartedAt(next, index), nil
}

// Retry continues a failed or terminated run at its first failed step. It returns an error for any other run.
func Retry(run Run) (Run, error) {
	if run.Phase != PhaseFailed && run.Phase != PhaseTerminated {
		return run, fmt.Errorf("the workflow is %s: there is nothing to retry", run.Phase)
	}
	failed := func(step StepStatus) bool { return step.Phase == StepFailed || !step.Finished() }
	if !slices.ContainsFunc(run.Steps, failed) { // it ended between two steps
		return restartedAt(run.Copy(), len(run.Steps)), nil
	}
	return RestartAt(run, failed)
}

// RestartAt is RestartFrom for the first step that matches, or its group. If none matches, all steps run again.
func RestartAt(run Run, matches func(StepStatus) bool) (Run, error) {
	if len(run.Steps) == 0 {
		return restartedAt(run.Copy(), 0), nil
	}
	step := run.Steps[max(slices.IndexFunc(run.Steps, matches), 0)]
	return RestartFrom(run, cmp.Or(step.Group, step.Name))
}

// restartedAt drops the steps from index on. next must be a copy.
func restartedAt(next Run, index int) Run {
	for _, step := range next.Steps[index:] {
		for _, variable := range step.Outputs {
			delete(next.Variables, variable)
		}
	}
	next.Leftover = append(next.Leftover, AbandonedJobs(next.Steps[index:])...)
	if index < len(next.Steps) {
		next.Element = next.Steps[index].Element
	}
	next.Steps = next.Steps[:index]
	next.Attempt++
	next.Phase, next.Message, next.FinishedAt, next.Suspended = PhaseRunning, "", nil, false
	next.AwaitsConfirmation = false
	return next
}

// Terminate stops a run permanently, and leaves work in progress on the cluster untouched. It fails if the run has
// finished.
func Terminate(run Run, now metav1.Time) (Run, error) {
	if run.Finished() {
		return run, fmt.Errorf("the workflow has %s already", run.Phase)
	}
	next := run.Copy()
	for i := range next.Steps {
		if step := &next.Steps[i]; !step.Finished() {
			step.Phase, step.Reason, step.Message = StepFailed, ReasonTerminate, "terminated with the workflow"
			step.FinishedAt, step.RetryAt, step.Notes = &now, nil, nil
		}
	}
	next.Leftover = append(next.Leftover, AbandonedJobs(next.Steps)...)
	next.Suspended, next.Phase, next.Message, next.FinishedAt = false, PhaseTerminated, "Terminated by a user.", &now
	next.AwaitsConfirmation = false
	return next, nil
}
