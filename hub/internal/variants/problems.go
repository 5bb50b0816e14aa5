package variants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/internal/component/ignore"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Problem is what is wrong with a spec.
type Problem rollout.Problem

// CheckDependencies finds circles and unknown names. The schema refuses unknown names too, but not in objects from before
// it did.
func CheckDependencies(app *corev1alpha1.Application) []Problem {
	known := map[string]bool{}
	for _, component := range app.Spec.Components {
		known[component.Name] = true
	}
	var problems []Problem
	for _, component := range app.Spec.Components {
		for _, dependency := range component.DependsOn {
			if !known[dependency.Name] {
				problems = append(problems, Problem{condition.ReasonUnknownDependency, fmt.Sprintf(
					"component %q depends on %q, which is not a component of this Application", component.Name, dependency.Name)})
			}
		}
	}
	if _, cycle := rollout.Order(Objects(app, nil)); cycle != nil {
		problems = append(problems, Problem{condition.ReasonDependencyCycle, "dependsOn has a cycle: " + strings.Join(cycle, " → ")})
	}
	return problems
}

// CheckComponents finds what the spokes would refuse: definitions that do not compile, properties that do not fit them and
// objects that do not fit into a work.
func CheckComponents(ctx context.Context, app *corev1alpha1.Application, found map[string]Definitions, checker Checker) ([]Problem, error) {
	broken := map[string]Problem{}
	var problems []Problem
	for _, component := range app.Spec.Components {
		wrong, err := sortProblems(component, checkComponent(ctx, app, component, found[component.Name], checker), broken)
		if err != nil {
			return nil, err
		}
		problems = append(problems, wrong...)
		_, invalidRule := assessment.Compile(component.HealthRules)
		if err := cmp.Or(ignore.Validate(component.IgnoreFields), invalidRule); err != nil {
			problems = append(problems, Problem{condition.ReasonInvalidProperties, fmt.Sprintf("component %q: %s", component.Name, err)})
		}
	}
	if err := checkComposed(ctx, app, found, checker, broken); err != nil {
		return nil, err
	}
	if len(broken) > 0 {
		return slices.SortedFunc(maps.Values(broken), func(a, b Problem) int { return strings.Compare(a.Message, b.Message) }), nil
	}
	built, err := Contents(app, found)
	if err != nil {
		return nil, err
	}
	return append(problems, CheckSizes(app, built)...), nil
}

// checkComposed finds what is wrong with the definitions of components that other definitions make. What those will be given
// is not known here.
func checkComposed(
	ctx context.Context, app *corev1alpha1.Application, found map[string]Definitions, checker Checker, broken map[string]Problem,
) error {
	checked := map[string]bool{}
	for _, component := range app.Spec.Components {
		of := found[component.Name]
		for _, typ := range slices.Sorted(maps.Keys(of.Components)) {
			content := typ + " " + of.Components[typ].Hash()
			if typ == component.Type || checked[content] {
				continue
			}
			checked[content] = true
			made := corev1alpha1.ApplicationComponent{Name: typ, Type: typ}
			if _, err := sortProblems(made, checkComponent(ctx, app, made, of, checker), broken); err != nil {
				return err
			}
		}
	}
	return nil
}

// sortProblems tells what is wrong with definitions, which is kept once however many components use them, from what is wrong
// with one component. What cannot be found out now is an error.
func sortProblems(component corev1alpha1.ApplicationComponent, found error, broken map[string]Problem) ([]Problem, error) {
	ofDefinition, limit := (*evaluate.DefinitionError)(nil), (*evaluate.LimitError)(nil)
	switch {
	case found == nil:
		return nil, nil
	case errors.Is(found, worker.ErrBusy), errors.Is(found, worker.ErrClosed), errors.Is(found, worker.ErrNoWorker), errors.Is(found, context.Canceled),
		errors.Is(found, context.DeadlineExceeded) && !errors.As(found, &limit):
		return nil, fmt.Errorf("checking component %q: %w", component.Name, found)
	case errors.As(found, &limit):
		return []Problem{{condition.ReasonEvaluationExceeded, fmt.Sprintf("component %q: %s", component.Name, limit)}}, nil
	case !errors.As(found, &ofDefinition):
		return []Problem{{condition.ReasonInvalidProperties, fmt.Sprintf("component %q: %s", component.Name, found)}}, nil
	}
	for _, one := range evaluate.DefinitionErrors(found) {
		broken[one.Kind+"/"+one.Name] = Problem{condition.ReasonDefinitionInvalid, one.Error()}
	}
	return nil, nil
}

// CheckSizes finds the components that do not fit into a work.
func CheckSizes(app *corev1alpha1.Application, built map[string]*dispatch.Content) []Problem {
	var problems []Problem
	for _, component := range app.Spec.Components {
		if err := built[component.Name].CheckSize(); err != nil {
			problems = append(problems, Problem{condition.ReasonTooLarge, fmt.Sprintf("component %q: %s", component.Name, err)})
		}
	}
	return problems
}

// Summarize is one problem that names all of them, under the reason of the first.
func Summarize(problems []Problem) Problem {
	const most = 20
	messages := make([]string, 0, len(problems))
	for _, p := range problems[:min(len(problems), most)] {
		messages = append(messages, p.Message)
	}
	if len(problems) > most {
		messages = append(messages, fmt.Sprintf("and %d more problems", len(problems)-most))
	}
	return Problem{Reason: problems[0].Reason, Message: strings.Join(messages, "; ")}
}
