package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// position locates a step in the list.
type position struct {
	element int
	group   string
	// last is set for the final step of its element.
	last bool
	// after lists the steps that must not have failed. Nil means all steps of the run.
	after []string
}

// stepResult is the result of one attempt of a step.
type stepResult struct {
	Phase   workflow.StepPhase
	Reason  string
	Message string
	// UnderWay is set while an asynchronous attempt, such as a Helm install, is in progress. The failure count is kept
	// until it ends.
	UnderWay bool
	// Recheck is the requeue delay, or 0.
	Recheck time.Duration
	// Returns and Outputs are exposed to later steps.
	Returns map[string]json.RawMessage
	Outputs map[string]json.RawMessage
	// Terminate ends the whole run, though the step succeeded.
	Terminate bool
}

// passError aborts the pass without failing the step or its group.
type passError struct{ err error }

func (e *passError) Error() string { return e.err.Error() }

func done(message string) stepResult {
	return stepResult{Phase: workflow.StepSucceeded, Message: message}
}

// fromProgress converts the result of a method of Actions.
func fromProgress(progress workflow.Progress) stepResult {
	if progress.Done {
		return done(progress.Message)
	}
	return stepResult{Phase: workflow.StepRunning, Reason: workflow.ReasonWait, Message: progress.Message, Recheck: progress.RecheckAfter}
}

func failed(reason, format string, args ...any) error {
	return &workflow.FailureError{Reason: reason, Err: fmt.Errorf(format, args...)}
}

// step attempts a step, and reports whether it has reached a final phase.
func (p *pass) step(ctx context.Context, pos position, step Step) (bool, error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	status := p.ensureStatus(pos, step)
	if status.StartedAt == nil {
		if !p.isDue(status.RetryAt) {
			return false, nil
		}
		runs, err := p.condition(ctx, pos, step)
		permanent, exceeded := (*workflow.FailureError)(nil), (*evaluate.LimitError)(nil)
		if err != nil && !errors.As(err, &permanent) && !errors.As(err, &exceeded) {
			err = &passError{fmt.Errorf("evaluating the if of step %s: %w", step.Name, err)} // not a step failure
		}
		if err != nil {
			return p.recordResult(ctx, pos, step, stepResult{}, err)
		}
		if !runs {
			return p.recordResult(ctx, pos, step, stepResult{Phase: workflow.StepSkipped, Reason: workflow.ReasonSkip}, nil)
		}
		status.StartedAt = &p.now
	}
	if status.StartedAt.After(p.now.Time) { // the clock was set back, which must not lengthen a timeout
		status.StartedAt = &p.now
	}
	timeout, _ := step.timeout() // checked when the element was evaluated
	remaining := status.StartedAt.Add(timeout).Sub(p.now.Time)
	if timeout > 0 && remaining <= 0 {
		p.abandon(step)
		return p.recordResult(ctx, pos, step, stepResult{}, failed(workflow.ReasonTimeout, "it did not finish within %s: %s", timeout, status.Message))
	}
	finished, err := p.executeIfDue(ctx, pos, step, status.RetryAt)
	if !finished && timeout > 0 {
		p.requeueAfter(remaining)
	}
	return finished, err
}

// executeIfDue attempts a step unless it is in backoff.
func (p *pass) executeIfDue(ctx context.Context, pos position, step Step, retryAt *metav1.Time) (bool, error) {
	if !p.isDue(retryAt) {
		return false, nil
	}
	result, err := p.execute(ctx, pos, &step)
	return p.recordResult(ctx, pos, step, result, err)
}

// isDue reports whether the backoff has elapsed, and requeues if not. A wait longer than maxDelay means that the clock
// was set back.
func (p *pass) isDue(retryAt *metav1.Time) bool {
	if retryAt == nil {
		return true
	}
	remaining := retryAt.Sub(p.now.Time)
	if remaining <= 0 || remaining > maxDelay {
		return true
	}
	p.requeueAfter(remaining)
	return false
}

// ensureStatus returns the status of a step, and adds it if needed.
func (p *pass) ensureStatus(pos position, step Step) *workflow.StepStatus {
	if status := p.run.Step(step.Name); status != nil {
		return status
	}
	status := workflow.StepStatus{
		Name: step.Name, Type: step.Type, Group: pos.group, Element: int32(pos.element), Phase: workflow.StepPending,
		ID: p.identity(step.Name).Hash(),
	}
	p.run.Steps = append(p.run.Steps, status)
	return &p.run.Steps[len(p.run.Steps)-1]
}

func (p *pass) identity(step string) workflow.Identity {
	return workflow.Identity{Component: p.change.Component, ChangeID: p.change.ID, Step: step, Attempt: p.run.Attempt}
}

// execute runs a step once.
func (p *pass) execute(ctx context.Context, pos position, step *Step) (stepResult, error) {
	if err := p.fillInputs(ctx, step); err != nil {
		return stepResult{}, err
	}
	if step.Type != workflow.TypeSetWorkflowState {
		for _, key := range sortedKeys(step.Missing) {
			return stepResult{}, failed(workflow.ReasonInput, "properties.%s is not known: %s", key, step.Missing[key])
		}
	}
	if run := builtinOf(step.Type); run != nil {
		result, err := run(ctx, p, pos, *step)
		outputs, missing := pickOutputs(step.Outputs, result.Returns)
		if result.Outputs = outputs; err == nil && result.Phase == workflow.StepSucceeded {
			err = missing
		}
		return result, err
	}
	return p.runCustom(ctx, *step)
}

// recordResult stores the result of an attempt in the run.
func (p *pass) recordResult(ctx context.Context, pos position, step Step, result stepResult, err error) (bool, error) {
	if err != nil && ctx.Err() != nil {
		return false, ctx.Err() // not a step failure
	}
	if passErr := (*passError)(nil); errors.As(err, &passErr) {
		return false, passErr.err
	}
	if err == nil && result.Phase == workflow.StepSucceeded {
		err = p.storeOutputs(step, result)
	}
	status := p.run.Step(step.Name)
	if err != nil {
		partial := result
		result = p.failureResult(step, status, err)
		result.Returns, result.Outputs = partial.Returns, partial.Outputs
	} else {
		status.RetryAt = nil
		if !result.UnderWay {
			status.Failures, status.LastError, status.FailingSince = 0, "", nil
		}
		if status.LastError != "" {
			result.Message += "; the last attempt failed: " + status.LastError
		}
	}
	status.Phase, status.Reason, status.Message = result.Phase, result.Reason, truncate(result.Message)
	p.requeueAfter(result.Recheck)
	p.storePartialOutputs(step, result)
	if !status.Finished() && p.onceSaved != nil { // the retry creates a new Job
		return false, p.save(ctx, step)
	}
	if !status.Finished() {
		return false, nil
	}
	status.FinishedAt, status.Notes, status.LastError, status.FailingSince = &p.now, nil, "", nil
	if status.StartedAt != nil {
		metrics.StepDuration.Observe(p.now.Sub(status.StartedAt.Time).Seconds())
	}
	if status.Phase == workflow.StepFailed {
		metrics.StepFailures.Inc()
	}
	if pos.last {
		p.run.Element = int32(pos.element) + 1
	}
	if result.Terminate {
		p.finish(workflow.PhaseTerminated, fmt.Sprintf("Step %s ended the workflow: %s", step.Name, result.Message))
	}
	if result.Phase == workflow.StepSkipped {
		return true, nil
	}
	return true, p.save(ctx, step)
}

// failureResult fails the step or schedules a retry, depending on err and the retry limit.
func (p *pass) failureResult(step Step, status *workflow.StepStatus, err error) stepResult {
	if permanent := (*workflow.FailureError)(nil); errors.As(err, &permanent) {
		reason := permanent.Reason
		if reason == "" {
			reason = workflow.ReasonAction
		}
		return stepResult{Phase: workflow.StepFailed, Reason: reason, Message: err.Error()}
	}
	if retry := (*workflow.RetryError)(nil); errors.As(err, &retry) {
		status.RetryAt, status.LastError = nil, truncate(err.Error())
		if status.FailingSince == nil || status.FailingSince.After(p.now.Time) { // the clock may have been set back
			status.FailingSince = &p.now
		}
		return stepResult{Phase: workflow.StepRunning, Reason: workflow.ReasonExecute, Message: err.Error(), Recheck: retry.After}
	}
	status.Failures++
	limit := retriesOf(step)
	if limit == unlimited && status.StartedAt == nil { // the `if` exceeded the worker's limits, which waiting does not fix
		limit = defaultRetries
	}
	if limit >= 0 && status.Failures > limit {
		return stepResult{Phase: workflow.StepFailed, Reason: workflow.ReasonFailedAfterRetries,
			Message: fmt.Sprintf("it failed %d times in a row, the last time with: %v", status.Failures, err)}
	}
	wait := retryDelay(status.Failures)
	next := p.now
	next.Time = next.Add(wait)
	status.RetryAt, status.LastError = &next, truncate(err.Error())
	return stepResult{Phase: workflow.StepRunning, Reason: workflow.ReasonExecute, Message: err.Error(), Recheck: wait}
}

// save persists the run mid-pass, after a step with external effects.
func (p *pass) save(ctx context.Context, step Step) error {
	if p.change.Save != nil && (builtinOf(step.Type) == nil || step.Type == workflow.TypeRunJob) {
		p.summarize()
		if err := p.change.Save(ctx, p.run.Copy()); err != nil {
			return fmt.Errorf("storing the result of step %s: %w", step.Name, err)
		}
	}
	if p.onceSaved != nil {
		p.onceSaved()
		p.onceSaved = nil
	}
	return nil
}

// condition decides whether a step runs. It is evaluated once, before the step starts.
func (p *pass) condition(ctx context.Context, pos position, step Step) (bool, error) {
	for _, name := range step.DependsOn {
		needed := p.run.Step(name)
		if needed == nil || !needed.Finished() {
			return false, failed(workflow.ReasonInput, "it depends on step %q, which is not an earlier step", name)
		}
	}
	switch step.If {
	case "":
		return p.defaultCondition(pos, step), nil
	case "always":
		return true, nil
	}
	scope, err := p.conditionScope(ctx, step)
	if err != nil {
		return false, err
	}
	holds, err := p.engine.options.Evaluator.Condition(ctx, p.change.Component.UID, step.If, scope)
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		// Treating it as false would let the workflow succeed without the step.
		return false, failed(workflow.ReasonRendering, "its if cannot be evaluated: %w", err)
	}
	return holds, err
}

// defaultCondition applies to a step without `if`: no earlier step failed, and all dependencies succeeded.
func (p *pass) defaultCondition(pos position, step Step) bool {
	for _, name := range step.DependsOn {
		if p.run.Step(name).Phase != workflow.StepSucceeded {
			return false
		}
	}
	if pos.after != nil {
		for _, name := range pos.after {
			if before := p.run.Step(name); before != nil && before.Phase == workflow.StepFailed {
				return false
			}
		}
		return true
	}
	return p.firstFailure() == nil
}
