package packages

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// FreeWorkspace returns draft-N, for the lowest unused N above the revision's number.
func (h Hub) FreeWorkspace(ctx context.Context, after *v1alpha1.PackageRevision) (string, error) {
	found := &v1alpha1.PackageRevisionList{}
	fields := client.MatchingFields{"spec.repository": after.Spec.Repository, "spec.packageName": after.Spec.PackageName}
	if err := fieldlist.List(ctx, h.Client, found, fields, client.InNamespace(h.Namespace)); err != nil {
		return "", fmt.Errorf("listing the revisions of package %s: %w", after.Spec.PackageName, err)
	}
	for number := after.Status.Revision + 1; ; number++ {
		name := fmt.Sprintf("draft-%d", number)
		isUsed := func(other v1alpha1.PackageRevision) bool {
			return other.Spec.WorkspaceName == name || other.Status.Revision == number
		}
		if !slices.ContainsFunc(found.Items, isUsed) {
			return name, nil
		}
	}
}
