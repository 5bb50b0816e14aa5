// Package history determines which upstream changes a package revision contains, by following the tasks that created
// it. Start at Of.
package history

import (
	"context"
	"errors"

	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// ErrNoRevision means that a referenced revision does not exist. Creating the revision resolves it.
var ErrNoRevision = errors.New("there is no PackageRevision")

// Finder returns a revision, or ErrNoRevision.
type Finder func(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*v1alpha1.PackageRevision, error)

// Of returns the upstream changes that a published revision contains.
func Of(ctx context.Context, find Finder, revision *v1alpha1.PackageRevision) (task.Taken, error) {
	return history{find: find, known: map[string]task.Taken{}}.resolve(ctx, revision)
}

func samePackage(a, b *v1alpha1.PackageRevision) bool {
	return a.Spec.Repository == b.Spec.Repository && a.Spec.PackageName == b.Spec.PackageName
}

type history struct {
	find Finder
	// known memoizes results by revision name.
	known map[string]task.Taken
}

// resolve follows the tasks that created a revision. If they reference a deleted revision, it falls back to
// status.upstream.
func (h history) resolve(ctx context.Context, revision *v1alpha1.PackageRevision) (task.Taken, error) {
	if found, ok := h.known[revision.Name]; ok {
		return found, nil
	}
	fromStatus := task.Taken{Revision: revision.Status.Upstream}
	if fromStatus.Revision == "" {
		return fromStatus, ErrNoRevision
	}
	if _, err := h.find(ctx, revision.Namespace, v1alpha1.PackageRevisionRef{Name: fromStatus.Revision}); err != nil {
		return fromStatus, err
	}
	found := fromStatus
	for _, t := range revision.Spec.Tasks {
		var err error
		switch {
		case t.Clone != nil:
			found = fromStatus
		case t.Edit != nil:
			found, err = h.resolveInput(ctx, revision, t.Edit.Source)
		case t.Upgrade != nil:
			found, err = h.resolveUpgrade(ctx, revision, *t.Upgrade)
		}
		if errors.Is(err, ErrNoRevision) {
			found, err = fromStatus, nil
		}
		if err != nil {
			return found, err
		}
	}
	h.known[revision.Name] = found
	return found, nil
}

// resolveInput returns the upstream changes in an input of derived. An input from another package is itself the
// upstream.
func (h history) resolveInput(ctx context.Context, derived *v1alpha1.PackageRevision, from v1alpha1.PackageRevisionRef) (task.Taken, error) {
	revision, err := h.find(ctx, derived.Namespace, from)
	switch {
	case err != nil:
		return task.Taken{}, err
	case !samePackage(revision, derived):
		return task.Taken{Revision: revision.Name}, nil
	case revision.Status.Revision == 0 || revision.Status.Revision >= derived.Status.Revision: // a later revision reuses the name of a deleted one
		return task.Taken{}, ErrNoRevision
	}
	return h.resolve(ctx, revision)
}

// resolveUpgrade returns the upstream changes after an upgrade: all of the new upstream, unless the upgrade is a
// revert.
func (h history) resolveUpgrade(ctx context.Context, derived *v1alpha1.PackageRevision, upgrade v1alpha1.PackageUpgradeTaskSpec) (task.Taken, error) {
	old, err := h.find(ctx, derived.Namespace, upgrade.OldUpstream)
	if err != nil {
		return task.Taken{}, err
	}
	next, err := h.find(ctx, derived.Namespace, upgrade.NewUpstream)
	if err != nil || !samePackage(next, old) || next.Status.Revision >= old.Status.Revision {
		return task.Taken{Revision: derived.Status.Upstream}, err
	}
	var found [3]task.Taken
	for i, reference := range []v1alpha1.PackageRevisionRef{upgrade.LocalPackageRevisionRef, upgrade.OldUpstream, upgrade.NewUpstream} {
		if found[i], err = h.resolveInput(ctx, derived, reference); err != nil {
			return task.Taken{}, err
		}
	}
	return found[0].Without(found[1], found[2]), nil
}
