package space

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// differsOnlyInSource reports whether only the source controller has written a Space since it was read. A release does not depend on
// that part of the status.
func differsOnlyInSource(read, live *changev1alpha1.Space) bool {
	return equality.Semantic.DeepEqual(withSourceStatus(read, live), live)
}

// withSourceStatus returns a copy of space with the resource version of live, and with the source controller's part of its status.
func withSourceStatus(space, live *changev1alpha1.Space) *changev1alpha1.Space {
	merged := space.DeepCopy()
	merged.TypeMeta, merged.ResourceVersion, merged.ManagedFields = live.TypeMeta, live.ResourceVersion, slices.Clone(live.ManagedFields)
	merged.Status.Git = live.Status.Git.DeepCopy()
	i := slices.IndexFunc(merged.Status.Conditions, func(c metav1.Condition) bool { return c.Type == condition.SourceReady })
	if ready := meta.FindStatusCondition(live.Status.Conditions, condition.SourceReady); ready != nil && i >= 0 {
		merged.Status.Conditions[i] = *ready
	}
	return merged
}
