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

// State is what is known of delivered content on a cluster.
type State string

// States. Unknown never opens anything.
const (
	Healthy   State = "Healthy"
	Unhealthy State = "Unhealthy"
	Unknown   State = "Unknown"
)

// Reasons of a Reading, beside those of package condition.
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

// Reading is what may be concluded from a work about wanted content.
type Reading struct {
	State State
	// Reason is one of the constants above, or of package condition.
	Reason string
	// Message says in a sentence what is missing.
	Message string
	// Revision that the work carries, whatever its state.
	Revision string
	// Since is when the state began, as far as OCM's conditions tell; zero when unknown.
	Since time.Time
	// Deadline is when an Unhealthy reading turns from Progressing into ProgressDeadlineExceeded; zero otherwise.
	Deadline time.Time
	// DetectsCrashes is set only if a revision that has been healthy is Unhealthy. It is true if the agent reports a crash loop as one long
	// loss of health, so that a short one is harmless.
	DetectsCrashes bool
}

// Source is everything that a reading rests on.
type Source struct {
	// Work is nil where there is none.
	Work *workv1.ManifestWork
	// Stale: the work comes from a cache that has not caught up with our own last write of it.
	Stale bool
	// SigningEpoch that current works have, from Terms.
	SigningEpoch string
	// Cluster is nil where it is not joined any more.
	Cluster *clusterv1.ManagedCluster
	// Addon is Wheelwright's on that cluster, nil where it is not enabled.
	Addon *addonv1alpha1.ManagedClusterAddOn
	// Now and ProgressDeadline (from Applied at the work's generation, or the loss of health) tell failing from progressing, unless a Component has a deadline of its own.
	Now              time.Time
	ProgressDeadline time.Duration
}

// Read concludes what is known of a wanted delivery. Healthy and Unhealthy are only ever said of exactly that content, at
// the work's own generation, applied, still present and on a cluster that is heard of; anything else is Unknown.
func Read(wanted Delivery, source Source) Reading {
	work := source.Work
	if work == nil {
		return unknown(ReasonNotDispatched, "it has no ManifestWork yet")
	}
	reading := readWork(wanted, source)
	if reading.Reason != condition.ReasonClaimed {
		reading.Revision = Revision(work)
	}
	return reading
}

func readWork(wanted Delivery, source Source) Reading {
	work := source.Work
	switch {
	case work.Labels[OwnerUIDLabel] != string(wanted.Owner.UID):
		return unknown(condition.ReasonClaimed, "its ManifestWork belongs to another owner")
	case !work.DeletionTimestamp.IsZero():
		return unknown(ReasonTerminating, "its ManifestWork is being deleted")
	case source.Stale:
		return unknown(ReasonStaleCache, "the cache does not show the last write yet")
	case !wanted.Content.isIn(work, source.SigningEpoch):
		return unknown(ReasonNotDispatched, "its ManifestWork has other content")
	}
	if reading, ok := unheard(work.Namespace, source); ok {
		return reading
	}
	if wanted.Content.observation != nil {
		if reading, ok := notApplied(work, findManifest(work, wanted.Content)); ok {
			return reading
		}
	}
	healthObject := wanted.Content.healthObject()
	manifest := findManifest(work, healthObject)
	if reading, ok := notApplied(work, manifest); ok {
		return reading
	}
	if seconds, isSet, _ := unstructured.NestedInt64(wanted.Content.object.Object, "spec", "progressDeadlineSeconds"); isSet {
		source.ProgressDeadline = time.Duration(seconds) * time.Second // the Component's own
	}
	reading := readFeedback(work, manifest, wanted.History, source)
	if wanted.Content.observation != nil { // the agent looks for crash loops only in Components
		reading.DetectsCrashes = false
	}
	switch reading.Reason {
	case ReasonNotProcessed, condition.ReasonProgressing, condition.ReasonProgressDeadlineExceeded:
		reading.Message += "; for details, run " + healthObject.inquiry(work.Namespace)
	}
	return reading
}

// IsHealthy tells whether a work says of its content, whatever that is, that it is applied, there, and healthy. Whether the cluster is heard of is
// another question.
func IsHealthy(work *workv1.ManifestWork) bool {
	whole := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	if !work.DeletionTimestamp.IsZero() || !at(whole, work.Generation) || whole.Status != metav1.ConditionTrue {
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

// inquiry is the command that tells what no boolean can. Contexts of a kubeconfig are taken to be named as their clusters.
func (c *Content) inquiry(cluster string) string {
	command := "kubectl describe"
	if c.object.GetKind() == "Component" {
		command = "wheel why"
	}
	return fmt.Sprintf("%s %s %s -n %s --context %s", command, strings.ToLower(c.object.GetKind()), c.object.GetName(), c.Namespace(), cluster)
}

// unheard says why nothing that a cluster answered can be believed. OCM's status of a work outlives whoever wrote it.
func unheard(name string, source Source) (Reading, bool) {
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
	return Reading{}, false
}

// Unavailable returns the reading of anything on a cluster that is not heard of. It uses only the Cluster and the Addon of the source.
func Unavailable(cluster string, source Source) (Reading, bool) { return unheard(cluster, source) }

func notEnabled(cluster string) string {
	return fmt.Sprintf("cluster %s has no agent: run clusteradm addon enable --names %s --clusters %s", cluster, AddonName, cluster)
}

// notApplied says why the work's generation is not known to be on the spoke.
func notApplied(work *workv1.ManifestWork, manifest *workv1.ManifestCondition) (Reading, bool) {
	if manifest == nil {
		return unknown(ReasonNotApplied, "the work agent has not applied it yet"), true
	}
	applied := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied)
	whole := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	// Before OCM 1.2 a manifest's condition has no generation. It is written together with the whole work's, which has one.
	if !at(applied, work.Generation) && !at(applied, 0) || !at(whole, work.Generation) {
		return unknown(ReasonNotApplied, "the work agent has not applied this generation yet"), true
	}
	if applied.Status != metav1.ConditionTrue || whole.Status != metav1.ConditionTrue {
		return unknown(condition.ReasonApplyFailed, "the work agent could not apply it: "+refusal(work, whole)), true
	}
	available := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestAvailable)
	if available == nil { // OCM reports it after Applied: at once, or with its next poll
		return unknown(ReasonNotProcessed, "delivered, but the work agent has not reported its status yet"), true
	}
	if available.Status != metav1.ConditionTrue {
		return unknown(ReasonNotAvailable, "the object is not on the cluster, or cannot be read there"), true
	}
	return Reading{}, false
}

// refusal is what the cluster said of a manifest that could not be applied. Of the work as a whole, OCM says no more than that.
func refusal(work *workv1.ManifestWork, whole *metav1.Condition) string {
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		if applied := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied); applied != nil && applied.Status != metav1.ConditionTrue {
			return applied.Message
		}
	}
	return whole.Message
}

// readFeedback reads the one boolean. It is looked up by the revision's own name.
func readFeedback(work *workv1.ManifestWork, manifest *workv1.ManifestCondition, history History, source Source) Reading {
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
			return judgeGap(history, source)
		}
		return judge(*value.Value.Boolean, synced, manifest, source)
	}
	return unknown(ReasonNotProcessed, "delivered, but its health is not known yet: the agent is reconciling it, or it is waiting for something")
}

func judge(healthy bool, synced *metav1.Condition, manifest *workv1.ManifestCondition, source Source) Reading {
	reading := Reading{State: Healthy, Reason: condition.ReasonHealthy}
	if synced != nil {
		reading.Since = synced.LastTransitionTime.Time
	}
	if healthy {
		return reading
	}
	// The manifest's Applied condition moves its transition time with each generation, so it tells since when this content is on the
	// spoke. Before OCM 1.2 it does not: it was written at the earliest when the work was.
	since := meta.FindStatusCondition(manifest.Conditions, workv1.ManifestApplied).LastTransitionTime.Time
	if written := WrittenAt(source.Work); written.After(since) {
		since = written
	}
	reading.State, reading.Deadline = Unhealthy, since.Add(source.ProgressDeadline)
	if source.Now.Before(reading.Deadline) {
		reading.Reason = condition.ReasonProgressing
		reading.Message = "delivered, but not healthy yet: it needs more time, or the cluster rejects some of its objects"
		return reading
	}
	reading.Reason = condition.ReasonProgressDeadlineExceeded
	reading.Message = fmt.Sprintf("not healthy %s after delivery", source.ProgressDeadline)
	reading.Deadline = time.Time{}
	return reading
}

func findManifest(work *workv1.ManifestWork, wanted *Content) *workv1.ManifestCondition {
	for i := range work.Status.ResourceStatus.Manifests {
		m := &work.Status.ResourceStatus.Manifests[i]
		if m.ResourceMeta.Group == wanted.resource.Group && m.ResourceMeta.Kind == wanted.object.GetKind() &&
			m.ResourceMeta.Namespace == wanted.Namespace() && m.ResourceMeta.Name == wanted.object.GetName() {
			return m
		}
	}
	return nil
}

func at(c *metav1.Condition, generation int64) bool {
	return c != nil && c.ObservedGeneration == generation
}

func unknown(reason, message string) Reading {
	return Reading{State: Unknown, Reason: reason, Message: message}
}
