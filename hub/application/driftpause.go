package application

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// requestsForDriftPause maps a request that pauses drift repair to its Application. Its expiry is an event too, since the request then ends.
func (r *Reconciler) requestsForDriftPause(_ context.Context, request client.Object) []reconcile.Request {
	spec := request.(*corev1alpha1.WorkflowRequest).Spec
	if spec.Action != corev1alpha1.ActionPauseDriftRepair {
		return nil
	}
	requests := []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: request.GetNamespace(), Name: spec.Application}}}
	r.engine.NoticeAll(requests)
	return requests
}

func (r *Reconciler) setDriftPause(ctx context.Context, app *corev1alpha1.Application, status *corev1alpha1.ApplicationStatus) error {
	requests := &corev1alpha1.WorkflowRequestList{}
	if err := r.hubClient.List(ctx, requests, client.InNamespace(app.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		status.DriftPause = app.Status.DriftPause
		return fmt.Errorf("listing the WorkflowRequests of Application %s: %w", app.Name, err)
	}
	status.DriftPause = action.DriftPauseOf(app, requests.Items)
	return nil
}
