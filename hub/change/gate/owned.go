package gate

import (
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// hasLostStage reports whether a base owns a variant that none of its stages describes.
func hasLostStage(space, base *changev1alpha1.Space) bool {
	return space.Owner() == base.Name && !slices.ContainsFunc(base.TargetedStages(), func(stage changev1alpha1.WorkflowStage) bool {
		return base.VariantName(stage.Name) == space.Name
	})
}

// uncreated names a variant that the hub has yet to create for a stage of the base, or returns "".
func uncreated(facts Facts, base *changev1alpha1.Space) string {
	for _, stage := range base.TargetedStages() {
		if name := base.VariantName(stage.Name); facts.Spaces[name] == nil {
			return name
		}
	}
	return ""
}

// hasMissedVariant reports whether a variant came too late for a completed order, and releases nothing until another one passes its gate.
// Variants that use neither stages with targets nor parts wait for the next revision, as they always have.
func hasMissedVariant(facts Facts, last *changev1alpha1.ChangeOrder) bool {
	if last == nil || !hasSucceeded(last) {
		return false
	}
	for name, space := range facts.Spaces {
		latest := facts.Latest(space)
		if latest == nil || IsCleared(space, latest) || space.Owner() == "" && !space.SelectsPart() {
			continue
		}
		protection := space.Status.Protection
		wasPlanned := slices.ContainsFunc(last.Status.Stages, func(stage changev1alpha1.StageStatus) bool { return isIn(stage, name) })
		// Only a new variant triggers another order, so that one which cannot merge the change does not cause an
		// endless series.
		isNew := !wasPlanned && !space.CreationTimestamp.Before(&last.CreationTimestamp) || last.Status.EndTime.Before(&space.CreationTimestamp)
		if protection.Base == last.Spec.Space && protection.Stage != "" && isNew {
			return true
		}
	}
	return false
}
