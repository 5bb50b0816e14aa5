package dispatch

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// State is the health of delivered content on a cluster.
type State string

// Health states. Unknown never opens a gate.
const (
	Healthy   State = "Healthy"
	Unhealthy State = "Unhealthy"
	Unknown   State = "Unknown"
)

// Feedback reasons, in addition to those in package condition.
const (
	// ReasonNotDispatched: the cluster's ManifestWork does not have the current content yet.
	ReasonNotDispatched = "NotDispatched"
	// ReasonStaleCache: the hub's cache has not seen the last write yet.
	ReasonStaleCache = "StaleCache"
	// ReasonTerminating: the ManifestWork is being deleted.
	ReasonTerminating = "Terminating"
	// ReasonClusterGone: the ManagedCluster was deleted.
	ReasonClusterGone = "ClusterGone"
	// ReasonClusterUnavailable: the cluster is unreachable. Pending changes apply when it reconnects.
	ReasonClusterUnavailable = "ClusterUnavailable"
	// ReasonAddonNotEnabled: the Wheelwright addon is not enabled on the cluster.
	ReasonAddonNotEnabled = "AddonNotEnabled"
	// ReasonAddonUnavailable: the cluster's Wheelwright agent is not running.
	ReasonAddonUnavailable = "AddonUnavailable"
	// ReasonNotApplied: OCM's work agent has not applied the current ManifestWork.
	ReasonNotApplied = "NotApplied"
	// ReasonNotAvailable: OCM's work agent has not found the object on the cluster.
	ReasonNotAvailable = "NotAvailable"
	// ReasonNotProcessed: the agent has not reported the health of the current revision.
	ReasonNotProcessed = "NotProcessed"
	// ReasonFeedbackFailed: OCM's work agent cannot read the object's health.
	ReasonFeedbackFailed = "FeedbackFailed"
	// ReasonFeedbackType: the reported health is not a boolean.
	ReasonFeedbackType = "FeedbackOfWrongType"
)

// feedbackSynced is OCM's manifest condition about feedback; its API has no constant for it.
const feedbackSynced = "StatusFeedbackSynced"

// Feedback is what a work's status reports about the desired content.
type Feedback = Reading

// Reading is the former name of Feedback. It remains the defined type, because released signatures of other packages name it.
//
// Deprecated: use Feedback.
type Reading struct {
	State State
	// Reason is one of the constants above, or of package condition.
	Reason string
	// Message explains why the state is not Healthy.
	Message string
	// Revision is the work's revision, in any state.
	Revision string
	// Since is when the state began according to OCM's conditions, or zero if unknown.
	Since time.Time
	// Deadline is when the reason of an Unhealthy state changes from Progressing to ProgressDeadlineExceeded. It is
	// zero otherwise.
	Deadline time.Time
	// DetectsCrashes is set only if a revision that has been healthy is Unhealthy. It is true if the agent reports a crash loop as one long
	// loss of health, so that a short one is harmless.
	DetectsCrashes bool
}

// Source holds the inputs of Read.
type Source struct {
	// Work is nil if it does not exist.
	Work *workv1.ManifestWork
	// Stale is true if the work comes from a cache that has not seen our last write.
	Stale bool
	// SigningEpoch is the current epoch, from Terms.
	SigningEpoch string
	// Cluster is nil if the ManagedCluster does not exist.
	Cluster *clusterv1.ManagedCluster
	// Addon is the cluster's Wheelwright addon, or nil if it is not enabled.
	Addon *addonv1alpha1.ManagedClusterAddOn
	// Now and ProgressDeadline distinguish failed from progressing. The deadline counts from when the work's generation
	// was applied, or from the loss of health. A Component can override it.
	Now              time.Time
	ProgressDeadline time.Duration
}

// Read returns the feedback for a desired delivery. The state is Healthy or Unhealthy only if exactly that content is
// applied at the work's current generation and still exists on a reachable cluster. Otherwise it is Unknown.
func Read(desired Delivery, source Source) Feedback {
	work := source.Work
	if work == nil {
		return unknown(ReasonNotDispatched, "it has no ManifestWork yet")
	}
	feedback := readWork(desired, source)
	if feedback.Reason != condition.ReasonClaimed {
		feedback.Revision = Revision(work)
	}
	return feedback
}

func readWork(desired Delivery, source Source) Feedback {
	work := source.Work
	switch {
	case work.Labels[OwnerUIDLabel] != string(desired.Owner.UID):
		return unknown(condition.ReasonClaimed, "its ManifestWork belongs to another owner")
	case !work.DeletionTimestamp.IsZero():
		return unknown(ReasonTerminating, "its ManifestWork is being deleted")
	case source.Stale:
		return unknown(ReasonStaleCache, "the cache does not show the last write yet")
	case !desired.Content.isIn(work, source.SigningEpoch):
		return unknown(ReasonNotDispatched, "its ManifestWork has other content")
	}
	if feedback, ok := unreachableFeedback(work.Namespace, source); ok {
		return feedback
	}
	if desired.Content.observation != nil {
		if feedback, ok := notApplied(work, findManifest(work, desired.Content)); ok {
			return feedback
		}
	}
	healthObject := desired.Content.healthObject()
	manifest := findManifest(work, healthObject)
	if feedback, ok := notApplied(work, manifest); ok {
		return feedback
	}
	if seconds, isSet, _ := unstructured.NestedInt64(desired.Content.object.Object, "spec", "progressDeadlineSeconds"); isSet {
		source.ProgressDeadline = time.Duration(seconds) * time.Second
	}
	feedback := readFeedback(work, manifest, desired.History, source)
	if desired.Content.observation != nil { // the agent looks for crash loops only in Components
		feedback.DetectsCrashes = false
	}
	switch feedback.Reason {
	case ReasonNotProcessed, condition.ReasonProgressing, condition.ReasonProgressDeadlineExceeded:
		feedback.Message += "; for details, run " + healthObject.detailsCommand(work.Namespace)
	}
	return feedback
}

// IsHealthy reports whether a work's current content is applied, available and healthy. It does not check that the
// cluster is reachable.
func IsHealthy(work *workv1.ManifestWork) bool {
	workApplied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	if !work.DeletionTimestamp.IsZero() || !observedAt(workApplied, work.Generation) || workApplied.Status != metav1.ConditionTrue {
		return false
	}
	healthy := false
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		if !meta.IsStatusConditionTrue(manifest.Conditions, workv1.ManifestAvailable) {
			return false
		}
		for _, value := range manifest.StatusFeedbacks.Values {
			if value.Name == FeedbackName(Revision(work)) && value.Value.Boolean != nil {
				healthy = *value.Value.Boolean
			}
		}
	}
	return healthy
}

// detailsCommand returns the command that explains the object's health. It assumes that kubeconfig contexts are named
// after their clusters.
func (c *Content) detailsCommand(cluster string) string {
	command := "kubectl describe"
	if c.object.GetKind() == "Component" {
		command = "wheel why"
	}
	return fmt.Sprintf("%s %s %s -n %s --context %s", command, strings.ToLower(c.object.GetKind()), c.object.GetName(), c.Namespace(), cluster)
}

// unreachableFeedback returns Unknown feedback and true if the cluster is unreachable. A work's status outlives the
// agents that wrote it, so it cannot be trusted then.
func unreachableFeedback(name string, source Source) (Feedback, bool) {
	switch {
	case source.Cluster == nil:
		return unknown(ReasonClusterGone, "ManagedCluster "+name+" does not exist"), true
	case !meta.IsStatusConditionTrue(source.Cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable):
		return unknown(ReasonClusterUnavailable, "cluster "+name+" is not available, so its last feedback may be outdated"), true
	case source.Addon == nil:
		return unknown(ReasonAddonNotEnabled, notEnabled(name)), true
	case !meta.IsStatusConditionTrue(source.Addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable):
		return unknown(ReasonAddonUnavailable, "the agent on cluster "+name+" is not available, so its last feedback may be outdated"), true
	}
	return Feedback{}, false
}

// Unavailable returns Unknown feedback and true if the cluster is unreachable. It uses only source.Cluster and
// source.Addon.
func Unavailable(cluster string, source Source) (Feedback, bool) {
	return unreachableFeedback(cluster, source)
}

func notEnabled(cluster string) string {
	return fmt.Sprintf("cluster %s has no agent: run clusteradm addon enable --names %s --clusters %s", cluster, AddonName, cluster)
}

// notApplied returns Unknown feedback and true unless the work's current generation is known to be on the spoke.
func notApplied(work *workv1.ManifestWork, manifest *workv1.ManifestCondition) (Feedback, bool) {
	if manifest == nil {
		return unknown(ReasonNotApplied, "the work agent has not applied it yet"), true
	}
	applied := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied)
	workApplied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	// Before OCM 1.2 a manifest's condition has no generation. It is written together with the whole work's, which has one.
	if !observedAt(applied, work.Generation) && !observedAt(applied, 0) || !observedAt(workApplied, work.Generation) {
		return unknown(ReasonNotApplied, "the work agent has not applied this generation yet"), true
	}
	if applied.Status != metav1.ConditionTrue || workApplied.Status != metav1.ConditionTrue {
		return unknown(condition.ReasonApplyFailed, "the work agent could not apply it: "+applyError(work, workApplied)), true
	}
	available := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestAvailable)
	if available == nil { // OCM reports it after Applied: immediately, or with its next poll
		return unknown(ReasonNotProcessed, "delivered, but the work agent has not reported its status yet"), true
	}
	if available.Status != metav1.ConditionTrue {
		return unknown(ReasonNotAvailable, "the object is not on the cluster, or cannot be read there"), true
	}
	return Feedback{}, false
}

// applyError returns the error of the first manifest that failed to apply. The work-level condition has only a generic
// message.
func applyError(work *workv1.ManifestWork, workApplied *metav1.Condition) string {
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		if applied := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied); applied != nil && applied.Status != metav1.ConditionTrue {
			return applied.Message
		}
	}
	return workApplied.Message
}

// readFeedback reads the health boolean, whose name includes the revision.
func readFeedback(work *workv1.ManifestWork, manifest *workv1.ManifestCondition, history History, source Source) Feedback {
	revision := Revision(work)
	synced := meta.FindStatusCondition(manifest.Conditions, feedbackSynced)
	if synced != nil && synced.Status == metav1.ConditionFalse {
		return unknown(ReasonFeedbackFailed, "the work agent could not read its health: "+synced.Message)
	}
	for _, value := range manifest.StatusFeedbacks.Values {
		if value.Name != FeedbackName(revision) {
			continue
		}
		if value.Value.Type != workv1.Boolean || value.Value.Boolean == nil {
			return unknown(ReasonFeedbackType, fmt.Sprintf("its health feedback is of type %s, not Boolean", value.Value.Type))
		}
		if !*value.Value.Boolean && history.Revision == revision {
			return lostHealthFeedback(history, source)
		}
		return healthFeedback(*value.Value.Boolean, synced, manifest, source)
	}
	return unknown(ReasonNotProcessed, "delivered, but its health is not known yet: the agent is reconciling it, or it is waiting for something")
}

func healthFeedback(healthy bool, synced *metav1.Condition, manifest *workv1.ManifestCondition, source Source) Feedback {
	feedback := Feedback{State: Healthy, Reason: condition.ReasonHealthy}
	if synced != nil {
		feedback.Since = synced.LastTransitionTime.Time
	}
	if healthy {
		return feedback
	}
	// The transition time of the manifest's Applied condition moves with each generation, so it marks when this content
	// reached the spoke. Before OCM 1.2 it does not move, so the time of the write is a lower bound.
	since := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied).LastTransitionTime.Time
	if written := WrittenAt(source.Work); written.After(since) {
		since = written
	}
	feedback.State, feedback.Deadline = Unhealthy, since.Add(source.ProgressDeadline)
	if source.Now.Before(feedback.Deadline) {
		feedback.Reason = condition.ReasonProgressing
		feedback.Message = "delivered, but not healthy yet: it needs more time, or the cluster rejects some of its objects"
		return feedback
	}
	feedback.Reason = condition.ReasonProgressDeadlineExceeded
	feedback.Message = fmt.Sprintf("not healthy %s after delivery", source.ProgressDeadline)
	feedback.Deadline = time.Time{}
	return feedback
}

func findManifest(work *workv1.ManifestWork, desired *Content) *workv1.ManifestCondition {
	for i := range work.Status.ResourceStatus.Manifests {
		m := &work.Status.ResourceStatus.Manifests[i]
		if m.ResourceMeta.Group == desired.resource.Group && m.ResourceMeta.Kind == desired.object.GetKind() &&
			m.ResourceMeta.Namespace == desired.Namespace() && m.ResourceMeta.Name == desired.object.GetName() {
			return m
		}
	}
	return nil
}

func observedAt(c *metav1.Condition, generation int64) bool {
	return c != nil && c.ObservedGeneration == generation
}

func unknown(reason, message string) Feedback {
	return Feedback{State: Unknown, Reason: reason, Message: message}
}
