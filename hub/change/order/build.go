package order

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// buildVariants builds the order's revision for each planned variant, so that no stage gets a change that a later stage
// cannot deliver. Errors that are not the order's fault are wrapped in transientError.
func (r *Reconciler) buildVariants(ctx context.Context, facts gate.Facts, planned *changev1alpha1.ChangeOrderStatus) error {
	variants := variantsToBuild(facts, planned)
	if len(variants) == 0 {
		return nil
	}
	stored, err := contentstore.Read(ctx, r.hubReader, client.ObjectKey{Namespace: facts.Order.Namespace, Name: planned.Contents})
	if apierrors.IsNotFound(err) || errors.As(err, new(contentstore.CorruptError)) {
		return err
	} else if err != nil {
		return transientError{err}
	}
	for _, variant := range variants {
		_, selected, err := rollout.Select(ctx, r.hubClient, release.Namespace(variant), *variant.Spec.Target)
		if err != nil {
			return transientError{err}
		}
		switch _, err := release.Of(ctx, variant, stored, selected.Clusters); {
		case err != nil && (function.IsTemporary(err) || ctx.Err() != nil):
			return transientError{err}
		case err != nil:
			return fmt.Errorf("revision %d cannot be built for Space %s: %w", planned.RevisionNumber, variant.Name, err)
		}
	}
	return nil
}

// variantsToBuild returns the planned variants that will have exactly the files of the base, if any of them selects a
// part or comes from a stage. The files of a variant with local edits are known only after the merge.
func variantsToBuild(facts gate.Facts, planned *changev1alpha1.ChangeOrderStatus) []*changev1alpha1.Space {
	isEdit := func(revision *packagev1alpha1.PackageRevision) bool {
		return revision.Labels[changev1alpha1.OrderLabel] == "" && !gate.IsPlainClone(revision)
	}
	var variants []*changev1alpha1.Space
	for _, stage := range planned.Stages {
		for _, name := range stage.Spaces {
			space := facts.Spaces[name]
			if space.Spec.Upstream == facts.Order.Spec.Space && space.Spec.Target != nil && !slices.ContainsFunc(facts.Revisions[space.Spec.Package], isEdit) {
				variants = append(variants, space)
			}
		}
	}
	if facts.Order.Spec.Reverts != "" || !slices.ContainsFunc(variants, func(space *changev1alpha1.Space) bool { return space.SelectsPart() || space.Owner() != "" }) {
		return nil
	}
	return variants
}
