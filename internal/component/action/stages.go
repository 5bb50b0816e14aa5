package action

import (
	"cmp"
	"strings"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// RequiredStages returns the stages that a user must be allowed to approve or force for an action on an Application, or nil. A retry only
// repeats what has passed the gate, and a pause of drift repair changes nothing. Every other action omits, repeats or holds steps that the
// approvers expected to run once.
func RequiredStages(app *corev1alpha1.Application, requested corev1alpha1.WorkflowAction) *corev1alpha1.AuthorizedStages {
	stages := app.Annotations[changev1alpha1.GatedStagesAnnotation]
	if stages == "" || requested == corev1alpha1.ActionRetry || requested == corev1alpha1.ActionPauseDriftRepair {
		return nil
	}
	namespace, _, _ := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	return &corev1alpha1.AuthorizedStages{Namespace: cmp.Or(namespace, app.Namespace), Names: strings.Split(stages, ",")}
}
