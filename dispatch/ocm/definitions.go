package ocm

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
)

func sharesDefinitions(work metav1.Object) bool {
	name, _ := dispatch.DefinitionsOf(work)
	return name != ""
}

// shouldShare decides the format of a write. A work that is only re-signed keeps its format, if the agent still supports it.
func (p *Dispatcher) shouldShare(ctx context.Context, d dispatch.Delivery, existing *workv1.ManifestWork) (bool, error) {
	if existing != nil && hasContent(existing, d.Content) {
		d.ShareDefinitions = sharesDefinitions(existing)
	}
	if !d.ShareDefinitions || p.ring() == nil {
		return false, nil
	}
	return p.agentHas(ctx, d.Cluster, capability.SharedDefinitions)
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
