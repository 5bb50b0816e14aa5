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

// problem is what is wrong with a spec.
type problem = variants.Problem

// accepted is what the clusters of an Application are to have.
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

// accept checks a new spec, keeps what it renders with before anything is dispatched, and builds what is dispatched. It returns all that is
// wrong with the spec. The Application has the account that it acts as, whichever one it names.
func (r *Reconciler) accept(
	ctx context.Context, app *corev1alpha1.Application, named string, fleet rollout.Fleet, chosen rollout.Selection,
) (accepted, []problem, error) {
	known := r.memory.Of(app.UID)
	if known.build.isOf(app) {
		return known.build.accepted, nil, nil
	}
	resolved, problems := variants.WithParameters(app)
	of, misnamed := variants.NewResolver(resolved)
	held, unknown, err := r.reader().heldLocks(ctx, resolved)
	if err != nil {
		return accepted{}, nil, err
	}
	found, missing, err := r.reader().loadDefinitions(ctx, variants.WithAllTraits(resolved), held)
	if err != nil {
		return accepted{}, nil, err
	}
	unstored, err := r.checkStored(ctx, app)
	if err != nil {
		return accepted{}, nil, err
	}
	problems = slices.Concat(problems, misnamed, unknown, missing, unstored)
	builder := variants.NewBuilder(of, found, r.checker, r.now)
	if app.Status.AcceptedGeneration != app.Generation {
		wrong, err := checkSpec(ctx, resolved, builder, len(problems) == 0, fleet, chosen)
		if err != nil {
			return accepted{}, nil, err
		}
		cycle, err := r.checkCycle(ctx, app)
		if err != nil {
			return accepted{}, nil, err
		}
		problems = slices.Concat(problems, wrong, cycle)
	}
	if len(problems) > 0 {
		return accepted{}, problems, nil
	}
	made := accepted{warnings: specWarnings(found)}
	if made.locks, err = r.lockDefinitions(ctx, app, found); err != nil {
		return accepted{}, nil, err
	}
	if err := made.build(builder); err != nil {
		return accepted{}, nil, err
	}
	if made.revision, err = r.keepRevision(ctx, app, named, made.locks); err != nil {
		return accepted{}, nil, err
	}
	known.build = &build{app.Generation, app.Spec.ServiceAccountName, made}
	return made, nil, nil
}

// heldLocks are the definitions that components keep: all of them while the accepted spec stands, then those of components that have not
// changed, or those of the revision that the spec names. So no edit of a definition changes a cluster by itself.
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
	return held.renamed(before, app).without(changedComponents(before, app)).current(own(app)), nil, nil
}

func (r reader) pinnedLocks(ctx context.Context, app *corev1alpha1.Application) (locks, []problem, error) {
	content, err := revisions.Get(ctx, r.get, app, *app.Spec.DefinitionRevision)
	if err != nil {
		return locks{}, nil, err
	}
	if content != nil {
		return locksOfRevision(content), nil, nil
	}
	kept, err := History(ctx, r.cached, app)
	if err != nil {
		return locks{}, nil, err
	}
	numbers := make([]string, len(kept))
	for i := range kept {
		numbers[i] = fmt.Sprint(kept[i].Revision)
	}
	return locks{}, []problem{{Reason: condition.ReasonDefinitionNotFound, Message: fmt.Sprintf("spec.definitionRevision is %d, but the stored revisions are %s",
			*app.Spec.DefinitionRevision, rollout.Quoted(numbers))}},
		nil
}

// changedComponents are those that are new, or whose type, properties, content or traits are others than before. A new null in the
// overrides of a chart's values counts too, because an earlier version of the helm type would drop it.
func changedComponents(before, after *corev1alpha1.Application) []string {
	encode := func(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) string {
		nulls := variants.NullValues(app, component)
		component = variants.WithShortNames(app, component)
		encoded, _ := json.Marshal([]any{component.Type, component.Properties, component.Content, component.Traits, nulls}) // it was decoded from JSON
		return string(encoded)
	}
	was := map[string]string{}
	for _, component := range before.Spec.Components {
		was[variants.ComponentName(before, component.Name)] = encode(before, component)
	}
	var changed []string
	for _, component := range after.Spec.Components {
		if was[variants.ComponentName(after, component.Name)] != encode(after, component) {
			changed = append(changed, component.Name)
		}
	}
	return changed
}

func checkSpec(ctx context.Context, app *corev1alpha1.Application, builder *variants.Builder, loaded bool, fleet rollout.Fleet, chosen rollout.Selection) ([]problem, error) {
	more := append(variants.CheckDependencies(app), variants.CheckNames(app)...)
	if loaded {
		wrong, err := builder.Check(ctx, clustersOf(fleet, chosen.Clusters))
		if err != nil {
			return nil, err
		}
		more = append(more, wrong...)
	}
	if misplaced := chosen.Problem; misplaced != nil && misplaced.Reason != condition.ReasonNoClusters {
		more = append(more, problem(*misplaced))
	}
	return more, nil
}

// nextRetry is when a variant of a selected cluster is to be validated again, or zero.
func (a *accepted) nextRetry() time.Time {
	if a.variants == nil {
		return time.Time{}
	}
	return a.variants.NextRetry()
}
