package engine

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
)

// pass holds the state of one call of Engine.Run.
type pass struct {
	engine *Engine
	change Change
	run    *workflow.Run
	// now is the time of the pass, truncated to the precision of the status.
	now metav1.Time
	// recheck is the requeue delay, or 0.
	recheck time.Duration
	// outputs caches context.outputs.
	outputs map[string]any
	// onceSaved, if set, releases the current step's Job. Doing so before the result is saved could run the Job twice.
	onceSaved func()
}

// runElements runs the list from the current element until a step has to wait.
func (p *pass) runElements(ctx context.Context) error {
	for {
		index := p.run.Element
		finished, more, err := p.runElement(ctx, int(index))
		if failure := (*workflow.FailureError)(nil); errors.As(err, &failure) {
			p.finish(workflow.PhaseFailed, failure.Error())
			return nil
		}
		if err != nil || !finished {
			return err
		}
		if !more && !p.hasBoundary(anyElement) {
			p.resetRun()
			continue
		}
		if !more {
			p.complete()
			return nil
		}
		if index == p.run.Element { // the element had no steps
			p.run.Element++
		}
	}
}

// runElement runs the steps of one element. finished is set once all of them are, and more is false past the last
// element. An element is revisited only while it has unfinished steps.
func (p *pass) runElement(ctx context.Context, index int) (finished, more bool, err error) {
	steps, more, err := p.evaluate(ctx, index)
	for i := 0; ; i++ {
		if err != nil || i >= len(steps) {
			return err == nil, more, err
		}
		if status := p.run.Step(steps[i].Name); status != nil && status.Finished() {
			continue
		}
		last := i == len(steps)-1
		finished, err = p.step(ctx, position{element: index, last: last}, steps[i])
		if err != nil || !finished || p.run.Finished() {
			return false, true, err
		}
		if last {
			return true, true, nil
		}
		steps, more, err = p.evaluate(ctx, index) // the next step may read this one's output
	}
}

// evaluate returns the named and validated steps of an element. If the list has no boundary step, one is appended.
func (p *pass) evaluate(ctx context.Context, index int) ([]Step, bool, error) {
	if p.change.Kind == workflow.Standalone {
		return p.standaloneSteps(index)
	}
	scope, err := p.scope(ctx)
	if err != nil {
		return nil, false, err
	}
	element, err := p.engine.options.Evaluator.Element(ctx, Query{
		Component: p.change.Component.UID, Definition: p.change.Definition, Block: blockOf(p.change.Kind), Index: index, Scope: scope,
	})
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		if p.firstFailure() != nil && element.Elements > 0 {
			return nil, index < element.Elements, nil // it reads an output of the failed step
		}
		return nil, false, &workflow.FailureError{Reason: workflow.ReasonRendering, Err: fmt.Errorf("workflow.%s: %w", blockOf(p.change.Kind), err)}
	}
	if err != nil {
		return nil, false, fmt.Errorf("evaluating workflow.%s of definition %s: %w", blockOf(p.change.Kind), p.change.Definition.Name, err)
	}
	steps, more := element.Steps, index < element.Elements
	if index == element.Elements && !p.hasBoundary(index) {
		steps = []Step{{Type: boundaryOf(p.change.Kind)}}
	}
	if err := p.verify(index, steps); err != nil {
		path := fmt.Sprintf("workflow.%s[%d]", blockOf(p.change.Kind), index)
		return nil, false, &workflow.FailureError{Reason: workflow.ReasonRendering, Err: fmt.Errorf("%s: %w", path, err)}
	}
	return steps, more, nil
}

// requeueAfter requests another pass. The shortest delay wins.
func (p *pass) requeueAfter(after time.Duration) {
	if after > 0 && (p.recheck == 0 || after < p.recheck) {
		p.recheck = after
	}
}

// complete finishes the run after the last element.
func (p *pass) complete() {
	if failed := p.firstFailure(); failed != nil {
		p.finish(workflow.PhaseFailed, fmt.Sprintf("Step %s failed: %s", failed.Name, failed.Message))
		return
	}
	p.finish(workflow.PhaseSucceeded, "")
}

// firstFailure returns the first failed step, or nil.
func (p *pass) firstFailure() *workflow.StepStatus {
	for i := range p.run.Steps {
		if p.run.Steps[i].Phase == workflow.StepFailed {
			return &p.run.Steps[i]
		}
	}
	return nil
}

// finish moves the run to a final phase. Sub-steps may still be running.
func (p *pass) finish(phase workflow.Phase, message string) {
	p.run.Phase, p.run.Message, p.run.FinishedAt = phase, truncate(message), &p.now
	p.run.Leftover = append(p.run.Leftover, workflow.AbandonedJobs(p.run.Steps)...)
	p.recheck = 0
}

// summarize derives the phase and message of an unfinished run from its steps.
func (p *pass) summarize() {
	if p.run.Finished() {
		return
	}
	p.run.Phase, p.run.Message = workflow.PhaseRunning, ""
	for i := range p.run.Steps {
		step := &p.run.Steps[i]
		switch step.Phase {
		case workflow.StepSuspending:
			p.run.Phase = workflow.PhaseSuspended
		case workflow.StepRunning, workflow.StepPending:
		default:
			continue
		}
		if step.Type != workflow.TypeStepGroup {
			p.run.Message = truncate(fmt.Sprintf("Step %s: %s", step.Name, step.Message))
		}
	}
}

// anyElement is an index past the end of every list.
const anyElement = math.MaxInt

// hasBoundary reports whether an element before index had the dispatch or dispatch-delete step. A WorkflowRun needs
// none.
func (p *pass) hasBoundary(index int) bool {
	return p.change.Kind == workflow.Standalone || slices.ContainsFunc(p.run.Steps, func(step workflow.StepStatus) bool {
		return step.Type == boundaryOf(p.change.Kind) && int(step.Element) < index
	})
}

// verify names the steps of an element, and validates them against each other and the run.
func (p *pass) verify(index int, steps []Step) error {
	taken := map[string]bool{}
	boundaries := 0
	for i := range p.run.Steps {
		if int(p.run.Steps[i].Element) < index {
			taken[p.run.Steps[i].Name] = true
		}
	}
	if p.hasBoundary(index) {
		boundaries++
	}
	if count := len(taken) + countSteps(steps); count > maxSteps {
		return fmt.Errorf("the workflow has %d steps up to here, with those in groups; at most %d are allowed", count, maxSteps)
	}
	if err := assignNames(steps, taken); err != nil {
		return err
	}
	names := make([]string, len(steps))
	for i, step := range steps {
		names[i] = step.Name
		if step.Type == boundaryOf(p.change.Kind) {
			boundaries++
		}
		if err := p.checkStep(step); err != nil {
			return err
		}
	}
	if boundaries > 1 {
		return fmt.Errorf("a workflow can have one step of type %s", boundaryOf(p.change.Kind))
	}
	started := p.started(index)
	if len(names) < len(started) || !slices.Equal(names[:len(started)], started) {
		return fmt.Errorf("it had the steps %q when it started, and has %q now: "+
			"the steps of an element must not depend on what these steps change", started, names)
	}
	return nil
}

// started returns the names of an element's started steps, excluding sub-steps.
func (p *pass) started(element int) []string {
	var names []string
	for i := range p.run.Steps {
		if int(p.run.Steps[i].Element) == element && p.run.Steps[i].Group == "" {
			names = append(names, p.run.Steps[i].Name)
		}
	}
	return names
}

func (p *pass) checkStep(step Step) error {
	if err := step.check(p.change.Kind, ""); err != nil {
		return fmt.Errorf("step %s: %w", step.Name, err)
	}
	for _, sub := range step.SubSteps {
		if err := sub.check(p.change.Kind, step.Name); err != nil {
			return fmt.Errorf("step %s: %w", sub.Name, err)
		}
	}
	return nil
}
