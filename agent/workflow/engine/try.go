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

// place is where in the list a step is.
type place struct {
	element int
	group   string
	// last is set for the last step of its element, which is done with when the step has finished.
	last bool
	// after are the steps that must not have failed; nil means all of the run.
	after []string
}

// outcome is what one try at a step has come to.
type outcome struct {
	Phase   workflow.StepPhase
	Reason  string
	Message string
	// UnderWay is set where the try has begun and will end later, as that of a Helm release: until then, those that failed before count.
	UnderWay bool
	// Recheck is when to try again though nothing happens, or 0.
	Recheck time.Duration
	// Returns and outputs are what is known for later steps.
	Returns map[string]json.RawMessage
	Outputs map[string]json.RawMessage
	// Terminate ends the whole run, though the step succeeded.
	Terminate bool
}

// passError ends the pass. It passes through a group, which is not to blame.
type passError struct{ err error }

func (e *passError) Error() string { return e.err.Error() }

func done(message string) outcome { return outcome{Phase: workflow.StepSucceeded, Message: message} }

// progressed is the outcome of an action of the caller.
func progressed(progress workflow.Progress) outcome {
	if progress.Done {
		return done(progress.Message)
	}
	return outcome{Phase: workflow.StepRunning, Reason: workflow.ReasonWait, Message: progress.Message, Recheck: progress.RecheckAfter}
}

func failed(reason, format string, args ...any) error {
	return &workflow.FailureError{Reason: reason, Err: fmt.Errorf(format, args...)}
}

// step gives a step its try. It tells whether the step has finished, in whatever way.
func (p *pass) step(ctx context.Context, at place, step Step) (bool, error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	status := p.record(at, step)
	if status.StartedAt == nil {
		if !p.isDue(status.RetryAt) {
			return false, nil
		}
		runs, err := p.condition(ctx, at, step)
		wrong, exceeded := (*workflow.FailureError)(nil), (*evaluate.LimitError)(nil)
		if err != nil && !errors.As(err, &wrong) && !errors.As(err, &exceeded) {
			err = &passError{fmt.Errorf("evaluating the if of step %s: %w", step.Name, err)} // the step is not to blame
		}
		if err != nil {
			return p.apply(ctx, at, step, outcome{}, err)
		}
		if !runs {
			return p.apply(ctx, at, step, outcome{Phase: workflow.StepSkipped, Reason: workflow.ReasonSkip}, nil)
		}
		status.StartedAt = &p.now
	}
	if status.StartedAt.After(p.now.Time) { // the clock was set back, which must not lengthen a timeout
		status.StartedAt = &p.now
	}
	timeout, _ := step.timeout() // checked when the element was evaluated
	left := status.StartedAt.Add(timeout).Sub(p.now.Time)
	if timeout > 0 && left <= 0 {
		p.abandon(step)
		return p.apply(ctx, at, step, outcome{}, failed(workflow.ReasonTimeout, "it did not finish within %s: %s", timeout, status.Message))
	}
	finished, err := p.due(ctx, at, step, status.RetryAt)
	if !finished && timeout > 0 {
		p.again(left)
	}
	return finished, err
}

// due tries a step, unless it failed a short while ago.
func (p *pass) due(ctx context.Context, at place, step Step, retryAt *metav1.Time) (bool, error) {
	if !p.isDue(retryAt) {
		return false, nil
	}
	result, err := p.try(ctx, at, &step)
	return p.apply(ctx, at, step, result, err)
}

// isDue tells whether a step may be tried again. One that is to wait for longer than any wait was written down before the clock was set
// back.
func (p *pass) isDue(retryAt *metav1.Time) bool {
	if retryAt == nil {
		return true
	}
	left := retryAt.Sub(p.now.Time)
	if left <= 0 || left > maxDelay {
		return true
	}
	p.again(left)
	return false
}

// record finds the status of a step, or begins one.
func (p *pass) record(at place, step Step) *workflow.StepStatus {
	if status := p.run.Step(step.Name); status != nil {
		return status
	}
	status := workflow.StepStatus{
		Name: step.Name, Type: step.Type, Group: at.group, Element: int32(at.element), Phase: workflow.StepPending,
		ID: p.identity(step.Name).Hash(),
	}
	p.run.Steps = append(p.run.Steps, status)
	return &p.run.Steps[len(p.run.Steps)-1]
}

func (p *pass) identity(step string) workflow.Identity {
	return workflow.Identity{Component: p.change.Component, ChangeID: p.change.ID, Step: step, Attempt: p.run.Attempt}
}

// try runs a step once.
func (p *pass) try(ctx context.Context, at place, step *Step) (outcome, error) {
	if err := p.fillInputs(ctx, step); err != nil {
		return outcome{}, err
	}
	if step.Type != workflow.TypeSetWorkflowState {
		for _, key := range sortedKeys(step.Missing) {
			return outcome{}, failed(workflow.ReasonInput, "properties.%s is not known: %s", key, step.Missing[key])
		}
	}
	if run := builtinOf(step.Type); run != nil {
		result, err := run(ctx, p, at, *step)
		known, missing := pickOutputs(step.Outputs, result.Returns)
		if result.Outputs = known; err == nil && result.Phase == workflow.StepSucceeded {
			err = missing
		}
		return result, err
	}
	return p.custom(ctx, *step)
}

// apply takes the outcome of a try into the run.
func (p *pass) apply(ctx context.Context, at place, step Step, result outcome, err error) (bool, error) {
	if err != nil && ctx.Err() != nil {
		return false, ctx.Err() // the step is not to blame
	}
	if ofPass := (*passError)(nil); errors.As(err, &ofPass) {
		return false, ofPass.err
	}
	if err == nil && result.Phase == workflow.StepSucceeded {
		err = p.keep(step, result)
	}
	status := p.run.Step(step.Name)
	if err != nil {
		known := result
		result = p.failure(step, status, err)
		result.Returns, result.Outputs = known.Returns, known.Outputs
	} else {
		status.RetryAt = nil
		if !result.UnderWay {
			status.Failures, status.LastError, status.FailingSince = 0, "", nil
		}
		if status.LastError != "" {
			result.Message += "; the last try failed: " + status.LastError
		}
	}
	status.Phase, status.Reason, status.Message = result.Phase, result.Reason, bounded(result.Message)
	p.again(result.Recheck)
	p.keepKnown(step, result)
	if !status.Finished() && p.onceSaved != nil { // its next try makes something else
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
	if at.last {
		p.run.Element = int32(at.element) + 1
	}
	if result.Terminate {
		p.end(workflow.PhaseTerminated, fmt.Sprintf("Step %s ended the workflow: %s", step.Name, result.Message))
	}
	if result.Phase == workflow.StepSkipped {
		return true, nil
	}
	return true, p.save(ctx, step)
}

// failure tells what trying again may mend from what it does not.
func (p *pass) failure(step Step, status *workflow.StepStatus, err error) outcome {
	if permanent := (*workflow.FailureError)(nil); errors.As(err, &permanent) {
		reason := permanent.Reason
		if reason == "" {
			reason = workflow.ReasonAction
		}
		return outcome{Phase: workflow.StepFailed, Reason: reason, Message: err.Error()}
	}
	if retry := (*workflow.RetryError)(nil); errors.As(err, &retry) {
		status.RetryAt, status.LastError = nil, bounded(err.Error())
		if status.FailingSince == nil || status.FailingSince.After(p.now.Time) { // the clock may have been set back
			status.FailingSince = &p.now
		}
		return outcome{Phase: workflow.StepRunning, Reason: workflow.ReasonExecute, Message: err.Error(), Recheck: retry.After}
	}
	status.Failures++
	limit := retriesOf(step)
	if limit == unlimited && status.StartedAt == nil { // it is its if that takes too much, which no wait for the cluster mends
		limit = defaultRetries
	}
	if limit >= 0 && status.Failures > limit {
		return outcome{Phase: workflow.StepFailed, Reason: workflow.ReasonFailedAfterRetries,
			Message: fmt.Sprintf("it failed %d times in a row, the last time with: %v", status.Failures, err)}
	}
	wait := retryDelay(status.Failures)
	next := p.now
	next.Time = next.Add(wait)
	status.RetryAt, status.LastError = &next, bounded(err.Error())
	return outcome{Phase: workflow.StepRunning, Reason: workflow.ReasonExecute, Message: err.Error(), Recheck: wait}
}

// save stores the run in the middle of a pass, after a step that acts where only its identity would find it again.
func (p *pass) save(ctx context.Context, step Step) error {
	if p.change.Save != nil && (builtinOf(step.Type) == nil || step.Type == workflow.TypeRunJob) {
		p.conclude()
		if err := p.change.Save(ctx, p.run.Copy()); err != nil {
			return fmt.Errorf("storing how step %s has ended: %w", step.Name, err)
		}
	}
	if p.onceSaved != nil {
		p.onceSaved()
		p.onceSaved = nil
	}
	return nil
}

// condition decides whether a step runs. It is asked once, when the step's turn has come.
func (p *pass) condition(ctx context.Context, at place, step Step) (bool, error) {
	for _, name := range step.DependsOn {
		needed := p.run.Step(name)
		if needed == nil || !needed.Finished() {
			return false, failed(workflow.ReasonInput, "it depends on step %q, which is not an earlier step", name)
		}
	}
	switch step.If {
	case "":
		return p.unhindered(at, step), nil
	case "always":
		return true, nil
	}
	scope, err := p.conditionScope(ctx, step)
	if err != nil {
		return false, err
	}
	holds, err := p.engine.options.Evaluator.Condition(ctx, p.change.Component.UID, step.If, scope)
	if wrong := (*cue.Error)(nil); errors.As(err, &wrong) {
		// Taking it for false would let the workflow succeed without the step.
		return false, failed(workflow.ReasonRendering, "its if cannot be evaluated: %w", err)
	}
	return holds, err
}

// unhindered is the condition of a step that has none: nothing before it failed, and all that it names has succeeded.
func (p *pass) unhindered(at place, step Step) bool {
	for _, name := range step.DependsOn {
		if p.run.Step(name).Phase != workflow.StepSucceeded {
			return false
		}
	}
	if at.after != nil {
		for _, name := range at.after {
			if before := p.run.Step(name); before != nil && before.Phase == workflow.StepFailed {
				return false
			}
		}
		return true
	}
	return p.firstFailure() == nil
}
