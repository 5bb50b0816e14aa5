package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
)

// appliedResources returns an entry for every manifest whose object exists, even if its apply failed. If any lookup
// fails it returns an error, and nothing is recorded or pruned.
func (c spokeClient) appliedResources(ctx context.Context, results []applyResult) ([]workv1.AppliedManifestResourceMeta, error) {
	var resources []workv1.AppliedManifestResourceMeta
	var errs []error
	for _, result := range results {
		uid, err := c.uidOf(ctx, result)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("failed to get resource with key %s/%s: %w", result.meta.Namespace, result.meta.Name, err))
			continue
		}
		resources = append(resources, workv1.AppliedManifestResourceMeta{
			ResourceIdentifier: identifierOf(result.meta),
			Version:            result.meta.Version,
			UID:                string(uid),
		})
	}
	return resources, errors.Join(errs...)
}

func (c spokeClient) uidOf(ctx context.Context, result applyResult) (types.UID, error) {
	if result.err == nil && result.live != nil {
		return result.live.GetUID(), nil
	}
	if !hasCompleteMeta(result.meta) {
		return "", errors.New("it cannot be looked up: its kind or name is not known")
	}
	live, err := c.get(ctx, result.meta)
	if err != nil {
		return "", err
	}
	return live.GetUID(), nil
}

// staleResources returns the recorded resources that are not in current, ignoring API version and UID.
func staleResources(current, recorded []workv1.AppliedManifestResourceMeta) []workv1.AppliedManifestResourceMeta {
	kept := map[workv1.ResourceIdentifier]bool{}
	for _, resource := range current {
		kept[resource.ResourceIdentifier] = true
	}
	return slices.DeleteFunc(slices.Clone(recorded), func(r workv1.AppliedManifestResourceMeta) bool {
		return kept[r.ResourceIdentifier]
	})
}

func sortRecorded(resources []workv1.AppliedManifestResourceMeta) {
	slices.SortStableFunc(resources, func(a, b workv1.AppliedManifestResourceMeta) int {
		return cmp.Or(
			cmp.Compare(a.Group, b.Group),
			cmp.Compare(a.Version, b.Version),
			cmp.Compare(a.Resource, b.Resource),
			cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.Name, b.Name))
	})
}

// pruneAction is the action to take on a recorded object that was removed from its work.
type pruneAction int

const (
	pruneSkip    pruneAction = iota // not owned by this record, or recreated
	pruneRelease                    // shared with another work
	pruneWait                       // already terminating
	pruneDelete                     // owned by no other work
)

func pruneActionFor(live *unstructured.Unstructured, recordedUID string, owner metav1.OwnerReference) pruneAction {
	switch {
	case !ownedBy(live, owner):
		return pruneSkip
	case ownedByAnother(live, owner):
		return pruneRelease
	case string(live.GetUID()) != recordedUID:
		return pruneSkip
	case live.GetDeletionTimestamp() != nil:
		return pruneWait
	}
	return pruneDelete
}

// removeRecorded deletes or releases the resources without waiting, and returns those still terminating.
func (c spokeClient) removeRecorded(
	ctx context.Context, resources []workv1.AppliedManifestResourceMeta, owner metav1.OwnerReference,
) (pending []workv1.AppliedManifestResourceMeta, err error) {
	var errs []error
	for _, resource := range resources {
		gone, err := c.removeResource(ctx, resource, owner)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if !gone {
			pending = append(pending, resource)
		}
	}
	return pending, errors.Join(errs...)
}

func (c spokeClient) removeResource(
	ctx context.Context, resource workv1.AppliedManifestResourceMeta, owner metav1.OwnerReference,
) (gone bool, err error) {
	object := objectOf(resource)
	live, err := c.get(ctx, object)
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("failed to get resource %s with key %s/%s: %w", resource.Resource, resource.Namespace, resource.Name, err)
	}
	switch pruneActionFor(live, resource.UID, owner) {
	case pruneSkip:
		return true, nil
	case pruneRelease:
		if _, err := c.setOwner(ctx, object, live, ownership{reference: owner, released: true}); err != nil {
			return false, fmt.Errorf("failed to remove owner from resource %s with key %s/%s: %w", resource.Resource, resource.Namespace, resource.Name, err)
		}
		return true, nil
	case pruneWait:
		return false, nil
	}
	return c.deleteByUID(ctx, object, live.GetUID())
}

// deleteByUID deletes an object with a UID precondition and reports whether it is already gone.
func (c spokeClient) deleteByUID(ctx context.Context, object workv1.ManifestResourceMeta, uid types.UID) (gone bool, err error) {
	propagation := metav1.DeletePropagationBackground
	err = c.resourceFor(object).Delete(ctx, object.Name, metav1.DeleteOptions{
		Preconditions:     &metav1.Preconditions{UID: &uid},
		PropagationPolicy: &propagation,
	})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("failed to delete resource %s with key %s/%s: %w", object.Resource, object.Namespace, object.Name, err)
	}
	live, err := c.get(ctx, object)
	return apierrors.IsNotFound(err) || err == nil && live.GetUID() != uid, nil
}

func objectOf(resource workv1.AppliedManifestResourceMeta) workv1.ManifestResourceMeta {
	return workv1.ManifestResourceMeta{
		Group:     resource.Group,
		Version:   resource.Version,
		Resource:  resource.Resource,
		Namespace: resource.Namespace,
		Name:      resource.Name,
	}
}
