package application

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// problem is a validation failure of a spec.
type problem = variants.Problem

// accepted is the desired state built from an accepted spec.
type accepted struct {
	locks    locks
	warnings string
	revision int64
	// components and contents are what every cluster gets, unless variants is set. Only their names matter then.
	components []corev1alpha1.ApplicationComponent
	contents   map[string]*dispatch.Content
	variants   *variants.Builder
}

func (a *accepted) build(builder *variants.Builder) (err error) {
	app := builder.Uniform()
	if app == nil {
		app, a.variants = builder.App, builder
	}
	a.components = app.Spec.Components
	a.contents, err = variants.Contents(app, builder.Found)
	return err
}

// accept validates a new spec, stores its definitions before anything is dispatched, and builds its content. It returns
// all validation problems. app has the effective ServiceAccount, and specAccount is the one in the spec.
func (r *Reconciler) accept(
	ctx context.Context, app *corev1alpha1.Application, specAccount string, fleet rollout.Fleet, selection rollout.Selection,
) (accepted, []problem, error) {
	cached := r.memory.Of(app.UID)
	if cached.build.matches(app) {
		return cached.build.accepted, nil, nil
	}
	resolved, problems := variants.WithParameters(app)
	resolver, misnamed := variants.NewResolver(resolved)
	held, unknown, err := r.reader().heldLocks(ctx, resolved)
	if err != nil {
		return accepted{}, nil, err
	}
	definitions, missing, err := r.reader().loadDefinitions(ctx, variants.WithAllTraits(resolved), held)
	if err != nil {
		return accepted{}, nil, err
	}
	unstored, err := r.checkStored(ctx, app)
	if err != nil {
		return accepted{}, nil, err
	}
	problems = slices.Concat(problems, misnamed, unknown, missing, unstored)
	builder := variants.NewBuilder(resolver, definitions, r.checker, r.now)
	if app.Status.AcceptedGeneration != app.Generation {
		invalid, err := checkSpec(ctx, resolved, builder, len(problems) == 0, fleet, selection)
		if err != nil {
			return accepted{}, nil, err
		}
		cycle, err := r.checkCycle(ctx, app)
		if err != nil {
			return accepted{}, nil, err
		}
		problems = slices.Concat(problems, invalid, cycle)
	}
	if len(problems) > 0 {
		return accepted{}, problems, nil
	}
	result := accepted{warnings: specWarnings(definitions)}
	if result.locks, err = r.lockDefinitions(ctx, app, definitions); err != nil {
		return accepted{}, nil, err
	}
	if err := result.build(builder); err != nil {
		return accepted{}, nil, err
	}
	if result.revision, err = r.storeRevision(ctx, app, specAccount, result.locks); err != nil {
		return accepted{}, nil, err
	}
	cached.build = &build{app.Generation, app.Spec.ServiceAccountName, result}
	return result, nil, nil
}

// heldLocks returns the locks that stay in effect: all of them while the accepted spec is unchanged, and otherwise the
// locks of unchanged components or of the pinned revision. Editing a definition therefore never changes a cluster by
// itself.
func (r reader) heldLocks(ctx context.Context, app *corev1alpha1.Application) (locks, []problem, error) {
	held := locksOf(app.Status).withLegacyComponents(app)
	switch {
	case app.Status.AcceptedGeneration == app.Generation:
		return held, nil, nil
	case app.Spec.DefinitionRevision != nil:
		return r.pinnedLocks(ctx, app)
	case !app.Spec.RefreshTime.Equal(app.Status.RefreshTime), app.Status.Rollout == nil:
		return locks{}, nil, nil
	}
	last, err := revisions.Get(ctx, r.get, app, app.Status.Rollout.Revision)
	if err != nil || last == nil {
		return locks{}, nil, err
	}
	before := withRevision(app, last)
	return held.renamed(before, app).without(changedComponents(before, app)).current(ownDefinitions(app)), nil, nil
}

func (r reader) pinnedLocks(ctx context.Context, app *corev1alpha1.Application) (locks, []problem, error) {
	content, err := revisions.Get(ctx, r.get, app, *app.Spec.DefinitionRevision)
	if err != nil {
		return locks{}, nil, err
	}
	if content != nil {
		return locksOfRevision(content), nil, nil
	}
	history, err := History(ctx, r.cached, app)
	if err != nil {
		return locks{}, nil, err
	}
	numbers := make([]string, len(history))
	for i := range history {
		numbers[i] = fmt.Sprint(history[i].Revision)
	}
	return locks{}, []problem{{Reason: condition.ReasonDefinitionNotFound, Message: fmt.Sprintf("spec.definitionRevision is %d, but the stored revisions are %s",
			*app.Spec.DefinitionRevision, rollout.Quoted(numbers))}},
		nil
}

// changedComponents returns the components that are new, or whose type, properties, content or traits changed. A new null in the
// overrides of a chart's values counts too, because an earlier version of the helm type would drop it.
func changedComponents(before, after *corev1alpha1.Application) []string {
	encode := func(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) string {
		nulls := variants.NullValues(app, component)
		component = variants.WithShortNames(app, component)
		encoded, _ := json.Marshal([]any{component.Type, component.Properties, component.Content, component.Traits, nulls}) // it was decoded from JSON
		return string(encoded)
	}
	previous := map[string]string{}
	for _, component := range before.Spec.Components {
		previous[variants.ComponentName(before, component.Name)] = encode(before, component)
	}
	var changed []string
	for _, component := range after.Spec.Components {
		if previous[variants.ComponentName(after, component.Name)] != encode(after, component) {
			changed = append(changed, component.Name)
		}
	}
	return changed
}

func checkSpec(ctx context.Context, app *corev1alpha1.Application, builder *variants.Builder, loaded bool, fleet rollout.Fleet, selection rollout.Selection) ([]problem, error) {
	problems := append(variants.CheckDependencies(app), variants.CheckNames(app)...)
	if loaded {
		invalid, err := builder.Check(ctx, clustersOf(fleet, selection.Clusters))
		if err != nil {
			return nil, err
		}
		problems = append(problems, invalid...)
	}
	if misplaced := selection.Problem; misplaced != nil && misplaced.Reason != condition.ReasonNoClusters {
		problems = append(problems, problem(*misplaced))
	}
	return problems, nil
}

// nextRetry is when a variant of a selected cluster is to be validated again, or zero.
func (a *accepted) nextRetry() time.Time {
	if a.variants == nil {
		return time.Time{}
	}
	return a.variants.NextRetry()
}
