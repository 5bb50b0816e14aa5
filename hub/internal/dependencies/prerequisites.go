package dependencies

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// homeOf returns the namespaces whose objects the status of an Application may describe. Its Space may be nil.
func homeOf(app *corev1alpha1.Application, space *changev1alpha1.Space) sets.Set[string] {
	if space == nil {
		return sets.New(app.Namespace)
	}
	return sets.New(app.Namespace, space.Namespace)
}

// Prerequisites returns what must be healthy on a cluster before a revision of an Application starts there.
func (g *Graph) Prerequisites(ctx context.Context, app *corev1alpha1.Application, members []rollout.Member) ([]rollout.Prerequisite, error) {
	if cycle, err := g.Cycle(ctx, app); cycle != "" || err != nil {
		return []rollout.Prerequisite{{Missing: cycle}}, err
	}
	space, err := g.spaceOf(ctx, app)
	if err != nil {
		return nil, err
	}
	home, prerequisites := homeOf(app, space), make([]rollout.Prerequisite, len(app.Spec.DependsOn))
	for i, entry := range app.Spec.DependsOn {
		to := referenceOf(app, entry)
		var found resolution
		if to.kind == corev1alpha1.DependencySpace {
			found, err = g.resolveSpace(ctx, to, space)
		} else {
			found, err = g.resolveApplication(ctx, to, releasedGeneration(app, to), members)
		}
		if err != nil {
			return nil, err
		}
		prerequisites[i] = found.prerequisite(to, entry.Optional, home.Has(to.key.Namespace))
	}
	return prerequisites, nil
}

// resolution is a resolved reference. Each provider's obstacle is a clause to append to the name of the reference.
type resolution struct {
	exists    bool
	providers []rollout.Provider
}

// prerequisite builds the messages. For a dependency in another namespace, they reveal only that it is not ready.
func (r resolution) prerequisite(to reference, optional, isHome bool) rollout.Prerequisite {
	message := func(clause string) string {
		if !isHome {
			clause = ", which is missing or not ready on this cluster"
		}
		return "waiting for " + to.String() + clause
	}
	prerequisite := rollout.Prerequisite{Providers: r.providers, Unready: message(" to be healthy at its newest revision on this cluster")}
	switch {
	case optional:
	case r.exists:
		prerequisite.Missing = message(", which is not delivered to this cluster: deliver it there, or make the dependency optional")
	default:
		prerequisite.Missing = message(", which does not exist: create it, or correct spec.dependsOn")
	}
	for i := range prerequisite.Providers {
		if provider := &prerequisite.Providers[i]; provider.Obstacle != "" {
			provider.Obstacle = message(provider.Obstacle)
		}
	}
	return prerequisite
}

const notProcessed = ", which the hub has not processed yet"

func (g *Graph) resolveApplication(ctx context.Context, to reference, generation int64, members []rollout.Member) (resolution, error) {
	app, err := get[corev1alpha1.Application](ctx, g.cache, to.key)
	switch {
	case err != nil:
		return resolution{}, err
	// A sibling is never absent: it is about to be written, or its Space is about to remove the dependent too.
	case generation > 0 && (app == nil || app.Generation < generation || isLeaving(app)):
		everywhere := make(sets.Set[string], len(members))
		for _, member := range members {
			everywhere.Insert(member.Cluster)
		}
		return resolution{exists: true, providers: []rollout.Provider{{Clusters: everywhere, Obstacle: notProcessed}}}, nil
	case app == nil || isLeaving(app):
		return resolution{exists: app != nil}, nil
	}
	provider, err := g.providerOf(ctx, app)
	return resolution{exists: true, providers: []rollout.Provider{provider}}, err
}

func (g *Graph) providerOf(ctx context.Context, app *corev1alpha1.Application) (rollout.Provider, error) {
	clusters, err := g.selected(ctx, app.Namespace, app.Spec.Placement)
	provider := rollout.Provider{Clusters: clusters, Owner: &rollout.Peer{Key: referenceTo(app).key, Generation: app.Generation}}
	if app.Status.Rollback != nil {
		provider.Obstacle = ", whose newest revision has failed and is rolled back"
	}
	return provider, err
}

// selected evaluates a placement directly, because the selection that its Application announced may lack a newly joined
// cluster.
func (g *Graph) selected(ctx context.Context, namespace string, placement corev1alpha1.ApplicationPlacement) (sets.Set[string], error) {
	_, selection, err := rollout.Select(ctx, g.cache, namespace, placement)
	return sets.New(selection.Clusters...), err
}

func targetNamespace(space *changev1alpha1.Space) string {
	return cmp.Or(space.Spec.TargetNamespace, space.Namespace)
}

func deliversToClusters(space *changev1alpha1.Space) bool {
	return space.Spec.Target != nil && !space.TargetsHub() && space.DeletionTimestamp == nil
}

// resolveSpace returns the providers of all variants. The Space of the dependent may be nil.
func (g *Graph) resolveSpace(ctx context.Context, to reference, dependent *changev1alpha1.Space) (resolution, error) {
	family, err := g.family(ctx, to.key)
	if err != nil {
		return resolution{}, err
	}
	own, err := g.historyOf(ctx, dependent)
	if err != nil {
		return resolution{}, err
	}
	found := resolution{exists: len(family) > 0}
	for _, space := range family {
		if !deliversToClusters(space) {
			continue
		}
		providers, err := g.providersOf(ctx, space, own)
		if err != nil {
			return resolution{}, err
		}
		found.providers = append(found.providers, providers...)
	}
	return found, nil
}

// providersOf returns one provider for the Space itself, and one for each Application of its release.
func (g *Graph) providersOf(ctx context.Context, space *changev1alpha1.Space, dependent history) ([]rollout.Provider, error) {
	clusters, err := g.selected(ctx, targetNamespace(space), *space.Spec.Target)
	if err != nil {
		return nil, err
	}
	published, err := packages.Published(ctx, g.cache, space.Namespace, space.Spec.Package.Repository, space.Spec.Package.Name)
	if err != nil {
		return nil, err
	}
	history, err := g.historyOf(ctx, space)
	if err != nil {
		return nil, err
	}
	providers := []rollout.Provider{{Clusters: clusters, Obstacle: obstacleOf(space, published, history.lacks(dependent))}}
	for _, object := range space.Status.Objects {
		if object.Kind != "Application" || providers[0].Obstacle != "" {
			continue
		}
		app, err := get[corev1alpha1.Application](ctx, g.cache, types.NamespacedName{Namespace: targetNamespace(space), Name: object.Name})
		if err != nil {
			return nil, err
		}
		if app == nil || app.UID != object.UID || app.Generation < object.Generation || isLeaving(app) {
			return []rollout.Provider{{Clusters: clusters, Obstacle: notProcessed}}, nil
		}
		provider, err := g.providerOf(ctx, app)
		if err != nil {
			return nil, err
		}
		providers = append(providers, provider)
	}
	return providers, nil
}

// obstacleOf describes why a Space's Applications are out of date, or returns "". commit is a commit of the dependent
// that the Space lacks, or "".
func obstacleOf(space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision, commit string) string {
	release := space.Status.Release
	hasVald := slices.ContainsFunc(space.Status.Objects, func(object changev1alpha1.ReleasedObject) bool { return object.Kind != "Application" })
	switch {
	case len(published) == 0 && release == nil:
		return fmt.Sprintf(": Space %s has no published revision", space.Name)
	case commit != "":
		return fmt.Sprintf(": commit %.7s changes both, and Space %s does not have it yet", commit, space.Name)
	case release == nil || len(published) > 0 && published[len(published)-1].UID != release.UID:
		return fmt.Sprintf(": Space %s has not released revision %d yet", space.Name, published[len(published)-1].Status.Revision)
	case release.Generation != space.Generation && !(space.Spec.Paused && release.Generation+1 == space.Generation): // a pause alone changes nothing
		return fmt.Sprintf(": Space %s has not released its last edit yet", space.Name)
	case hasVald && !meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy): // no per-cluster health is available
		return fmt.Sprintf(": Space %s is not healthy", space.Name)
	}
	return ""
}
