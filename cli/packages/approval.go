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

// withdraw takes back an approval whose command has failed, so that the revision is not published later. If the hub was faster, it returns
// the published revision and no error.
func (h Hub) withdraw(ctx context.Context, approved *v1alpha1.PackageRevision, failure error) (*v1alpha1.PackageRevision, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTimeout)
	defer cancel()
	now, isOurs := &v1alpha1.PackageRevision{}, false
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		now = &v1alpha1.PackageRevision{}
		if err := h.Client.Get(ctx, client.ObjectKeyFromObject(approved), now); err != nil {
			return err
		}
		isOurs = now.UID == approved.UID && equality.Semantic.DeepEqual(now.Spec.Approval, approved.Spec.Approval)
		if !isOurs || !approval.IsPending(now) {
			return nil
		}
		return approval.Withdraw(ctx, h.Client, now, "")
	})
	switch {
	case apierrors.IsNotFound(err), err == nil && !isOurs:
		return nil, failure
	case err != nil:
		return nil, errors.Join(failure, fmt.Errorf("the approval may still publish it: delete PackageRevision %s to prevent that: %w", approved.Name, err))
	case now.Status.PublishTimestamp != nil:
		return now, nil
	}
	return nil, fmt.Errorf("%w; the approval is withdrawn, and the revision stays proposed", failure)
}
