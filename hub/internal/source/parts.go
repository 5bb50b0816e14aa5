package source

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// parts returns what the Space and its variants select of its package, or nil if all deliver the whole.
func (f *facts) parts() []manifestset.Part { return gitsource.Of(f.space, f.spaces).Parts }

// awaitsParts reports whether a base is about to publish the files that its variants have begun to select. A clone made now would lack them.
func (f *facts) awaitsParts(base *changev1alpha1.Space, revisions []packagev1alpha1.PackageRevision) bool {
	parts := manifestset.HashParts((&facts{space: base, spaces: f.spaces}).parts())
	if base.Spec.Git == nil || parts == "" {
		return false
	}
	ready, status := meta.FindStatusCondition(base.Status.Conditions, condition.SourceReady), base.Status.Git
	switch {
	case ready == nil || status == nil || ready.Reason == condition.ReasonProgressing:
		return true
	case status.Parts != parts:
		return ready.Reason != condition.ReasonGitFailed
	}
	isRead := func(revision packagev1alpha1.PackageRevision) bool {
		return revision.Name == status.PackageRevision && isPublished(&revision)
	}
	return isReady(base) && !slices.ContainsFunc(revisions, isRead) // stale cache
}

// requestsForVariant maps a variant to its base if the base follows git, since the base reads the paths that its
// variants select.
func (r *Reconciler) requestsForVariant(ctx context.Context, object client.Object) []reconcile.Request {
	space, seen := object.(*changev1alpha1.Space), sets.New[string]()
	for space.Spec.Upstream != "" && !seen.Has(space.Name) {
		seen.Insert(space.Name)
		upstream := &changev1alpha1.Space{}
		if r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: space.Spec.Upstream}, upstream) != nil {
			return nil // it is reconciled when it appears
		}
		space = upstream
	}
	if space.Spec.Git == nil || len(seen) == 0 {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKeyFromObject(space)}}
}

// waitingClones returns the Spaces in an object's namespace that have yet to clone their upstream.
func (r *Reconciler) waitingClones(ctx context.Context, object client.Object) []reconcile.Request {
	return requests.ForList[*changev1alpha1.Space](ctx, r.hubClient, &changev1alpha1.SpaceList{}, nil,
		client.InNamespace(object.GetNamespace()), client.MatchingFields{waitingIndex: "true"})
}

// buildChanged passes the updates of a base that can end awaitsParts.
func buildChanged() predicate.Predicate {
	state := func(object client.Object) string {
		space := object.(*changev1alpha1.Space)
		ready := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady)
		if ready == nil || space.Status.Git == nil {
			return ""
		}
		return ready.Reason + " " + space.Status.Git.Parts
	}
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool { return state(e.ObjectOld) != state(e.ObjectNew) },
	}
}
