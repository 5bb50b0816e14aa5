package dependencies

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// step is one reference on a path, and the Application that has it.
type step struct {
	from *corev1alpha1.Application
	to   reference
}

// search finds a path of dependencies to one Application.
type search struct {
	*Graph
	goal types.UID
	// withLeaving also follows Applications that are being removed.
	withLeaving bool
	visited     sets.Set[types.UID]
}

// path returns nil if the goal cannot be reached from an Application.
func (s search) path(ctx context.Context, from *corev1alpha1.Application) ([]step, error) {
	s.visited.Insert(from.UID)
	for _, entry := range from.Spec.DependsOn {
		to := referenceOf(from, entry)
		apps, err := s.resolve(ctx, to)
		if err != nil {
			return nil, err
		}
		for _, app := range apps {
			if app.UID == s.goal {
				return []step{{from, to}}, nil
			}
			if s.visited.Has(app.UID) || isLeaving(app) && !s.withLeaving || app.Generation < releasedGeneration(from, to) {
				continue
			}
			if rest, err := s.path(ctx, app); rest != nil || err != nil {
				return slices.Insert(rest, 0, step{from, to}), err
			}
		}
	}
	return nil, nil
}

// Cycle describes a cycle of dependencies that an Application is part of, or returns "". It hides what other namespaces depend on.
func (g *Graph) Cycle(ctx context.Context, app *corev1alpha1.Application) (string, error) {
	path, err := search{Graph: g, goal: app.UID, visited: sets.New[types.UID]()}.path(ctx, app)
	if err != nil || path == nil {
		return "", err
	}
	space, err := g.spaceOf(ctx, app)
	if err != nil {
		return "", err
	}
	home, names := homeOf(app, space), []string{referenceTo(app).String()}
	for _, step := range path {
		if home.Has(step.from.Namespace) || home.Has(step.to.key.Namespace) {
			names = append(names, step.to.String())
		} else {
			names = append(names, "...")
		}
	}
	return "spec.dependsOn forms a cycle, " + strings.Join(slices.Compact(names), " -> ") + ": remove one of these entries", nil
}
