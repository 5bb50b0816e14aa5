package ocm

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/capability"
)

func sharesDefinitions(work metav1.Object) bool {
	name, _ := dispatch.DefinitionsOf(work)
	return name != ""
}

// shouldShare decides the format of a write. A work that is only re-signed keeps its format, if the agent still supports it.
func (p *Dispatcher) shouldShare(ctx context.Context, d dispatch.Delivery, existing *workv1.ManifestWork) (bool, error) {
	if existing != nil && isOf(existing, d.Content) {
		d.ShareDefinitions = sharesDefinitions(existing)
	}
	if !d.ShareDefinitions || p.ring() == nil {
		return false, nil
	}
	cluster, err := get(ctx, p.hubClient, types.NamespacedName{Name: d.Cluster}, &clusterv1.ManagedCluster{})
	if err != nil {
		return false, fmt.Errorf("reading ManagedCluster %s: %w", d.Cluster, err)
	}
	return len(capability.Missing(capability.ClaimOf(cluster), capability.SharedDefinitions)) == 0, nil
}

// deliverDefinitions creates the work of a delivery's shared definitions, unless another Component has just caused that.
func (p *Dispatcher) deliverDefinitions(ctx context.Context, d dispatch.Delivery) error {
	return p.createChunk(ctx, types.NamespacedName{Namespace: d.Cluster, Name: d.DefinitionsWorkName()},
		func() (*unstructured.Unstructured, error) { return dispatch.PackDefinitions(d) })
}

// UsersOfDefinitions returns the works that refer to a work with shared definitions. The reader must be a cache with Index. The works
// must not be changed.
func UsersOfDefinitions(ctx context.Context, hubCache client.Reader, definitions metav1.Object) ([]workv1.ManifestWork, error) {
	works, err := worksOfNamespace(ctx, hubCache, definitions.GetNamespace(), definitions.GetLabels()[dispatch.NamespaceLabel])
	return slices.DeleteFunc(works, func(work workv1.ManifestWork) bool {
		name, _ := dispatch.DefinitionsOf(&work)
		return name != definitions.GetName()
	}), err
}

func worksOfNamespace(ctx context.Context, hubCache client.Reader, cluster, namespace string) ([]workv1.ManifestWork, error) {
	list := &workv1.ManifestWorkList{}
	err := hubCache.List(ctx, list, client.InNamespace(cluster), client.MatchingFields{namespaceIndex: namespace}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("listing the works of namespace %s on cluster %s: %w", namespace, cluster, err)
	}
	return list.Items, nil
}

// unusedDefinitions returns the shared definitions among the works of one namespace on one cluster that can be deleted. None can while a
// Component that has used some is not applied, since the cluster may still have its previous revision.
func unusedDefinitions(works []workv1.ManifestWork) []dispatch.Work {
	used := map[string]bool{}
	for i := range works {
		name, _ := dispatch.DefinitionsOf(&works[i])
		used[name] = true
	}
	var unused []dispatch.Work
	for i := range works {
		if work := &works[i]; dispatch.IsDefinitions(work) && work.DeletionTimestamp.IsZero() && !used[work.Name] {
			unused = append(unused, workOf(work))
		}
	}
	for i := 0; len(unused) > 0 && i < len(works); i++ {
		_, hasShared := dispatch.DefinitionsOf(&works[i])
		if state := dispatch.StateOf(&works[i], false); hasShared && !state.Deleting && !state.Applied {
			return nil
		}
	}
	return unused
}

// collectDefinitions deletes the unused definitions of a namespace on a cluster. If a Component needs them again at this very moment,
// the deletion wakes its owner, which delivers them again.
func (p *Dispatcher) collectDefinitions(ctx context.Context, cluster, namespace string) error {
	cached, err := worksOfNamespace(ctx, p.hubClient, cluster, namespace)
	if err != nil || len(unusedDefinitions(cached)) == 0 {
		return err
	}
	live := &workv1.ManifestWorkList{}
	if err := p.hubReader.List(ctx, live, client.InNamespace(cluster), client.MatchingLabels{dispatch.NamespaceLabel: namespace}); err != nil {
		return fmt.Errorf("confirming that definitions of namespace %s are unused on cluster %s: %w", namespace, cluster, err)
	}
	for _, work := range unusedDefinitions(live.Items) {
		if err := p.Withdraw(ctx, work); err != nil {
			return err
		}
	}
	return nil
}

// setupDefinitions adds the controller that deletes unused definitions. A request names a cluster and a namespace.
func setupDefinitions(mgr ctrl.Manager, p *Dispatcher) error {
	namespace := func(ctx context.Context, work client.Object) []reconcile.Request {
		if _, hasShared := dispatch.DefinitionsOf(work); !hasShared && !dispatch.IsDefinitions(work) {
			return nil
		}
		return neededNamespace(ctx, work)
	}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("definitions-work").
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(namespace)).
		Complete(reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			return reconcile.Result{}, p.collectDefinitions(ctx, request.Namespace, request.Name)
		}))
	if err != nil {
		return fmt.Errorf("setting up the controller of shared definitions: %w", err)
	}
	return nil
}
