package packages

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxDownstreams bounds the revisions that an error names.
const maxDownstreams = 5

// Remove deletes a revision. For a published one it proposes the deletion first, and reverts that on failure.
func (h Hub) Remove(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	if err := h.checkUnused(ctx, revision); err != nil {
		return err
	}
	if revision.Status.Lifecycle != v1alpha1.Published || revision.Spec.Lifecycle != v1alpha1.Published {
		return h.Delete(ctx, revision.Name)
	}
	_, err := h.Change(ctx, revision, func(spec *v1alpha1.PackageRevisionSpec) { spec.Lifecycle = v1alpha1.DeletionProposed })
	if err == nil {
		err = h.Delete(ctx, revision.Name)
	}
	if err != nil {
		return errors.Join(err, h.cancelDeletion(ctx, revision))
	}
	return nil
}

// checkUnused names the revisions that keep this one from being deleted, which the API server only counts.
func (h Hub) checkUnused(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	if revision.Status.Downstreams == 0 {
		return nil
	}
	all := &v1alpha1.PackageRevisionList{}
	if err := h.Client.List(ctx, all, client.InNamespace(h.Namespace)); err != nil {
		return fmt.Errorf("listing the revisions that have %s as their upstream: %w", revision.Name, err)
	}
	var names []string
	for i := range all.Items {
		if packagerevision.IsNamed(revision, packagerevision.Needs(&all.Items[i])) {
			names = append(names, all.Items[i].Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	listed := strings.Join(names[:min(len(names), maxDownstreams)], ", ")
	if len(names) > maxDownstreams {
		listed += fmt.Sprintf(" and %d more", len(names)-maxDownstreams)
	}
	return fmt.Errorf("%s cannot be deleted, since it is the upstream of %s: delete those first", revision.Name, listed)
}

// cancelDeletion withdraws a deletion proposal, even after the command has timed out.
func (h Hub) cancelDeletion(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTimeout)
	defer cancel()
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		current := &v1alpha1.PackageRevision{}
		if err := h.Client.Get(ctx, client.ObjectKeyFromObject(revision), current); err != nil || current.UID != revision.UID || current.Spec.Lifecycle != v1alpha1.DeletionProposed {
			return err
		}
		restored := current.DeepCopy()
		restored.Spec.Lifecycle = v1alpha1.Published
		return h.Client.Patch(ctx, restored, client.MergeFromWithOptions(current, client.MergeFromWithOptimisticLock{}))
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("%s may stay proposed for deletion: set its spec.lifecycle to Published: %w", revision.Name, err)
	}
	return nil
}
