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

// objectlessSteps are the step types that leave no objects behind.
var objectlessSteps = []string{
	workflow.TypeWaitHealthy, workflow.TypeSetWorkflowState, workflow.TypeRunJob, workflow.TypeSuspend, helm.Uninstall, helm.MigrateSchema,
}

// renderWorkflow adds the steps that would run, and the objects of the Helm releases that they deploy.
func (r *run) renderWorkflow(ctx context.Context, subj subject, work evaluate.Work, change changeContext, assumed assumption, result *rendering) error {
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
	steps, err := r.stepsOf(ctx, subj, work, workflow.Kind(change.kind), change.Context, result)
	if err != nil {
		return err
	}
	if subj.current {
		removal, err := r.stepsOf(ctx, subj, work, workflow.Delete, change.Context, result)
		if err != nil {
			return err
		}
		for _, step := range removal {
			result.removal = append(result.removal, newStep(subj, string(workflow.Delete), step))
		}
	}
	for _, step := range steps {
		result.steps = append(result.steps, newStep(subj, change.kind, step))
		isCustom := slices.ContainsFunc(subj.Spec.DefinitionSnapshot.Steps, func(snapshot corev1alpha1.StepSnapshot) bool { return snapshot.Type == step.Type })
		switch {
		case !isCustom && (step.Type == helm.Install || step.Type == helm.Upgrade):
			if err := r.renderChart(ctx, subj, step, change.kind, assumed, result); err != nil {
				return err
			}
		case isCustom || !slices.Contains(objectlessSteps, step.Type):
			result.unknown = append(result.unknown, fmt.Sprintf("step %s (%s) may change objects", step.Name, step.Type))
		}
	}
	if !change.isEvent {
		result.steps = nil
	}
	return nil
}

func newStep(subj subject, event string, step engine.Step) Step {
	result := Step{Component: subj.Name, Event: event, Name: step.Name, Type: step.Type}
	if step.If != "always" && step.If != "true" {
		result.If = step.If
	}
	return result
}

// stepsOf returns the steps of a workflow block. It flattens groups, and omits the dispatch steps.
func (r *run) stepsOf(ctx context.Context, subj subject, work evaluate.Work, kind workflow.Kind, workflowContext workflow.Context, result *rendering) ([]engine.Step, error) {
	listed, complete, err := engine.Preview(ctx, engine.Workers{Processes: r.evaluator}, engine.Change{
		Component: workflow.Component{Namespace: subj.Namespace, Name: subj.Name}, Kind: kind, Definition: work.Definition, Context: workflowContext,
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
	if !complete || slices.ContainsFunc(subj.reads.workflow, func(field string) bool { return field == "steps" || field == "outputs" || field == "workflow" }) {
		result.unknown = append(result.unknown, "its workflow depends on the results of steps, so other steps may run")
	}
	return slices.DeleteFunc(steps, func(step engine.Step) bool {
		return step.If == "false" || slices.Contains([]string{workflow.TypeStepGroup, workflow.TypeDispatch, workflow.TypeDispatchDelete}, step.Type)
	}), nil
}
