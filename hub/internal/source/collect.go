package source

import (
	"cmp"
	"context"
	"slices"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const defaultHistoryLimit = 20

// collect deletes old revisions of a Space that follows git, and of its variants, whose old revisions would otherwise keep those of the base
// as their upstreams.
func (r *Reconciler) collect(ctx context.Context, f *facts) error {
	if f.space.Spec.Git == nil || f.conflictingSpace() != "" {
		return nil
	}
	limit := int(cmp.Or(f.space.Spec.Git.RevisionHistoryLimit, defaultHistoryLimit))
	var histories [][]*packagev1alpha1.PackageRevision
	known := map[string]bool{}
	for _, space := range f.family() {
		revisions, err := r.revisionsOf(ctx, space)
		if err != nil {
			return err
		}
		if latest := newest(revisions, nil); latest == nil || space != f.space && !known[latest.Status.Upstream] {
			continue // any Space can name an upstream, so do not delete the revisions of an unrelated component
		}
		for i := range revisions {
			known[revisions[i].Name] = true
		}
		histories = append(histories, byNumber(revisions))
	}
	if !slices.ContainsFunc(histories, func(history []*packagev1alpha1.PackageRevision) bool { return len(history) > limit }) {
		return nil
	}
	orders, err := r.ordersOf(ctx, f.family()...)
	if err != nil {
		return err
	}
	for _, revision := range expired(histories, limit, f.spaces, orders) {
		if err := r.delete(ctx, revision); err != nil {
			return err
		}
	}
	return nil
}

// byNumber returns the published revisions, the oldest first.
func byNumber(revisions []packagev1alpha1.PackageRevision) []*packagev1alpha1.PackageRevision {
	var published []*packagev1alpha1.PackageRevision
	for i := range revisions {
		if isPublished(&revisions[i]) {
			published = append(published, &revisions[i])
		}
	}
	slices.SortFunc(published, func(a, b *packagev1alpha1.PackageRevision) int {
		return cmp.Compare(a.Status.Revision, b.Status.Revision)
	})
	return published
}

// expired returns the revisions that the hub created and that nothing needs. Each history lists the revisions of one
// package, oldest first.
func expired(
	histories [][]*packagev1alpha1.PackageRevision, limit int, spaces map[string]*changev1alpha1.Space, orders []*changev1alpha1.ChangeOrder,
) []*packagev1alpha1.PackageRevision {
	open := map[string]bool{}    // unfinished orders, and the orders that they roll back
	stopped := map[string]bool{} // their revisions get the StoppedLabel only when the order is deleted
	for _, order := range orders {
		stopped[order.Name] = gate.Stopped(order) != ""
		if !order.Status.Phase.HasEnded() {
			open[order.Name], open[cmp.Or(order.Spec.Reverts, order.Name)] = true, true
		}
	}
	inUse := map[string]bool{}
	for _, order := range orders {
		if open[order.Name] {
			inUse[order.Spec.PackageRevision], inUse[order.Status.PackageRevision] = true, true
		}
	}
	for _, space := range spaces {
		if release := space.Status.Release; release != nil {
			inUse[release.PackageRevision] = true
		}
		if status := space.Status.Git; status != nil {
			inUse[status.PackageRevision] = true
		}
	}
	var candidates []*packagev1alpha1.PackageRevision
	var needed []string
	for _, history := range histories {
		// However many changes have failed in between, a rollback of the next change returns to the newest good revision, and a
		// rollback of that one to the good one before it.
		good := slices.DeleteFunc(slices.Clone(history), func(revision *packagev1alpha1.PackageRevision) bool {
			order := revision.Labels[changev1alpha1.OrderLabel]
			return revision.Labels[changev1alpha1.StoppedLabel] != "" || stopped[order] || open[order]
		})
		for _, revision := range good[max(len(good)-2, 0):] {
			needed = append(needed, revision.Name)
		}
		for i, revision := range history {
			order, isRecent := revision.Labels[changev1alpha1.OrderLabel], i >= len(history)-limit
			// A rollback needs a revision's inputs. For the base, only an open order can need them.
			if inUse[revision.Name] && !isRecent || open[order] || isRecent && order != "" {
				needed = append(needed, packagerevision.NamedBy(revision.Spec.Tasks)...)
			}
			if !isRecent && !inUse[revision.Name] && !open[order] && revision.Status.Downstreams == 0 && (order != "" || isFromSource(revision)) {
				candidates = append(candidates, revision)
			}
		}
	}
	return slices.DeleteFunc(candidates, func(revision *packagev1alpha1.PackageRevision) bool { return packagerevision.IsNamed(revision, needed) })
}
