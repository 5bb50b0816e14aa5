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

// Problem describes an invalid spec.
type Problem rollout.Problem

// CheckDependencies finds cycles and unknown names. The schema also rejects unknown names, but stored objects may
// predate that rule.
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
func CheckComponents(ctx context.Context, app *corev1alpha1.Application, defs map[string]Definitions, checker Checker) ([]Problem, error) {
	broken := map[string]Problem{}
	var problems []Problem
	for _, component := range app.Spec.Components {
		componentProblems, err := classifyError(component, checkComponent(ctx, app, component, defs[component.Name], checker), broken)
		if err != nil {
			return nil, err
		}
		problems = append(problems, componentProblems...)
		_, invalidRule := assessment.Compile(component.HealthRules)
		if err := cmp.Or(ignore.Validate(component.IgnoreFields), invalidRule); err != nil {
			problems = append(problems, Problem{condition.ReasonInvalidProperties, fmt.Sprintf("component %q: %s", component.Name, err)})
		}
	}
	if err := checkComposed(ctx, app, defs, checker, broken); err != nil {
		return nil, err
	}
	if len(broken) > 0 {
		return slices.SortedFunc(maps.Values(broken), func(a, b Problem) int { return strings.Compare(a.Message, b.Message) }), nil
	}
	built, err := Contents(app, defs)
	if err != nil {
		return nil, err
	}
	return append(problems, CheckSizes(app, built)...), nil
}

// checkComposed validates the definitions of the components that other definitions compose. Their properties are
// unknown here.
func checkComposed(
	ctx context.Context, app *corev1alpha1.Application, defs map[string]Definitions, checker Checker, broken map[string]Problem,
) error {
	checked := map[string]bool{}
	for _, component := range app.Spec.Components {
		componentDefs := defs[component.Name]
		for _, typ := range slices.Sorted(maps.Keys(componentDefs.Components)) {
			content := typ + " " + componentDefs.Components[typ].Hash()
			if typ == component.Type || checked[content] {
				continue
			}
			checked[content] = true
			composed := corev1alpha1.ApplicationComponent{Name: typ, Type: typ}
			if _, err := classifyError(composed, checkComponent(ctx, app, composed, componentDefs, checker), broken); err != nil {
				return err
			}
		}
	}
	return nil
}

// classifyError returns the problems of one component, and adds problems of definitions to broken, which deduplicates
// them across components. Transient failures are returned as an error.
func classifyError(component corev1alpha1.ApplicationComponent, err error, broken map[string]Problem) ([]Problem, error) {
	definitionErr, limit := (*evaluate.DefinitionError)(nil), (*evaluate.LimitError)(nil)
	switch {
	case err == nil:
		return nil, nil
	case errors.Is(err, worker.ErrBusy), errors.Is(err, worker.ErrClosed), errors.Is(err, worker.ErrNoWorker), errors.Is(err, context.Canceled),
		errors.Is(err, context.DeadlineExceeded) && !errors.As(err, &limit):
		return nil, fmt.Errorf("checking component %q: %w", component.Name, err)
	case errors.As(err, &limit):
		return []Problem{{condition.ReasonEvaluationExceeded, fmt.Sprintf("component %q: %s", component.Name, limit)}}, nil
	case !errors.As(err, &definitionErr):
		return []Problem{{condition.ReasonInvalidProperties, fmt.Sprintf("component %q: %s", component.Name, err)}}, nil
	}
	for _, defErr := range evaluate.DefinitionErrors(err) {
		broken[defErr.Kind+"/"+defErr.Name] = Problem{condition.ReasonDefinitionInvalid, defErr.Error()}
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

// Summarize combines problems into one, with the reason of the first.
func Summarize(problems []Problem) Problem {
	const maxListed = 20
	messages := make([]string, 0, len(problems))
	for _, p := range problems[:min(len(problems), maxListed)] {
		messages = append(messages, p.Message)
	}
	if len(problems) > maxListed {
		messages = append(messages, fmt.Sprintf("and %d more problems", len(problems)-maxListed))
	}
	return Problem{Reason: problems[0].Reason, Message: strings.Join(messages, "; ")}
}
