// Package approval withdraws the approval of an unpublished package revision. A lingering approval would publish the
// revision whenever the obstacle clears, long after the approver saw it fail. Start with Withdraw.
package approval

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Annotation holds the reason why the hub withdrew an approval. It is written together with the withdrawal, and removed when the
// revision is approved again or rejected.
const Annotation = "package.wheelwright.dev/approval-withdrawn"

// IsPending reports whether a revision is approved and not published yet.
func IsPending(revision *v1alpha1.PackageRevision) bool {
	return revision.Spec.Lifecycle == v1alpha1.Published && revision.Status.Lifecycle == v1alpha1.Proposed
}

// Reason returns why the hub withdrew the approval of a proposed revision, or "".
func Reason(revision *v1alpha1.PackageRevision) string {
	if revision.Spec.Lifecycle != v1alpha1.Proposed {
		return ""
	}
	return revision.Annotations[Annotation]
}

// Withdrawn returns a copy of the revision that is proposed again. The reason is empty if the approver withdraws.
func Withdrawn(revision *v1alpha1.PackageRevision, reason string) *v1alpha1.PackageRevision {
	next := revision.DeepCopy()
	next.Spec.Lifecycle, next.Spec.Approval = v1alpha1.Proposed, nil
	if reason != "" {
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, Annotation, reason)
	}
	return next
}

// Withdraw resets a pending revision to Proposed. It returns a conflict if the revision has changed, for example by
// being published.
func Withdraw(ctx context.Context, hubClient client.Client, revision *v1alpha1.PackageRevision, reason string) error {
	err := hubClient.Patch(ctx, Withdrawn(revision, reason), client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("withdrawing the approval of PackageRevision %s: %w", revision.Name, err)
	}
	return nil
}
