package dependencies

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/protocol/handover"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Changed passes the events of Applications, Spaces and PackageRevisions that Prerequisites depends on. Health is not among them: the
// rollout engine follows the works.
func Changed() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		switch before := e.ObjectOld.(type) {
		case *corev1alpha1.Application:
			after := e.ObjectNew.(*corev1alpha1.Application)
			return before.Generation != after.Generation || (before.Status.Rollback == nil) != (after.Status.Rollback == nil)
		case *changev1alpha1.Space:
			after := e.ObjectNew.(*changev1alpha1.Space)
			return before.Generation != after.Generation || !equality.Semantic.DeepEqual(before.Status.Release, after.Status.Release) ||
				!equality.Semantic.DeepEqual(before.Status.Objects, after.Status.Objects) ||
				meta.IsStatusConditionTrue(before.Status.Conditions, condition.Healthy) != meta.IsStatusConditionTrue(after.Status.Conditions, condition.Healthy)
		case *packagev1alpha1.PackageRevision:
			return !before.Status.PublishTimestamp.Equal(e.ObjectNew.(*packagev1alpha1.PackageRevision).Status.PublishTimestamp)
		}
		return true
	}}
}

// EntriesChanged passes the events after which an Application may no longer block a removal.
func EntriesChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return !equality.Semantic.DeepEqual(e.ObjectOld.(*corev1alpha1.Application).Spec.DependsOn, e.ObjectNew.(*corev1alpha1.Application).Spec.DependsOn)
	}}
}

// ReleaseChanged passes when a dependent is released with different sibling generations, which does not change its own
// generation. A recreated sibling starts at generation 1 again.
func ReleaseChanged() predicate.Predicate {
	changed := predicate.NewPredicateFuncs(func(client.Object) bool { return false })
	changed.UpdateFunc = func(e event.UpdateEvent) bool {
		return len(e.ObjectNew.(*corev1alpha1.Application).Spec.DependsOn) > 0 &&
			e.ObjectOld.GetAnnotations()[handover.ReleaseAnnotation] != e.ObjectNew.GetAnnotations()[handover.ReleaseAnnotation]
	}
	return changed
}

// Affected returns the Applications whose order can depend on an Application, a Space or a PackageRevision. For any
// other object, such as a PlacementDecision, it returns the dependents of the Applications in its namespace.
func (g *Graph) Affected(ctx context.Context, object client.Object) []reconcile.Request {
	found := &affected{Graph: g, keys: sets.New[types.NamespacedName](), followed: sets.New[reference]()}
	var err error
	switch object := object.(type) {
	case *corev1alpha1.Application:
		err = found.addDependents(ctx, object)
	case *changev1alpha1.Space:
		err = found.addSpace(ctx, object)
	case *packagev1alpha1.PackageRevision:
		for _, space := range g.spaces.Of(ctx, object) {
			err = errors.Join(err, found.addSpace(ctx, &space))
		}
	default:
		var apps []*corev1alpha1.Application
		apps, err = g.applications(ctx, client.InNamespace(object.GetNamespace()))
		for _, app := range apps {
			err = errors.Join(err, found.addDependents(ctx, app))
		}
	}
	return found.requests(ctx, err)
}

// Providers returns the Applications whose removal an Application can block.
func (g *Graph) Providers(ctx context.Context, object client.Object) []reconcile.Request {
	app, found := object.(*corev1alpha1.Application), &affected{Graph: g, keys: sets.New[types.NamespacedName]()}
	var err error
	for _, entry := range app.Spec.DependsOn {
		if blocksRemoval(entry) {
			err = errors.Join(err, found.addResolved(ctx, referenceOf(app, entry)))
		}
	}
	return found.requests(ctx, err)
}

type affected struct {
	*Graph
	keys     sets.Set[types.NamespacedName]
	followed sets.Set[reference]
}

// addDependents adds dependents transitively, since they may have been in a cycle.
func (a *affected) addDependents(ctx context.Context, app *corev1alpha1.Application) error {
	references, err := a.referencesTo(ctx, app)
	for _, to := range references {
		_, lookupErr := a.follow(ctx, to)
		err = errors.Join(err, lookupErr)
	}
	return err
}

// follow adds the dependents of a reference, and reports whether it has any.
func (a *affected) follow(ctx context.Context, to reference) (bool, error) {
	dependents, err := a.dependentsOf(ctx, to)
	if a.followed.Has(to) {
		return len(dependents) > 0, err
	}
	a.followed.Insert(to)
	for _, dependent := range dependents {
		a.keys.Insert(client.ObjectKeyFromObject(dependent))
		err = errors.Join(err, a.addDependents(ctx, dependent))
	}
	return len(dependents) > 0, err
}

// addSpace adds the dependents of a Space. It also adds the Applications of its family, whose removal can depend on its
// target, and its own Applications, whose prerequisites depend on its revision.
func (a *affected) addSpace(ctx context.Context, space *changev1alpha1.Space) error {
	references, err := a.lineage(ctx, space)
	for _, to := range references {
		isNeeded, lookupErr := a.follow(ctx, to)
		if err = errors.Join(err, lookupErr); isNeeded {
			err = errors.Join(err, a.addResolved(ctx, to))
		}
	}
	own, lookupErr := a.releasedBy(ctx, space)
	for _, app := range own {
		if len(app.Spec.DependsOn) > 0 {
			a.keys.Insert(client.ObjectKeyFromObject(app))
		}
	}
	return errors.Join(err, lookupErr)
}

func (a *affected) addResolved(ctx context.Context, to reference) error {
	apps, err := a.resolve(ctx, to)
	for _, app := range apps {
		a.keys.Insert(client.ObjectKeyFromObject(app))
	}
	return err
}

func (a *affected) requests(ctx context.Context, err error) []reconcile.Request {
	if err != nil { // only a cache that is shutting down fails
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the Applications whose dependencies an event concerns")
	}
	requests := make([]reconcile.Request, 0, len(a.keys))
	for key := range a.keys {
		requests = append(requests, reconcile.Request{NamespacedName: key})
	}
	return requests
}
