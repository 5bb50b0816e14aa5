package dependencies

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Dependents returns the Applications that have to leave a cluster before this one.
func (g *Graph) Dependents(ctx context.Context, app *corev1alpha1.Application) ([]rollout.Dependent, error) {
	references, err := g.referencesTo(ctx, app)
	if err != nil {
		return nil, err
	}
	space, err := g.spaceOf(ctx, app)
	if err != nil {
		return nil, err
	}
	// A Space recreates an Application that a user has deleted. Its other Applications would block that forever.
	isRecreated := space != nil && space.DeletionTimestamp == nil && app.DeletionTimestamp != nil
	var dependents []rollout.Dependent
	for _, to := range references {
		blockers, err := g.blockers(ctx, app, to)
		if err != nil {
			return nil, err
		}
		if len(blockers) == 0 {
			continue
		}
		except, err := g.stillProvided(ctx, to)
		if err != nil {
			return nil, err
		}
		for _, blocker := range blockers {
			if isRecreated && blocker.Labels[changev1alpha1.SpaceUIDLabel] == string(space.UID) {
				continue
			}
			name := referenceTo(blocker).String()
			if space := blocker.Annotations[changev1alpha1.SpaceAnnotation]; space != "" {
				name += " of Space " + space
			}
			owner := dispatch.Owner{Kind: "Application", Namespace: blocker.Namespace, Name: blocker.Name, UID: blocker.UID}
			dependents = append(dependents, rollout.Dependent{Owner: owner, Name: name, Except: except})
		}
	}
	return dependents, nil
}

// blockers returns the Applications whose reference blocks the removal of app. Members of a cycle have no order, so
// they do not block each other.
func (g *Graph) blockers(ctx context.Context, app *corev1alpha1.Application, to reference) ([]*corev1alpha1.Application, error) {
	dependents, err := g.dependentsOf(ctx, to)
	if err != nil {
		return nil, err
	}
	var blockers []*corev1alpha1.Application
	for _, dependent := range dependents {
		blocks := func(entry corev1alpha1.ApplicationDependency) bool {
			return referenceOf(dependent, entry) == to && blocksRemoval(entry)
		}
		if dependent.UID == app.UID || !slices.ContainsFunc(dependent.Spec.DependsOn, blocks) {
			continue
		}
		back, err := search{Graph: g, goal: dependent.UID, withLeaving: true, visited: sets.New[types.UID]()}.path(ctx, app)
		if err != nil {
			return nil, err
		}
		if back == nil {
			blockers = append(blockers, dependent)
		}
	}
	return blockers, nil
}

// stillProvided returns the clusters that keep a Space although an Application leaves them: the Space has dropped it, or the cluster moves to
// another variant. The successor may need the objects, so it could never become ready if the removal waited.
func (g *Graph) stillProvided(ctx context.Context, to reference) (sets.Set[string], error) {
	clusters := sets.New[string]()
	if to.kind != corev1alpha1.DependencySpace {
		return clusters, nil
	}
	family, err := g.family(ctx, to.key)
	if err != nil {
		return nil, err
	}
	for _, space := range family {
		if !deliversToClusters(space) {
			continue
		}
		selected, err := g.selected(ctx, targetNamespace(space), *space.Spec.Target)
		if err != nil {
			return nil, err
		}
		clusters = clusters.Union(selected)
	}
	return clusters, nil
}
