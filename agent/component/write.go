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

// errSuperseded ends a pass over a Component that somebody wrote to meanwhile.
var errSuperseded = errors.New("the Component was changed meanwhile: the next reconcile continues with it")

// writeStatus makes status the Component's, when it is not that already; component becomes what the API server answers. It does so only for
// the generation that component is of: a status of a spec that is not there any more would be a lie. Of such a status, only what was done is
// kept, and the error is errSuperseded.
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
			return cmp.Or(r.catchUp(ctx, component, next), err)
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
	next.Spec = component.Spec // which may be what was signed, in the place of what is shown
	*component = *next
	return nil
}

// catchUp makes next what is to be written after somebody wrote to component meanwhile. A workflow may have made calls that must not be made
// again, so that what is known of them is kept whatever was written. The error is errSuperseded where somebody else wrote a status.
func (r *Reconciler) catchUp(ctx context.Context, component, next *corev1alpha1.Component) error {
	live := &corev1alpha1.Component{}
	if err := r.spokeReader.Get(ctx, client.ObjectKeyFromObject(component), live); err != nil {
		return err
	}
	if live.UID != component.UID || !equality.Semantic.DeepEqual(live.Status, component.Status) {
		return errSuperseded
	}
	if live.Generation != component.Generation { // as that of a Component whose deletion has begun
		done := next.Status
		next.Status = live.Status
		next.Status.Lifecycle, next.Status.Workflow = done.Lifecycle, done.Workflow
		next.Status.WorkflowRun, next.Status.WorkflowRequest, next.Status.HubRequest = done.WorkflowRun, done.WorkflowRequest, done.HubRequest
	}
	next.ObjectMeta = live.ObjectMeta
	return nil
}

// statusPatch puts the whole status in the place of the one that the API server has at that resource version, and at no other. In a merge
// patch, each null that a workflow or an export has would stand for a field that is to go.
func statusPatch(component *corev1alpha1.Component) (client.Patch, error) {
	body, err := json.Marshal([]map[string]any{
		{"op": "replace", "path": "/metadata/resourceVersion", "value": component.ResourceVersion},
		{"op": "add", "path": "/status", "value": component.Status},
	})
	return client.RawPatch(types.JSONPatchType, body), err
}

// patchMetadata writes the difference from before to after, which becomes what the API server answers.
func (r *Reconciler) patchMetadata(ctx context.Context, before, after *corev1alpha1.Component) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := r.spokeClient.Patch(ctx, after, patch); err != nil {
		return fmt.Errorf("writing the finalizers of Component %s/%s: %w", after.Namespace, after.Name, err)
	}
	r.written.Note(after)
	return nil
}
