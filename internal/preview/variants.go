package preview

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// diffFamily is diffSpace for a base. If its variants select parts or come from its stages, it also shows what each would get once the
// files have passed all stages.
func (r *run) diffFamily(ctx context.Context, base *changev1alpha1.Space, stored contentstore.Contents) error {
	if len(base.TargetedStages()) == 0 && !stored.Files.Layout().HasParts {
		return r.diffSpace(ctx, base, stored, "")
	}
	spaces := &changev1alpha1.SpaceList{}
	if err := r.hub.List(ctx, spaces, client.InNamespace(base.Namespace)); err != nil {
		return fmt.Errorf("listing Spaces: %w", err)
	}
	if base.Spec.Target != nil {
		if err := r.diffSpace(ctx, base, stored, ""); err != nil {
			return err
		}
	}
	for i := range spaces.Items {
		variant, stage := &spaces.Items[i], ""
		switch {
		case variant.Spec.Upstream != base.Name || variant.Spec.Target == nil:
			continue
		case variant.Owner() != "":
			stage = variant.Labels[changev1alpha1.StageLabel]
			if !slices.ContainsFunc(base.TargetedStages(), func(targeted changev1alpha1.WorkflowStage) bool { return targeted.Name == stage }) {
				continue // no order reaches it
			}
		default:
			r.report.notef("Space %s is shown without edits of its own package: wheel diff changeorder merges those", variant.Name)
		}
		if err := r.diffSpace(ctx, variant, stored, stage); err != nil {
			return err
		}
	}
	return nil
}
