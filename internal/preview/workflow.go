package preview

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// changeContext is the lifecycle change that leads to a rendering.
type changeContext struct {
	workflow.Context
	kind string
	// isEvent is set if the workflow runs for it.
	isEvent bool
}

// harmless are the types of steps that leave no objects of their own.
var harmless = []string{
	workflow.TypeWaitHealthy, workflow.TypeSetWorkflowState, workflow.TypeRunJob, workflow.TypeSuspend, helm.Uninstall, helm.MigrateSchema,
}

// renderWorkflow adds the steps that would run, and the objects of the Helm releases that they deploy.
func (r *run) renderWorkflow(ctx context.Context, of subject, work evaluate.Work, change changeContext, assumed assumption, made *rendering) error {
	if !engine.Declared(work.Definition) {
		return nil
	}
	values, err := json.Marshal(work.Context)
	if err == nil {
		change.Values, err = lifecycle.Decode(values)
	}
	if err != nil {
		return err
	}
	steps, err := r.stepsOf(ctx, of, work, workflow.Kind(change.kind), change.Context, made)
	if err != nil {
		return err
	}
	if of.given {
		removal, err := r.stepsOf(ctx, of, work, workflow.Delete, change.Context, made)
		if err != nil {
			return err
		}
		for _, step := range removal {
			made.removal = append(made.removal, newStep(of, string(workflow.Delete), step))
		}
	}
	for _, step := range steps {
		made.steps = append(made.steps, newStep(of, change.kind, step))
		isCustom := slices.ContainsFunc(of.Spec.DefinitionSnapshot.Steps, func(sent corev1alpha1.StepSnapshot) bool { return sent.Type == step.Type })
		switch {
		case !isCustom && (step.Type == helm.Install || step.Type == helm.Upgrade):
			if err := r.renderChart(ctx, of, step, change.kind, assumed, made); err != nil {
				return err
			}
		case isCustom || !slices.Contains(harmless, step.Type):
			made.unknown = append(made.unknown, fmt.Sprintf("step %s (%s) may change objects", step.Name, step.Type))
		}
	}
	if !change.isEvent {
		made.steps = nil
	}
	return nil
}

func newStep(of subject, event string, step engine.Step) Step {
	made := Step{Component: of.Name, Event: event, Name: step.Name, Type: step.Type}
	if step.If != "always" && step.If != "true" {
		made.If = step.If
	}
	return made
}

// stepsOf returns the steps of a block, with those of groups in place of the groups, and without the step that applies or deletes.
func (r *run) stepsOf(ctx context.Context, of subject, work evaluate.Work, kind workflow.Kind, seen workflow.Context, made *rendering) ([]engine.Step, error) {
	listed, complete, err := engine.Preview(ctx, engine.Workers{Processes: r.evaluator}, engine.Change{
		Component: workflow.Component{Namespace: of.Namespace, Name: of.Name}, Kind: kind, Definition: work.Definition, Context: seen,
	})
	if err != nil {
		return nil, fmt.Errorf("evaluating its workflow: %w", err)
	}
	var steps []engine.Step
	for _, step := range listed {
		if step.If != "false" {
			steps = append(append(steps, step), step.SubSteps...)
		}
	}
	if !complete || slices.ContainsFunc(of.reads.workflow, func(field string) bool { return field == "steps" || field == "outputs" || field == "workflow" }) {
		made.unknown = append(made.unknown, "its workflow depends on the results of steps, so other steps may run")
	}
	return slices.DeleteFunc(steps, func(step engine.Step) bool {
		return step.If == "false" || slices.Contains([]string{workflow.TypeStepGroup, workflow.TypeDispatch, workflow.TypeDispatchDelete}, step.Type)
	}), nil
}
