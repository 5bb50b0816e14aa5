package health

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AwaitsConsumer reports whether live is a PersistentVolumeClaim that binds only once a pod uses it. Such a claim
// counts as healthy, because the pod may belong to a Component that depends on this one. A provisioning failure then
// shows in that pod's health.
func AwaitsConsumer(ctx context.Context, reader client.Reader, live *unstructured.Unstructured) (bool, error) {
	if live == nil || live.GroupVersionKind() != corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim") {
		return false, nil
	}
	phase, _, _ := unstructured.NestedString(live.Object, "status", "phase")
	name, _, _ := unstructured.NestedString(live.Object, "spec", "storageClassName")
	if phase != string(corev1.ClaimPending) || name == "" {
		return false, nil
	}
	class := &unstructured.Unstructured{}
	class.SetGroupVersionKind(storagev1.SchemeGroupVersion.WithKind("StorageClass"))
	err := reader.Get(ctx, client.ObjectKey{Name: name}, class)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return false, nil // fall back to the claim's own status
	}
	if err != nil {
		return false, fmt.Errorf("reading StorageClass %s: %w", name, err)
	}
	return class.Object["volumeBindingMode"] == string(storagev1.VolumeBindingWaitForFirstConsumer), nil
}
