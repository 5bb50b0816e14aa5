package work

import (
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
)

// withApplyResults returns the status after applying the given generation, with one entry per result. Each entry keeps
// its previous conditions and feedback, so the feedback may be older than the Applied condition.
func withApplyResults(status workv1.ManifestWorkStatus, results []applyResult, generation int64) workv1.ManifestWorkStatus {
	next := *status.DeepCopy()
	before := status.ResourceStatus.Manifests
	next.ResourceStatus.Manifests = make([]workv1.ManifestCondition, len(results))
	failed := false
	for i, result := range results {
		condition := manifestApplied(result.err, generation)
		failed = failed || condition.Status == metav1.ConditionFalse

		manifest := workv1.ManifestCondition{ResourceMeta: result.meta}
		if existing := findManifest(before, result.meta); existing != nil {
			manifest.StatusFeedbacks = existing.StatusFeedbacks
			manifest.Conditions = slices.Clone(existing.Conditions)
		}
		setForGeneration(&manifest.Conditions, condition)
		next.ResourceStatus.Manifests[i] = manifest
	}
	if len(results) > 0 {
		meta.SetStatusCondition(&next.Conditions, workApplied(failed, generation))
	}
	return next
}

// findManifest returns the entry for object. Without an exact match it falls back to a unique entry that differs only
// in ordinal, so that entries survive a reordering of the manifests.
func findManifest(manifests []workv1.ManifestCondition, object workv1.ManifestResourceMeta) *workv1.ManifestCondition {
	var moved *workv1.ManifestCondition
	count := 0
	for i := range manifests {
		if manifests[i].ResourceMeta == object {
			return &manifests[i]
		}
		if withoutOrdinal(manifests[i].ResourceMeta) == withoutOrdinal(object) {
			moved = &manifests[i]
			count++
		}
	}
	if count != 1 || withoutOrdinal(object) == (workv1.ManifestResourceMeta{}) {
		return nil
	}
	return moved
}

func withoutOrdinal(object workv1.ManifestResourceMeta) workv1.ManifestResourceMeta {
	object.Ordinal = 0
	return object
}

// setForGeneration sets a condition and resets its transition time if the observed generation changed.
func setForGeneration(conditions *[]metav1.Condition, condition metav1.Condition) {
	existing := meta.FindStatusCondition(*conditions, condition.Type)
	if existing != nil && existing.ObservedGeneration != condition.ObservedGeneration {
		meta.RemoveStatusCondition(conditions, condition.Type)
	}
	meta.SetStatusCondition(conditions, condition)
}

func manifestApplied(err error, generation int64) metav1.Condition {
	condition := metav1.Condition{
		Type:               workv1.ManifestApplied,
		Status:             metav1.ConditionTrue,
		Reason:             "AppliedManifestComplete",
		Message:            "Apply manifest complete",
		ObservedGeneration: generation,
	}
	if err != nil {
		condition.Status = metav1.ConditionFalse
		condition.Reason = "AppliedManifestFailed"
		condition.Message = fmt.Sprintf("Failed to apply manifest: %v", err)
	}
	return condition
}

func workApplied(failed bool, generation int64) metav1.Condition {
	condition := metav1.Condition{
		Type:               workv1.WorkApplied,
		Status:             metav1.ConditionTrue,
		Reason:             "AppliedManifestWorkComplete",
		Message:            "Apply manifest work complete",
		ObservedGeneration: generation,
	}
	if failed {
		condition.Status = metav1.ConditionFalse
		condition.Reason = "AppliedManifestWorkFailed"
		condition.Message = "Failed to apply manifest work"
	}
	return condition
}

func workDeleting(generation int64) metav1.Condition {
	return metav1.Condition{
		Type:               workv1.WorkDeleting,
		Status:             metav1.ConditionTrue,
		Reason:             "WorkDeleting",
		Message:            "ManifestWork is being deleted",
		ObservedGeneration: generation,
	}
}

// manifestAvailable converts the result of a read to the Available condition, which reports existence rather than
// health.
func manifestAvailable(object workv1.ManifestResourceMeta, err error) metav1.Condition {
	condition := metav1.Condition{
		Type:    workv1.ManifestAvailable,
		Status:  metav1.ConditionTrue,
		Reason:  "ResourceAvailable",
		Message: "Resource is available",
	}
	switch {
	case !hasCompleteMeta(object):
		condition.Status = metav1.ConditionUnknown
		condition.Reason = "IncompleteResourceMeta"
		condition.Message = "Resource meta is incomplete"
	case apierrors.IsNotFound(err):
		condition.Status = metav1.ConditionFalse
		condition.Reason = "ResourceNotAvailable"
		condition.Message = "Resource is not available"
	case err != nil:
		condition.Status = metav1.ConditionUnknown
		condition.Reason = "FetchingResourceFailed"
		condition.Message = fmt.Sprintf("Failed to fetch resource: %v", err)
	}
	return condition
}

// workAvailable aggregates the manifests' Available conditions. False takes precedence over Unknown.
func workAvailable(manifests []workv1.ManifestCondition, generation int64) metav1.Condition {
	count := map[metav1.ConditionStatus]int{}
	for _, manifest := range manifests {
		if condition := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestAvailable); condition != nil {
			count[condition.Status]++
		}
	}
	condition := metav1.Condition{Type: workv1.WorkAvailable, ObservedGeneration: generation}
	switch {
	case count[metav1.ConditionFalse] > 0:
		condition.Status = metav1.ConditionFalse
		condition.Reason = "ResourcesNotAvailable"
		condition.Message = fmt.Sprintf("%d of %d resources are not available", count[metav1.ConditionFalse], len(manifests))
	case count[metav1.ConditionUnknown] > 0:
		condition.Status = metav1.ConditionUnknown
		condition.Reason = "ResourcesStatusUnknown"
		condition.Message = fmt.Sprintf("%d of %d resources have unknown status", count[metav1.ConditionUnknown], len(manifests))
	case count[metav1.ConditionTrue] == 0:
		condition.Status = metav1.ConditionUnknown
		condition.Reason = "ResourcesStatusUnknown"
		condition.Message = "cannot get any available resource "
	default:
		condition.Status = metav1.ConditionTrue
		condition.Reason = "ResourcesAvailable"
		condition.Message = "All resources are available"
	}
	return condition
}
