// Package spaceindex finds the Spaces of a package in the manager's cache: New adds the index, and Index.Of queries it.
// Every revision causes an event at startup, so listing the namespace for each would take quadratic time.
package spaceindex

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Index is an index of Spaces by their package.
type Index struct {
	cache client.Reader
	field string
}

// New adds an index for one controller. Controllers can be set up independently, and a cache rejects a second index of the same name.
func New(indexer client.FieldIndexer, cache client.Reader, controller string) (Index, error) {
	index := Index{cache: cache, field: controller + "/spec.package"}
	err := indexer.IndexField(context.Background(), &changev1alpha1.Space{}, index.field, func(object client.Object) []string {
		pkg := object.(*changev1alpha1.Space).Spec.Package
		return []string{key(pkg.Repository, pkg.Name)}
	})
	if err != nil {
		return Index{}, fmt.Errorf("indexing Spaces by package for the %s controller: %w", controller, err)
	}
	return index, nil
}

// Of returns the Spaces of a revision's package. They belong to the cache and must not be changed.
func (i Index) Of(ctx context.Context, revision *packagev1alpha1.PackageRevision) []changev1alpha1.Space {
	spaces := &changev1alpha1.SpaceList{}
	err := i.cache.List(ctx, spaces, client.InNamespace(revision.Namespace),
		client.MatchingFields{i.field: key(revision.Spec.Repository, revision.Spec.PackageName)}, client.UnsafeDisableDeepCopy)
	if err != nil {
		// Only a cache that is shutting down fails to list.
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list the Spaces of a package", "revision", client.ObjectKeyFromObject(revision))
	}
	return spaces.Items
}

// key is unambiguous because a Repository's name has no spaces.
func key(repository, name string) string { return repository + " " + name }
