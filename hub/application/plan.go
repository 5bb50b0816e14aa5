package application

import (
	"context"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// newPlan returns the desired objects and rollout strategy of an accepted Application.
func (r *Reconciler) newPlan(app *corev1alpha1.Application, desired accepted) rollout.Plan {
	ordered, _ := rollout.Order(variants.Objects(variants.WithComponents(app, desired.components), desired.contents))
	plan := rollout.Plan{
		Owner: ownerOf(app), Revision: strconv.FormatInt(desired.revision, 10), Objects: ordered, Paused: app.Spec.Paused,
		LastStatus: lastStatus(&app.Status),
		Former:     func(ctx context.Context) (rollout.Former, error) { return r.former(ctx, app) },
	}
	if strategy := app.Spec.Placement.RolloutStrategy; strategy != nil {
		plan.Strategy = *strategy
	}
	return plan
}

// place assigns objects to each selected cluster, and announces them to the engine.
func (r *Reconciler) place(ctx context.Context, app *corev1alpha1.Application, specAccount string, desired accepted, plan *rollout.Plan, works rollout.Works) error {
	if desired.variants != nil {
		if err := r.assign(ctx, app, desired, plan, works); err != nil {
			return err
		}
	}
	if account := app.Spec.ServiceAccountName; account != specAccount {
		plan.Objects = markDefaultAccount(plan.Objects, account)
		for i := range plan.Members {
			plan.Members[i].Objects = markDefaultAccount(plan.Members[i].Objects, account)
		}
	}
	err := r.announceWanted(ctx, variants.WithComponents(app, desired.components), plan.Objects, plan.Members)
	if desired.variants != nil {
		plan.Objects = nil // no cluster gets these
	}
	return err
}

// keepAll leaves all clusters unchanged while the newest spec is rejected. Works are still re-signed.
func (r *Reconciler) keepAll(ctx context.Context, app *corev1alpha1.Application) error {
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return err
	}
	return r.engine.Keep(ctx, ownerOf(app), works, func(ctx context.Context) (rollout.Former, error) { return r.former(ctx, app) })
}

// remove withdraws the works that are no longer desired.
func (r *Reconciler) remove(
	ctx context.Context, app *corev1alpha1.Application, fleet rollout.Fleet, works rollout.Works, progress rollout.Progress,
) (rollout.Left, error) {
	return r.removeInOrder(ctx, app, r.newRemoval(app, fleet, works, progress))
}

func (r *Reconciler) newRemoval(app *corev1alpha1.Application, fleet rollout.Fleet, works rollout.Works, progress rollout.Progress) rollout.Removal {
	return rollout.Removal{
		Owner: app.UID, Works: works, Wanted: progress.Wanted, DependsOn: dependencies(app), Standings: progress.Standings, Fleet: fleet,
		Unprotected: progress.Unprotected,
		Policy: rollout.Policy{
			Strategy: ptr.Deref(app.Spec.Placement.RolloutStrategy, clusterv1alpha1.RolloutStrategy{}), Members: progress.Members,
			Held:  rollout.HeldBy(app.Spec.Paused, app.Annotations),
			Limit: app.Spec.RemovalLimit, Pending: app.Status.PendingRemoval, Confirmed: app.Spec.ConfirmedRemovals,
		},
		IsCurrent: func(ctx context.Context) (bool, error) { return r.writer.IsCurrent(ctx, r.hubReader, app) },
		SelectLive: func(ctx context.Context) (rollout.Fleet, sets.Set[string], error) {
			fleet, chosen, err := rollout.Select(ctx, r.hubReader, app.Namespace, app.Spec.Placement)
			return fleet, sets.New(chosen.Clusters...), err
		},
	}
}

// dependencies maps the name of each component's work to the works that it depends on.
func dependencies(app *corev1alpha1.Application) map[string][]string {
	work := func(component string) string {
		return dispatch.WorkName("Component", app.Namespace, variants.ComponentName(app, component))
	}
	byWork := map[string][]string{}
	for _, component := range app.Spec.Components {
		for _, dependency := range component.DependsOn {
			byWork[work(component.Name)] = append(byWork[work(component.Name)], work(dependency.Name))
		}
	}
	return byWork
}
