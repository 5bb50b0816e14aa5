package dependencies

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/packages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Two Spaces that follow one repository promote a commit independently. If the commit changes both, the dependent could
// overtake its dependency, and see it healthy at a revision that is about to be replaced.

// history is a Space's position among the commits that its base has published. The zero value has no commits.
type history struct {
	// base has all revisions of the base's package.
	base []packagev1alpha1.PackageRevision
	// reached is the number of the base revision from which the Space's newest published revision derives, or 0 if
	// unknown.
	reached int64
}

// historyOf follows the newest published revision of a Space, which may be nil, through its upstreams.
func (g *Graph) historyOf(ctx context.Context, space *changev1alpha1.Space) (history, error) {
	var from *packagev1alpha1.PackageRevision
	for visited := sets.New[string](); space != nil && !visited.Has(space.Name); {
		visited.Insert(space.Name)
		revisions, err := packages.Revisions(ctx, g.cache, space.Namespace, space.Spec.Package.Repository, space.Spec.Package.Name)
		if err != nil {
			return history{}, err
		}
		if from = originIn(revisions, from); from == nil {
			break
		}
		if space.Spec.Upstream == "" {
			return history{base: revisions, reached: from.Status.Revision}, nil
		}
		if space, err = get[changev1alpha1.Space](ctx, g.cache, types.NamespacedName{Namespace: space.Namespace, Name: space.Spec.Upstream}); err != nil {
			return history{}, err
		}
	}
	return history{}, nil
}

// originIn returns the upstream revision of derived, or the newest published revision if derived is nil.
func originIn(revisions []packagev1alpha1.PackageRevision, derived *packagev1alpha1.PackageRevision) (found *packagev1alpha1.PackageRevision) {
	for i := range revisions {
		switch revision := &revisions[i]; {
		case revision.Status.PublishTimestamp == nil:
		case derived != nil && revision.Name == derived.Status.Upstream, derived == nil && (found == nil || revision.Status.Revision > found.Status.Revision):
			found = revision
		}
	}
	return found
}

func (h history) has(revision packagev1alpha1.PackageRevision) bool {
	return revision.Status.PublishTimestamp != nil && revision.Status.Revision <= h.reached
}

// lacks returns a commit that has changed both Spaces, and that only the dependent has reached, or "".
func (h history) lacks(dependent history) string {
	commits := sets.New[string]()
	for _, revision := range dependent.base {
		if revision.Spec.Commit != nil && dependent.has(revision) {
			commits.Insert(revision.Spec.Commit.ID)
		}
	}
	var lacking []string
	for _, revision := range h.base {
		if commit := revision.Spec.Commit; commit != nil && commits.Has(commit.ID) && !h.hasCommit(commit.ID) {
			lacking = append(lacking, commit.ID)
		}
	}
	if len(lacking) == 0 {
		return ""
	}
	return slices.Min(lacking)
}

// hasCommit reports whether the Space has any revision of a commit. There can be several, for example when a chart's
// version range has a new match.
func (h history) hasCommit(id string) bool {
	return slices.ContainsFunc(h.base, func(revision packagev1alpha1.PackageRevision) bool {
		return revision.Spec.Commit != nil && revision.Spec.Commit.ID == id && h.has(revision)
	})
}
