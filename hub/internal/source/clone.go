package source

import (
	"context"
	"fmt"
	"math"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// clone takes the next step to publish a clone of the upstream as the first revision of the Space's package.
func (r *Reconciler) clone(ctx context.Context, f *facts) (readiness, error) {
	if newest(f.revisions, nil) != nil {
		return readinessf(condition.ReasonPublished, "package %s is published", f.space.Spec.Package.Name), r.deleteSuperseded(ctx, f, "", true)
	}
	for i := range f.revisions {
		if other := &f.revisions[i]; !isFromSource(other) {
			return readinessf(condition.ReasonWaiting, "package %s has the unpublished PackageRevision %s: publish or delete it", other.Spec.PackageName, other.Name), nil
		}
	}
	// chain has the revisions of each upstream, up to the base.
	var chain [][]packagev1alpha1.PackageRevision
	base := f.space
	for base.Spec.Upstream != "" {
		upstream := f.spaces[base.Spec.Upstream]
		if upstream == nil {
			return readinessf(condition.ReasonWaiting, "there is no Space %s to clone", base.Spec.Upstream), nil
		}
		if len(chain) == len(f.spaces) {
			return readinessf(condition.ReasonInvalidSource, "the upstreams of Space %s form a cycle", f.space.Name), nil
		}
		revisions, err := r.revisionsOf(ctx, upstream)
		if err != nil {
			return readiness{}, err
		}
		chain, base = append(chain, revisions), upstream
	}
	if len(chain) > 0 && f.awaitsParts(base, chain[len(chain)-1]) {
		return readinessf(condition.ReasonWaiting, "Space %s has not published the paths and values files of its variants yet", base.Name), nil
	}
	orders, err := r.ordersOf(ctx, base)
	if err != nil {
		return readiness{}, err
	}
	from := chooseOriginal(chain, provenNumber(orders))
	if from == nil {
		return readinessf(condition.ReasonWaiting, "Space %s has no published revision to clone yet", f.space.Spec.Upstream), nil
	}
	return r.publish(ctx, f, newRevision(f.space, fmt.Sprintf("clone-%d-%.8s", from.Status.Revision, from.UID), packagev1alpha1.Task{
		Type:  packagev1alpha1.TaskTypeClone,
		Clone: &packagev1alpha1.PackageCloneTaskSpec{Upstream: packagev1alpha1.UpstreamPackage{UpstreamRef: &packagev1alpha1.PackageRevisionRef{Name: from.Name}}},
	}), nil)
}

// ordersOf returns the ChangeOrders of some Spaces of one namespace. They belong to the cache.
func (r *Reconciler) ordersOf(ctx context.Context, spaces ...*changev1alpha1.Space) ([]*changev1alpha1.ChangeOrder, error) {
	all := &changev1alpha1.ChangeOrderList{}
	if err := r.hubClient.List(ctx, all, client.InNamespace(spaces[0].Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing ChangeOrders: %w", err)
	}
	var orders []*changev1alpha1.ChangeOrder
	for i := range all.Items {
		if slices.ContainsFunc(spaces, func(space *changev1alpha1.Space) bool { return space.Name == all.Items[i].Spec.Space }) {
			orders = append(orders, &all.Items[i])
		}
	}
	return orders, nil
}

// provenNumber returns the highest base revision that a new variant may start with. A change that has no order yet, is
// in progress, has failed or was rolled back must not bypass the gates this way.
func provenNumber(orders []*changev1alpha1.ChangeOrder) int64 {
	reverted := map[string]bool{}
	for _, order := range orders {
		reverted[order.Spec.Reverts] = true
	}
	isProven := func(order *changev1alpha1.ChangeOrder) bool {
		return !reverted[order.Name] && (order.Status.Phase == changev1alpha1.PhaseComplete || order.Status.Phase == changev1alpha1.PhaseUnverified)
	}
	proven, unproven := int64(0), int64(math.MaxInt64)
	for _, order := range orders {
		if order.Spec.Reverts == "" && isProven(order) {
			proven = max(proven, order.Status.RevisionNumber)
		}
	}
	for _, order := range orders {
		if order.Spec.Reverts == "" && order.Status.RevisionNumber > proven {
			unproven = min(unproven, order.Status.RevisionNumber)
		}
	}
	switch {
	case proven > 0:
		return proven
	case unproven == math.MaxInt64:
		return unproven
	}
	return unproven - 1
}

// chooseOriginal returns the newest revision of the first upstream that comes from a revision of the base up to limit, or else its oldest.
func chooseOriginal(chain [][]packagev1alpha1.PackageRevision, limit int64) *packagev1alpha1.PackageRevision {
	found := newest(chain[0], func(revision *packagev1alpha1.PackageRevision) bool {
		if revision.Labels[changev1alpha1.StoppedLabel] != "" {
			return false
		}
		for _, revisions := range chain[1:] {
			name := revision.Status.Upstream
			if revision = newest(revisions, func(candidate *packagev1alpha1.PackageRevision) bool { return candidate.Name == name }); revision == nil {
				return limit == math.MaxInt64
			}
		}
		return revision.Status.Revision <= limit
	})
	if published := byNumber(chain[0]); found == nil && len(published) > 0 {
		return published[0]
	}
	return found
}
