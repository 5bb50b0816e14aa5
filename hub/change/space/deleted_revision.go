package space

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// deletedRevisions records who deletes a published revision of a gated Space. It is a separate controller, since the finalizer must also
// be removed if the Space is gone.
type deletedRevisions struct {
	*Reconciler
	spaces spaceindex.Index
}

func (d deletedRevisions) setup(mgr ctrl.Manager) error {
	err := ctrl.NewControllerManagedBy(mgr).
		Named("deletedrevisions").
		For(&packagev1alpha1.PackageRevision{}, builder.WithPredicates(predicate.NewPredicateFuncs(awaitsRecord))).
		Complete(d)
	if err != nil {
		return fmt.Errorf("setting up the controller that records deleted revisions: %w", err)
	}
	return nil
}

func awaitsRecord(revision client.Object) bool {
	return !revision.GetDeletionTimestamp().IsZero() && controllerutil.ContainsFinalizer(revision, changev1alpha1.RecordFinalizer)
}

// Reconcile writes the records and removes the finalizer.
func (d deletedRevisions) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	revision := &packagev1alpha1.PackageRevision{}
	if err := d.hubClient.Get(ctx, request.NamespacedName, revision); err != nil || !awaitsRecord(revision) {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	for _, space := range d.spaces.Of(ctx, revision) {
		if !space.IsGated() || revision.Status.Lifecycle != packagev1alpha1.DeletionProposed { // only the hub deletes without a proposal
			continue
		}
		err := d.record(ctx, &space, []entry{{
			typ: changev1alpha1.RecordBypassed, user: revision.Annotations[changev1alpha1.ChangedByAnnotation], key: "deleted " + string(revision.UID), revision: revision,
			message: fmt.Sprintf("deleted revision %d of Space %s", revision.Status.Revision, space.Name),
		}})
		if err != nil {
			return ctrl.Result{}, err
		}
	}
	next := revision.DeepCopy()
	controllerutil.RemoveFinalizer(next, changev1alpha1.RecordFinalizer)
	return owner.RequeueOnConflict(client.IgnoreNotFound(d.hubClient.Patch(ctx, next, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{}))))
}
