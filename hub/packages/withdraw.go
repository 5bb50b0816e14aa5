package packages

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/task"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// refusalOf returns why the guard refuses the approval of a revision, or "". Only an order's own revisions wait with their approval, since
// they are deleted when the order ends.
func refusalOf(revision *v1alpha1.PackageRevision, failure error) string {
	var held engine.HeldError
	if revision.Labels[changev1alpha1.OrderLabel] != "" || !errors.As(failure, &held) {
		return ""
	}
	return held.Reason
}

// freeNumber rolls back the partial publication of a revision whose approval was withdrawn: its tag, its published
// contents and its number.
func (r *Reconciler) freeNumber(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	repository, err := r.repositoryOf(ctx, revision)
	if err != nil {
		return err
	}
	if repository.Spec.Git != nil {
		// A server that refuses these credentials has not accepted the tag either.
		if err := r.git.remove(ctx, repository, revision); err != nil && !cannotRemove(err) {
			return task.Retriable(fmt.Errorf("its approval was withdrawn, and the hub has yet to check that git has no tag for it: %w", err))
		}
	}
	stored := &v1alpha1.PackageRevisionResources{}
	err = r.git.hubReader.Get(ctx, client.ObjectKey{Namespace: revision.Namespace, Name: publishedName(revision)}, stored)
	if err == nil && metav1.IsControlledBy(stored, revision) {
		err = r.engine.Store.Delete(ctx, stored.Namespace, stored.Name)
	}
	if client.IgnoreNotFound(err) != nil {
		return task.Retriable(fmt.Errorf("freeing revision number %d: %w", revision.Status.Revision, err))
	}
	revision.Status.Revision = 0
	return nil
}
