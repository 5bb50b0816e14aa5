package component

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// errSuperseded aborts the reconcile of a Component that was modified concurrently.
var errSuperseded = errors.New("the Component was changed meanwhile: the next reconcile continues with it")

// writeStatus writes status if it has changed, and updates component from the response. If the generation has changed
// meanwhile, the status would describe an obsolete spec, so only the workflow progress is written and the error is
// errSuperseded.
func (r *Reconciler) writeStatus(ctx context.Context, component *corev1alpha1.Component, status corev1alpha1.ComponentStatus) error {
	if equality.Semantic.DeepEqual(component.Status, status) {
		return nil
	}
	next := component.DeepCopy()
	next.Status = status
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		patch, err := statusPatch(next)
		if err == nil {
			err = r.spokeClient.Status().Patch(ctx, next, patch)
		}
		if apierrors.IsConflict(err) {
			return cmp.Or(r.rebaseStatus(ctx, component, next), err)
		}
		return err
	})
	if errors.Is(err, errSuperseded) || apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return errSuperseded
	}
	if err != nil {
		return fmt.Errorf("writing the status of Component %s/%s: %w", component.Namespace, component.Name, err)
	}
	r.written.Note(next)
	if next.Generation != component.Generation {
		return errSuperseded
	}
	r.publish(next, eventsBetween(component.Status, next.Status))
	next.Spec = component.Spec // keep the verified spec
	*component = *next
	return nil
}

// rebaseStatus prepares next for a retry after a conflict. Workflow progress is always preserved, because steps may
// have made calls that must not be repeated. It returns errSuperseded if the conflicting write changed the status.
func (r *Reconciler) rebaseStatus(ctx context.Context, component, next *corev1alpha1.Component) error {
	live := &corev1alpha1.Component{}
	if err := r.spokeReader.Get(ctx, client.ObjectKeyFromObject(component), live); err != nil {
		return err
	}
	if live.UID != component.UID || !equality.Semantic.DeepEqual(live.Status, component.Status) {
		return errSuperseded
	}
	if live.Generation != component.Generation { // a deletion also increments it
		done := next.Status
		next.Status = live.Status
		next.Status.Lifecycle, next.Status.Workflow = done.Lifecycle, done.Workflow
		next.Status.WorkflowRun, next.Status.WorkflowRequest, next.Status.HubRequest = done.WorkflowRun, done.WorkflowRequest, done.HubRequest
	}
	next.ObjectMeta = live.ObjectMeta
	return nil
}

// statusPatch returns a JSON patch that replaces the whole status, with optimistic locking. A merge patch would treat
// nulls in workflow state or exports as deletions.
func statusPatch(component *corev1alpha1.Component) (client.Patch, error) {
	body, err := json.Marshal([]map[string]any{
		{"op": "replace", "path": "/metadata/resourceVersion", "value": component.ResourceVersion},
		{"op": "add", "path": "/status", "value": component.Status},
	})
	return client.RawPatch(types.JSONPatchType, body), err
}

// patchMetadata patches the difference between before and after, and updates after from the response.
func (r *Reconciler) patchMetadata(ctx context.Context, before, after *corev1alpha1.Component) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := r.spokeClient.Patch(ctx, after, patch); err != nil {
		return fmt.Errorf("writing the finalizers of Component %s/%s: %w", after.Namespace, after.Name, err)
	}
	r.written.Note(after)
	return nil
}
