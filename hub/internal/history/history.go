// Package history finds what a package revision has taken from its upstream, by the tasks that have made it.
package history

import (
	"context"
	"errors"

	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// ErrNoRevision is an error that passes when somebody creates the revision.
var ErrNoRevision = errors.New("there is no PackageRevision")

// Finder returns a revision, or ErrNoRevision.
type Finder func(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*v1alpha1.PackageRevision, error)

// Of returns what a published revision has taken from its upstream.
func Of(ctx context.Context, find Finder, revision *v1alpha1.PackageRevision) (task.Taken, error) {
	return history{find: find, known: map[string]task.Taken{}}.of(ctx, revision)
}

func samePackage(a, b *v1alpha1.PackageRevision) bool {
	return a.Spec.Repository == b.Spec.Repository && a.Spec.PackageName == b.Spec.PackageName
}

type history struct {
	find Finder
	// known are those that were found, by the name of the revision.
	known map[string]task.Taken
}

// of follows the tasks that have made a revision. Where they name one that is gone, all that is known is what the status says.
func (h history) of(ctx context.Context, revision *v1alpha1.PackageRevision) (task.Taken, error) {
	if found, ok := h.known[revision.Name]; ok {
		return found, nil
	}
	stated := task.Taken{Revision: revision.Status.Upstream}
	if stated.Revision == "" {
		return stated, ErrNoRevision
	}
	if _, err := h.find(ctx, revision.Namespace, v1alpha1.PackageRevisionRef{Name: stated.Revision}); err != nil {
		return stated, err
	}
	found := stated
	for _, one := range revision.Spec.Tasks {
		var err error
		switch {
		case one.Clone != nil:
			found = stated
		case one.Edit != nil:
			found, err = h.before(ctx, revision, one.Edit.Source)
		case one.Upgrade != nil:
			found, err = h.upgraded(ctx, revision, *one.Upgrade)
		}
		if errors.Is(err, ErrNoRevision) {
			found, err = stated, nil
		}
		if err != nil {
			return found, err
		}
	}
	h.known[revision.Name] = found
	return found, nil
}

// before tells what one had that a revision was made from. One of another package is upstream itself.
func (h history) before(ctx context.Context, made *v1alpha1.PackageRevision, from v1alpha1.PackageRevisionRef) (task.Taken, error) {
	revision, err := h.find(ctx, made.Namespace, from)
	switch {
	case err != nil:
		return task.Taken{}, err
	case !samePackage(revision, made):
		return task.Taken{Revision: revision.Name}, nil
	case revision.Status.Revision == 0 || revision.Status.Revision >= made.Status.Revision: // another one, which has the name of a deleted one
		return task.Taken{}, ErrNoRevision
	}
	return h.of(ctx, revision)
}

// upgraded tells what an upgrade has made: all of the new upstream, unless it took a change back.
func (h history) upgraded(ctx context.Context, made *v1alpha1.PackageRevision, upgrade v1alpha1.PackageUpgradeTaskSpec) (task.Taken, error) {
	old, err := h.find(ctx, made.Namespace, upgrade.OldUpstream)
	if err != nil {
		return task.Taken{}, err
	}
	next, err := h.find(ctx, made.Namespace, upgrade.NewUpstream)
	if err != nil || !samePackage(next, old) || next.Status.Revision >= old.Status.Revision {
		return task.Taken{Revision: made.Status.Upstream}, err
	}
	var found [3]task.Taken
	for i, reference := range []v1alpha1.PackageRevisionRef{upgrade.LocalPackageRevisionRef, upgrade.OldUpstream, upgrade.NewUpstream} {
		if found[i], err = h.before(ctx, made, reference); err != nil {
			return task.Taken{}, err
		}
	}
	return found[0].Without(found[1], found[2]), nil
}
