package packages

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// withdrawTimeout bounds the withdrawal, which mostly runs after the command's own deadline.
const withdrawTimeout = 15 * time.Second

// withdraw revokes the approval of a failed command, so that the revision is not published later. If the hub has
// already published it, it returns the revision and no error.
func (h Hub) withdraw(ctx context.Context, approved *v1alpha1.PackageRevision, failure error) (*v1alpha1.PackageRevision, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTimeout)
	defer cancel()
	current, isOurs := &v1alpha1.PackageRevision{}, false
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		current = &v1alpha1.PackageRevision{}
		if err := h.Client.Get(ctx, client.ObjectKeyFromObject(approved), current); err != nil {
			return err
		}
		isOurs = current.UID == approved.UID && equality.Semantic.DeepEqual(current.Spec.Approval, approved.Spec.Approval)
		if !isOurs || !approval.IsPending(current) {
			return nil
		}
		return approval.Withdraw(ctx, h.Client, current, "")
	})
	switch {
	case apierrors.IsNotFound(err), err == nil && !isOurs:
		return nil, failure
	case err != nil:
		return nil, errors.Join(failure, fmt.Errorf("the approval may still publish it: delete PackageRevision %s to prevent that: %w", approved.Name, err))
	case current.Status.PublishTimestamp != nil:
		return current, nil
	}
	return nil, fmt.Errorf("%w; the approval is withdrawn, and the revision stays proposed", failure)
}
