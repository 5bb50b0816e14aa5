package ocm

import (
	"context"
	"fmt"

	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

const (
	parentIndex    = "dispatch.parent"
	ownerIndex     = "dispatch.owner"
	namespaceIndex = "dispatch.clusterNamespace"
)

// Trim drops what is never read back from a work before a cache keeps it: the manifests, their configs and the bookkeeping of field managers.
// A hub with a thousand clusters would otherwise hold every manifest of every work in memory.
func Trim(object any) (any, error) {
	work, ok := object.(*workv1.ManifestWork)
	if !ok {
		return object, nil
	}
	work.ManagedFields = nil
	work.Spec = workv1.ManifestWorkSpec{}
	return work, nil
}

// indexes of works, by name.
var indexes = map[string]client.IndexerFunc{
	askerIndex:     askerKeys,
	parentIndex:    func(work client.Object) []string { return []string{work.GetAnnotations()[dispatch.ParentAnnotation]} },
	ownerIndex:     func(work client.Object) []string { return []string{work.GetAnnotations()[dispatch.OwnerAnnotation]} },
	namespaceIndex: func(work client.Object) []string { return []string{work.GetLabels()[dispatch.NamespaceLabel]} },
}

// Index registers the lookups of Dispatcher with the cache that its reader reads from.
func Index(ctx context.Context, indexer client.FieldIndexer) error {
	for name, read := range indexes {
		if err := indexer.IndexField(ctx, &workv1.ManifestWork{}, name, read); err != nil {
			return fmt.Errorf("indexing works by %s: %w", name, err)
		}
	}
	return nil
}
