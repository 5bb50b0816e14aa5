package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// upstreamIndex indexes Spaces by their direct upstream.
const upstreamIndex = "space/spec.upstream"

func upstreamOf(object client.Object) []string {
	return []string{object.(*changev1alpha1.Space).Spec.Upstream}
}

// protect records changes that bypassed a Space's gates, and then updates its protection, closed windows and pause.
func (r *Reconciler) protect(ctx context.Context, space *changev1alpha1.Space, published []packagev1alpha1.PackageRevision) error {
	related := map[string]*changev1alpha1.Space{space.Name: space}
	if err := r.addUpstreams(ctx, space, related); err != nil {
		return err
	}
	if base := gate.BaseOf(space, related); base != nil && base != space && base.Spec.Workflow != nil {
		if err := r.addDownstreams(ctx, space, related); err != nil {
			return err
		}
	}
	windows, err := r.windows(ctx)
	if err != nil {
		return err
	}
	edits := editsOf(space)
	if err := r.record(ctx, space, slices.Concat(edits, publicationsOf(space, published))); err != nil {
		return err
	}
	next := gate.Protect(space, related, r.enforceWorkflow)
	if next != nil {
		next.TrustedRevision, next.Recorded = trustedRevision(space, next, published), recordedState(space, next, published, len(edits))
	}
	space.Status.Protection = next
	space.Status.ClosedWindows = gate.ClosedWindows(space, gate.Attributes(space, related), windows, r.now())
	space.Status.Pause = nextPause(space, related, r.now())
	return nil
}

// trustedRevision returns the revision that a Space had when it became protected. A new Space trusts none, since anyone
// may have published its package before.
func trustedRevision(space *changev1alpha1.Space, next *changev1alpha1.SpaceProtection, published []packagev1alpha1.PackageRevision) int64 {
	switch newest := newestNumber(published); {
	case !next.Enforced || !next.Gated:
		return 0
	case space.IsProtected():
		return min(space.Status.Protection.TrustedRevision, newest) // revision numbers are reused after a deletion
	case space.Status.Release != nil:
		return min(space.Status.Release.Revision, newest)
	case space.Spec.Target == nil && space.Status.ObservedGeneration > 0:
		return newest
	}
	return 0
}

func newestNumber(published []packagev1alpha1.PackageRevision) int64 {
	for _, revision := range slices.Backward(published) {
		if revision.Status.PublishTimestamp != nil {
			return revision.Status.Revision
		}
	}
	return 0
}

func (r *Reconciler) addUpstreams(ctx context.Context, space *changev1alpha1.Space, found map[string]*changev1alpha1.Space) error {
	for name := space.Spec.Upstream; name != "" && found[name] == nil; name = found[name].Spec.Upstream {
		upstream := &changev1alpha1.Space{}
		if err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: name}, upstream); err != nil {
			return client.IgnoreNotFound(fmt.Errorf("reading Space %s: %w", name, err))
		}
		found[name] = upstream
	}
	return nil
}

// addDownstreams adds the transitive downstreams of a Space to found. They belong to the cache.
func (r *Reconciler) addDownstreams(ctx context.Context, space *changev1alpha1.Space, found map[string]*changev1alpha1.Space) error {
	direct := &changev1alpha1.SpaceList{}
	if err := r.hubClient.List(ctx, direct, client.InNamespace(space.Namespace), client.MatchingFields{upstreamIndex: space.Name}, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing the variants of Space %s: %w", space.Name, err)
	}
	for i := range direct.Items {
		if variant := &direct.Items[i]; found[variant.Name] == nil {
			found[variant.Name] = variant
			if err := r.addDownstreams(ctx, variant, found); err != nil {
				return err
			}
		}
	}
	return nil
}

// requestsForRelated maps a Space to the other Spaces whose protection depends on it.
func (r *Reconciler) requestsForRelated(ctx context.Context, object client.Object) (requests []reconcile.Request) {
	space := object.(*changev1alpha1.Space)
	related := map[string]*changev1alpha1.Space{space.Name: space}
	if err := errors.Join(r.addUpstreams(ctx, space, related), r.addDownstreams(ctx, space, related)); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the related Spaces", "space", client.ObjectKeyFromObject(space)) // the cache is shutting down
	}
	for name, other := range related {
		if name != space.Name && other.Spec.Upstream != "" {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(other)})
		}
	}
	return requests
}

// withGatedStages returns the annotations of a released object, with the mark by which the admission policy protects it.
func withGatedStages(space *changev1alpha1.Space, annotations map[string]string) map[string]string {
	if delete(annotations, changev1alpha1.GatedStagesAnnotation); !space.IsProtected() {
		return annotations
	}
	return labels.Merge(annotations, labels.Set{changev1alpha1.GatedStagesAnnotation: strings.Join(space.Status.Protection.Stages, ",")})
}

// describeGate explains why a protected Space does not release a revision, and how to promote it.
func (r *Reconciler) describeGate(ctx context.Context, space *changev1alpha1.Space) (string, error) {
	protection, base := space.Status.Protection, &changev1alpha1.Space{}
	if err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: protection.Base}, base); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("reading Space %s: %w", protection.Base, err)
	}
	advice := fmt.Sprintf("wheel changeorder create ORDER --space %s --to %s -n %s", protection.Base, cmp.Or(protection.Stage, protection.Stages[0]), space.Namespace)
	if base.Spec.AutomaticOrders != nil && space.Owner() != "" { // other variants that are added later get no order
		advice = fmt.Sprintf("see the orders of Space %s with wheel get changeorder -n %s", protection.Base, space.Namespace)
	}
	return fmt.Sprintf("it has not passed the gate of %s: %s", gate.NameStages(protection.Stages), advice), nil
}
