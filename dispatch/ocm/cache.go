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

// indexes maps the name of each work index to its extractor.
var indexes = map[string]client.IndexerFunc{
	askerIndex:     askerKeys,
	requestIndex:   func(work client.Object) []string { return indexed(work.GetAnnotations()[requestAnnotation]) },
	parentIndex:    func(work client.Object) []string { return indexed(work.GetAnnotations()[dispatch.ParentAnnotation]) },
	ownerIndex:     func(work client.Object) []string { return indexed(work.GetAnnotations()[dispatch.OwnerAnnotation]) },
	namespaceIndex: func(work client.Object) []string { return []string{work.GetLabels()[dispatch.NamespaceLabel]} },
}

// indexed leaves works without a value out of an index.
func indexed(value string) []string {
	if value == "" {
		return nil
	}
	return []string{value}
}

// Index registers the field indexes that a Dispatcher needs in its cache.
func Index(ctx context.Context, indexer client.FieldIndexer) error {
	for name, extract := range indexes {
		if err := indexer.IndexField(ctx, &workv1.ManifestWork{}, name, extract); err != nil {
			return fmt.Errorf("indexing works by %s: %w", name, err)
		}
	}
	return nil
}
