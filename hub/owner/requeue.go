package owner

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Requeue returns a result that requeues after wait or at deadline, whichever comes first. A zero wait or deadline is
// ignored.
func Requeue(wait time.Duration, deadline, now time.Time) reconcile.Result {
	if !deadline.IsZero() {
		if until := max(deadline.Sub(now), time.Millisecond); wait == 0 || until < wait {
			wait = until
		}
	}
	return reconcile.Result{RequeueAfter: wait}
}

// RequeueOnConflict turns a conflict into a quick requeue, and returns any other error. A conflict only means that the
// cache is stale, so it is not worth reporting.
func RequeueOnConflict(err error) (reconcile.Result, error) {
	if apierrors.IsConflict(err) {
		return reconcile.Result{RequeueAfter: 5 * time.Millisecond}, nil
	}
	return reconcile.Result{}, err
}
