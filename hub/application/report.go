package application

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// reportErrors records the errors of a reconciler as Events. Some end a reconcile before it writes the status, and tenants cannot read the
// hub's log.
func (r *Reconciler) reportErrors(inner reconcile.Func) reconcile.Func {
	return func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		result, err := inner(ctx, request)
		isRace := apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
		if app := (&corev1alpha1.Application{}); err != nil && !isRace && r.hubClient.Get(ctx, request.NamespacedName, app) == nil {
			r.recorder.Event(app, corev1.EventTypeWarning, condition.ReasonProgressing, condition.Message("Retrying after an error: "+err.Error()))
		}
		return result, err
	}
}
