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

// AwaitsConsumer tells whether live is a PersistentVolumeClaim that is bound only once a pod uses it. Such a claim is as it should
// be: the pod may be of a Component that waits for this one. Whether the volume comes shows in the health of that pod.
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
		return false, nil // the claim's own status says the rest
	}
	if err != nil {
		return false, fmt.Errorf("reading StorageClass %s: %w", name, err)
	}
	return class.Object["volumeBindingMode"] == string(storagev1.VolumeBindingWaitForFirstConsumer), nil
}
