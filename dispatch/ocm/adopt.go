package ocm

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// ownerKinds are the API versions of all kinds that own works.
var ownerKinds = map[string]schema.GroupVersion{
	"Application": corev1alpha1.GroupVersion, "ValdOperatorRelease": valdv1.GroupVersion, dispatch.AddonOwner: addonv1alpha1.GroupVersion,
}

// adopt transfers a work to owner if it belongs to a deleted object of the same kind and name, and returns the updated
// work. Otherwise it returns nil. Such works remain after a backup is restored with new UIDs, or a finalizer is removed
// manually. Nothing changes on the cluster.
func (p *Dispatcher) adopt(ctx context.Context, owner dispatch.Owner, work *workv1.ManifestWork) (*workv1.ManifestWork, error) {
	previous, ok := dispatch.ParseOwner(work)
	if !ok || previous.String() != owner.String() {
		return nil, nil
	}
	// Confirm that owner is the current holder of the name: the cached object may itself have been replaced.
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(ownerKinds[owner.Kind].WithKind(owner.Kind))
	live, err := get(ctx, p.hubReader, types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}, live)
	if err != nil {
		return nil, fmt.Errorf("reading %s before it takes over the works of its predecessor: %w", owner, err)
	}
	if live == nil || live.UID != owner.UID {
		return nil, nil
	}
	adopted := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: work.Namespace, Name: work.Name}}
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"labels":{%q:%q}}}`, work.UID, dispatch.OwnerUIDLabel, owner.UID)
	if err := p.hubClient.Patch(ctx, adopted, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return nil, fmt.Errorf("taking over work %s/%s for %s: %w", work.Namespace, work.Name, owner, err)
	}
	return adopted, nil
}
