package ocm

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

// EnsureNamespace ensures that a work delivers the namespace to the cluster. The work has no owner, and orphans the
// namespace when it is deleted.
func (p *Dispatcher) EnsureNamespace(ctx context.Context, cluster, namespace string) error {
	if namespace == "" {
		return nil
	}
	existing, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: cluster, Name: dispatch.WorkName("Namespace", "", namespace)})
	switch {
	case err != nil:
		return err
	case existing != nil && existing.DeletionTimestamp.IsZero():
		return nil
	case existing != nil:
		return dispatch.ErrTerminating
	}
	if err := p.checkOpen(ctx, cluster); err != nil {
		return err
	}
	packed, err := dispatch.PackNamespace(cluster, namespace)
	if err != nil {
		return err
	}
	if err := p.put(ctx, packed, nil); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("writing the work of namespace %s on cluster %s: %w", namespace, cluster, err)
	}
	return nil
}

// ReleaseNamespace deletes the namespace's work once no other work on the cluster needs it. The namespace itself stays.
// If an owner starts to need it concurrently, its next reconcile recreates the work.
func (p *Dispatcher) ReleaseNamespace(ctx context.Context, cluster, namespace string) error {
	list := &workv1.ManifestWorkList{}
	err := p.hubClient.List(ctx, list, client.InNamespace(cluster), client.MatchingFields{namespaceIndex: namespace})
	if err != nil {
		return fmt.Errorf("listing works that need namespace %s on cluster %s: %w", namespace, cluster, err)
	}
	if len(list.Items) != 1 || list.Items[0].Labels[dispatch.KindLabel] != dispatch.KindNamespace {
		return nil
	}
	return p.Withdraw(ctx, workOf(&list.Items[0]))
}
