package simulated

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Answer writes the status of an applied work, with health feedback if the work has a revision.
func Answer(ctx context.Context, hubClient client.Client, work *metav1.PartialObjectMetadata, healthy bool) error {
	return report(ctx, hubClient, work, status(work, healthy))
}

// StatusWrites is how often OCM's work agent writes the status for a new generation of a work: when it has applied the objects, when it
// has found them, and when they are healthy.
const StatusWrites = 3

// replicaSetLabel marks the works of a ManifestWorkReplicaSet.
const replicaSetLabel = "work.open-cluster-management.io/manifestworkreplicaset"

// steps returns the successive statuses of a work that becomes healthy.
func steps(work *metav1.PartialObjectMetadata) []workv1.ManifestWorkStatus {
	healthy := status(work, true)
	available := *healthy.DeepCopy()
	for i := range available.ResourceStatus.Manifests {
		available.ResourceStatus.Manifests[i].StatusFeedbacks.Values = nil
	}
	if work.Labels[replicaSetLabel] != "" { // its rollout follows the condition Progressing, which a condition rule sets
		progressing := condition(workv1.WorkProgressing, work.Generation)
		available.Conditions = append(available.Conditions, progressing)
		progressing.Status = metav1.ConditionFalse
		healthy.Conditions = append(healthy.Conditions, progressing)
	}
	applied := *available.DeepCopy()
	meta.RemoveStatusCondition(&applied.Conditions, workv1.WorkAvailable)
	return []workv1.ManifestWorkStatus{applied, available, healthy}
}

// IsAnswered reports whether a cluster has written the last status for the current generation of a work that has a feedback rule.
func IsAnswered(work *workv1.ManifestWork) bool {
	applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	manifests := work.Status.ResourceStatus.Manifests
	return applied != nil && applied.ObservedGeneration == work.Generation && len(manifests) > 0 && len(manifests[0].StatusFeedbacks.Values) > 0
}

func report(ctx context.Context, hubClient client.Client, work *metav1.PartialObjectMetadata, status workv1.ManifestWorkStatus) error {
	patch, err := json.Marshal(map[string]workv1.ManifestWorkStatus{"status": status})
	if err != nil {
		return err
	}
	target := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: work.Namespace, Name: work.Name}}
	target.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	if err := hubClient.Status().Patch(ctx, target, client.RawPatch(types.MergePatchType, patch)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of work %s/%s: %w", work.Namespace, work.Name, err)
	}
	return nil
}

func status(work *metav1.PartialObjectMetadata, healthy bool) workv1.ManifestWorkStatus {
	applied := []metav1.Condition{condition(workv1.WorkApplied, work.Generation), condition(workv1.WorkAvailable, work.Generation)}
	result := workv1.ManifestWorkStatus{Conditions: applied}
	revision := dispatch.Revision(work)
	if revision == "" {
		return result
	}
	// Only kinds of the group core have a revision here. The object is named as "Kind namespace/name".
	kind, key, _ := strings.Cut(work.Annotations[dispatch.ObjectAnnotation], " ")
	namespace, name, _ := strings.Cut(key, "/")
	result.ResourceStatus.Manifests = []workv1.ManifestCondition{{
		ResourceMeta: workv1.ManifestResourceMeta{
			Group: corev1alpha1.GroupVersion.Group, Version: corev1alpha1.GroupVersion.Version, Kind: kind,
			Resource: strings.ToLower(kind) + "s", Namespace: namespace, Name: name,
		},
		Conditions: append(applied, condition("StatusFeedbackSynced", 0)),
		StatusFeedbacks: workv1.StatusFeedbackResult{Values: []workv1.FeedbackValue{{
			Name: dispatch.FeedbackName(revision), Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: &healthy},
		}}},
	}}
	return result
}
