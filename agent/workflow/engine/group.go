package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// stepGroup attempts each runnable sub-step once. In DAG mode, the default, a sub-step is runnable once its dependsOn
// and inputs are satisfied. In StepByStep mode, only the first unfinished one is.
func stepGroup(ctx context.Context, p *pass, pos position, group Step) (stepResult, error) {
	for tried := map[string]bool{}; ; {
		next := p.nextInGroup(group, tried)
		if next < 0 {
			return p.groupResult(group), nil
		}
		// Re-evaluate, because this sub-step may read the output of another.
		fresh, err := p.reevaluate(ctx, pos.element, group.Name)
		if err != nil {
			return stepResult{}, err
		}
		if next >= len(fresh.SubSteps) || fresh.SubSteps[next].Name != group.SubSteps[next].Name {
			return stepResult{}, failed(workflow.ReasonRendering, "its subSteps changed while it ran")
		}
		tried[group.SubSteps[next].Name] = true
		inGroup := position{element: pos.element, group: group.Name, after: predecessors(group, next)}
		if _, err := p.step(ctx, inGroup, fresh.SubSteps[next]); err != nil {
			return stepResult{}, &passError{err}
		}
		if p.run.Finished() { // a sub-step ended the workflow
			return done(""), nil
		}
	}
}

// predecessors returns the sub-steps whose failure skips the one at index. A DAG uses only dependsOn.
func predecessors(group Step, index int) []string {
	names := []string{}
	if group.Mode == modeSteps {
		for _, sub := range group.SubSteps[:index] {
			names = append(names, sub.Name)
		}
	}
	return names
}

// nextInGroup returns the index of the next sub-step to attempt in this pass, or -1.
func (p *pass) nextInGroup(group Step, tried map[string]bool) int {
	for i, sub := range group.SubSteps {
		status := p.run.Step(sub.Name)
		finished := status != nil && status.Finished()
		if finished {
			continue
		}
		if !tried[sub.Name] && p.ready(group, sub) {
			return i
		}
		if group.Mode == modeSteps {
			return -1
		}
	}
	return -1
}

// ready reports whether the dependencies of sub within the group have finished. The step itself reports unsatisfiable
// ones.
func (p *pass) ready(group, sub Step) bool {
	if group.Mode == modeSteps {
		return true
	}
	awaited := slices.Clone(sub.DependsOn)
	producers := map[string][]string{} // by output name, which alternative steps may share
	for _, other := range group.SubSteps {
		for _, output := range other.Outputs {
			if other.Name != sub.Name {
				producers[output.Name] = append(producers[output.Name], other.Name)
			}
		}
	}
	for _, input := range sub.Inputs {
		name, _, _ := splitInput(input.From, func(name string) bool { return producers[name] != nil || p.isVariable(name) })
		awaited = append(awaited, producers[name]...)
	}
	for _, name := range awaited {
		inGroup := slices.ContainsFunc(group.SubSteps, func(other Step) bool { return other.Name == name })
		if status := p.run.Step(name); inGroup && (status == nil || !status.Finished()) {
			return false
		}
	}
	return true
}

func (p *pass) reevaluate(ctx context.Context, element int, name string) (Step, error) {
	steps, _, err := p.evaluate(ctx, element)
	if failure := (*workflow.FailureError)(nil); err != nil && !errors.As(err, &failure) {
		return Step{}, &passError{err}
	}
	if err != nil {
		return Step{}, err
	}
	index := slices.IndexFunc(steps, func(step Step) bool { return step.Name == name })
	if index < 0 {
		return Step{}, failed(workflow.ReasonRendering, "it is no longer in the list")
	}
	return steps[index], nil
}

// groupResult aggregates the status of the sub-steps.
func (p *pass) groupResult(group Step) stepResult {
	var waiting, failures []string
	suspended, circular := false, true
	for _, sub := range group.SubSteps {
		switch status := p.run.Step(sub.Name); {
		case status == nil:
			waiting = append(waiting, sub.Name)
		case status.Phase == workflow.StepFailed:
			failures = append(failures, fmt.Sprintf("%s: %s", sub.Name, status.Message))
		case !status.Finished():
			waiting = append(waiting, sub.Name)
			suspended, circular = suspended || status.Phase == workflow.StepSuspending, false
		}
	}
	switch {
	case len(waiting) > 0 && circular:
		return stepResult{Phase: workflow.StepFailed, Reason: workflow.ReasonInput, Message: "these wait for each other: " + strings.Join(waiting, ", ")}
	case len(waiting) > 0:
		result := stepResult{Phase: workflow.StepRunning, Reason: workflow.ReasonWait, Message: "waiting for " + strings.Join(waiting, ", ")}
		if suspended {
			result.Phase, result.Reason = workflow.StepSuspending, workflow.ReasonSuspend
		}
		return result
	case len(failures) > 0:
		return stepResult{Phase: workflow.StepFailed, Reason: workflow.ReasonAction, Message: strings.Join(failures, "; ")}
	}
	return done("")
}

// abandon cancels the work of a step that timed out.
func (p *pass) abandon(step Step) {
	for _, member := range append(slices.Clone(step.SubSteps), step) {
		status := p.run.Step(member.Name)
		if status == nil {
			continue
		}
		if member.Name != step.Name && !status.Finished() {
			status.Phase, status.Reason, status.Message = workflow.StepFailed, workflow.ReasonTimeout, "its group timed out"
			status.FinishedAt, status.Notes, status.RetryAt = &p.now, nil, nil
			p.storePartialOutputs(member, stepResult{})
		}
		p.engine.options.GiveUp(func(step workflow.Identity) bool {
			return step.Component.UID == p.change.Component.UID && step.Step == member.Name
		})
		p.run.Leftover = append(p.run.Leftover, workflow.AbandonedJobs([]workflow.StepStatus{*status})...)
	}
}
