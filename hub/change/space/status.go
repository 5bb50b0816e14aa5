package space

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/component/class"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// released is a released object with a summary of its status.
type released struct {
	client.Object
	kind string
	// current is true if the object's controller has observed its latest spec.
	current bool
	ready   metav1.Condition
	// synced is true if the object is on all of its clusters.
	synced   bool
	clusters changev1alpha1.ClusterCounts
	// recovering counts the progressing clusters whose loss of health pauses soaks.
	recovering int32
	// cannotApply is true if a cluster reports that it cannot apply the latest spec.
	cannotApply bool
}

// listOwned returns all objects labeled with the Space's UID, including those in a former target namespace.
func listOwned(ctx context.Context, reader client.Reader, space *changev1alpha1.Space) ([]released, error) {
	mark := client.MatchingLabels{changev1alpha1.SpaceUIDLabel: string(space.UID)}
	apps, valds := &corev1alpha1.ApplicationList{}, &valdv1.ValdOperatorReleaseList{}
	if err := reader.List(ctx, apps, mark); err != nil {
		return nil, fmt.Errorf("listing the Applications of Space %s: %w", space.Name, err)
	}
	if err := reader.List(ctx, valds, mark); err != nil {
		return nil, fmt.Errorf("listing the ValdOperatorReleases of Space %s: %w", space.Name, err)
	}
	var found []released
	for i := range apps.Items {
		found = append(found, readApplication(&apps.Items[i]))
	}
	for i := range valds.Items {
		found = append(found, readVald(&valds.Items[i]))
	}
	return found, nil
}

// currentObjects returns the objects of the current release, in release order. An object that is missing from the cache
// is returned as a stub with only its identity.
func currentObjects(space *changev1alpha1.Space, existing []released) []released {
	found := make([]released, len(space.Status.Objects))
	for i, wanted := range space.Status.Objects {
		if at := slices.IndexFunc(existing, func(object released) bool { return object.GetUID() == wanted.UID }); at >= 0 {
			found[i] = existing[at]
			found[i].current = found[i].current && found[i].GetGeneration() >= wanted.Generation
			continue
		}
		found[i] = released{kind: wanted.Kind, Object: &corev1alpha1.Application{}}
		if wanted.Kind != "Application" {
			found[i].Object = &valdv1.ValdOperatorRelease{}
		}
		found[i].SetNamespace(release.Namespace(space))
		found[i].SetName(wanted.Name)
		found[i].SetUID(wanted.UID)
	}
	return found
}

// outdated returns the objects that are not part of the current release.
func outdated(space *changev1alpha1.Space, existing []released) []released {
	return slices.DeleteFunc(slices.Clone(existing), func(object released) bool { return isReleased(space, object.GetUID()) })
}

func isReleased(space *changev1alpha1.Space, uid types.UID) bool {
	return slices.ContainsFunc(space.Status.Objects, func(object changev1alpha1.ReleasedObject) bool { return object.UID == uid })
}

func readApplication(app *corev1alpha1.Application) released {
	summary := released{Object: app, kind: "Application", current: app.Status.ObservedGeneration == app.Generation}
	isAccepted := app.Status.AcceptedGeneration == app.Generation
	if ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready); ready != nil {
		summary.ready = *ready
	}
	counts := app.Status.Counts
	summary.clusters.Desired = counts.Clusters
	if rollout := app.Status.Rollout; rollout != nil && isAccepted { // otherwise the counts describe an earlier spec
		summary.clusters.Healthy, summary.clusters.Failed, summary.clusters.Waiting, summary.clusters.Offline = rollout.Healthy, rollout.Failed, rollout.Waiting, rollout.Offline
		summary.clusters.Progressing, summary.recovering = max(rollout.Updated-rollout.Healthy-rollout.Failed, 0), rollout.Recovering
		summary.synced = rollout.Waiting == 0 && rollout.Offline == 0 && counts.Healthy+counts.Unhealthy == counts.Desired && counts.Desired > 0
		summary.cannotApply = slices.ContainsFunc(app.Status.UnhealthyComponents, func(feedback corev1alpha1.ComponentReading) bool { return feedback.CannotApply })
	}
	return summary
}

func readVald(vald *valdv1.ValdOperatorRelease) released {
	summary := released{Object: vald, kind: "ValdOperatorRelease", current: vald.Status.ObservedGeneration == vald.Generation}
	// Once it exists, Completed only refers to the phase that is in progress or has failed.
	if phase := meta.FindStatusCondition(vald.Status.Conditions, cmp.Or(vald.Status.Phase, condition.Completed)); phase != nil {
		if summary.ready = *phase; phase.Type != condition.Completed {
			summary.ready.Status = metav1.ConditionFalse
		}
	}
	if unhealthy := vald.Status.UnhealthyClusters; summary.ready.Reason == condition.ReasonFailed && hasOnlyBlocked(unhealthy) {
		summary.ready.Reason = condition.ReasonDispatchFailed // Vald's phases have one reason for all failures
	}
	counts := vald.Status.Clusters
	summary.clusters.Desired, summary.clusters.Healthy, summary.clusters.Progressing = int32(counts.Desired), int32(counts.Ready), int32(counts.Desired-counts.Ready)
	summary.synced, summary.recovering = summary.ready.Status == metav1.ConditionTrue, int32(counts.Recovering)
	return summary
}

// hasOnlyBlocked reports whether a cluster cannot be written to, and none has failed.
func hasOnlyBlocked(clusters []valdv1.UnhealthyCluster) bool {
	blocked := false
	for _, cluster := range clusters {
		reasonClass := class.Of(cluster.Reason)
		if reasonClass.FailsCluster() {
			return false
		}
		blocked = blocked || reasonClass == class.Blocked
	}
	return blocked
}

// aggregate combines the status of all objects. The worst condition wins, and the healthy cluster count is the minimum
// over the objects.
func aggregate(objects []released) (clusters changev1alpha1.ClusterCounts, synced bool, healthy metav1.Condition) {
	synced, healthy = len(objects) > 0, metav1.Condition{Status: metav1.ConditionTrue, Reason: condition.ReasonHealthy}
	for _, object := range objects {
		clusters.Desired = max(clusters.Desired, object.clusters.Desired)
	}
	clusters.Healthy = clusters.Desired
	for _, object := range objects {
		// Clusters that an object does not target count as healthy for it.
		found, others := object.clusters, clusters.Desired-object.clusters.Desired
		if !object.current || found.Desired == 0 { // the counts are stale
			found, others = changev1alpha1.ClusterCounts{}, 0
		}
		clusters.Healthy = min(clusters.Healthy, found.Healthy+others)
		clusters.Failed, clusters.Waiting, clusters.Offline = max(clusters.Failed, found.Failed), max(clusters.Waiting, found.Waiting), max(clusters.Offline, found.Offline)
		synced = synced && object.current && object.synced
		if health := healthOf(object); severity(health) > severity(healthy) {
			healthy = health
		}
	}
	clusters.Progressing = max(clusters.Desired-clusters.Healthy-clusters.Failed-clusters.Waiting-clusters.Offline, 0)
	if healthy.Status == metav1.ConditionTrue {
		healthy.Message = fmt.Sprintf("healthy on %s", condition.Count(int(clusters.Desired), "cluster"))
	}
	return clusters, synced, healthy
}

// healthOf returns the health of one object. The health of an earlier spec does not count.
func healthOf(object released) metav1.Condition {
	name := object.kind + " " + object.GetName()
	counts := object.clusters
	switch {
	case !object.current || object.ready.Status == "":
		return metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing, Message: name + " was changed, and is being processed"}
	case object.ready.Status == metav1.ConditionTrue:
		return metav1.Condition{Status: metav1.ConditionTrue, Reason: condition.ReasonHealthy}
	case class.Of(object.ready.Reason).FailsRelease() || counts.Failed > 0:
		return metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonUnhealthy, Message: name + ": " + object.ready.Message}
	case counts.Offline > 0 && counts.Healthy+counts.Offline == counts.Desired:
		return metav1.Condition{Status: metav1.ConditionUnknown, Reason: condition.ReasonClustersOffline, Message: name + ": " + object.ready.Message}
	}
	return metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing, Message: name + ": " + object.ready.Message}
}

// unhealthyApplication returns the name of the object whose message aggregate reports, if it is an Application with a
// current status.
func unhealthyApplication(objects []released) string {
	if len(objects) == 0 {
		return ""
	}
	worst := slices.MaxFunc(objects, func(a, b released) int { return severity(healthOf(a)) - severity(healthOf(b)) })
	if worst.kind != "Application" || !worst.current || worst.ready.Status == "" || worst.ready.Status == metav1.ConditionTrue {
		return ""
	}
	return worst.GetName()
}

func healthOfRemaining(object released) metav1.Condition {
	message := fmt.Sprintf("%s %s is no longer released, and has not left its clusters yet", object.kind, object.GetName())
	if object.current && object.ready.Reason == condition.ReasonRetiring {
		message = object.ready.Message
	}
	return metav1.Condition{Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing, Message: message}
}

func severity(health metav1.Condition) int {
	switch {
	case health.Status == metav1.ConditionTrue:
		return 0
	case health.Status == metav1.ConditionUnknown:
		return 1
	case health.Reason == condition.ReasonProgressing:
		return 2
	}
	return 3
}

func conditionSetter(space *changev1alpha1.Space) func(typ string, status metav1.ConditionStatus, reason, message string) {
	return func(typ string, status metav1.ConditionStatus, reason, message string) {
		meta.SetStatusCondition(&space.Status.Conditions, metav1.Condition{
			Type: typ, Status: status, Reason: reason, Message: condition.Message(message), ObservedGeneration: space.Generation,
		})
	}
}

// setReleaseStatus sets the conditions of a release. reason and blocker explain why the newest revision is not released
// or is paused. newest is nil if all revisions were deleted. A release is incomplete, and opens no gate, while objects
// that it dropped remain.
func setReleaseStatus(space *changev1alpha1.Space, objects, remaining []released, newest *packagev1alpha1.PackageRevision, reason, blocker string) {
	set := conditionSetter(space)
	clusters, synced, healthy := aggregate(objects)
	unhealthy := unhealthyApplication(objects)
	if len(remaining) > 0 && healthy.Status != metav1.ConditionFalse {
		healthy, unhealthy = healthOfRemaining(remaining[0]), ""
	}
	space.Status.Clusters, space.Status.PendingRevision, space.Status.UnhealthyApplication = clusters, 0, ""
	space.Status.CannotApply = slices.ContainsFunc(objects, func(object released) bool { return object.current && object.cannotApply })
	release := space.Status.Release
	if newest != nil && (release == nil || release.UID != newest.UID) {
		space.Status.PendingRevision = newest.Status.Revision
	}
	if release == nil {
		set(condition.Ready, metav1.ConditionFalse, reason, fmt.Sprintf("revision %d is not released: %s", newest.Status.Revision, blocker))
		return
	}
	subject := fmt.Sprintf("revision %d", release.Revision)
	if synced {
		set(condition.Synced, metav1.ConditionTrue, condition.ReasonApplied, subject+" is on all clusters")
	} else {
		set(condition.Synced, metav1.ConditionFalse, condition.ReasonProgressing, fmt.Sprintf("%s is on %d of %s", subject, clusters.Healthy+clusters.Failed, condition.Count(int(clusters.Desired), "cluster")))
	}
	setHealthy(space, healthy, healthy.Reason == condition.ReasonProgressing && len(remaining) == 0 && isRecovering(objects))
	if healthy.Status == metav1.ConditionTrue {
		set(condition.Succeeded, metav1.ConditionTrue, condition.ReasonSucceeded, subject+" was healthy on all clusters")
	} else if !meta.IsStatusConditionTrue(space.Status.Conditions, condition.Succeeded) { // recordRelease removes it for each new revision
		set(condition.Succeeded, metav1.ConditionFalse, condition.ReasonProgressing, subject+" has not been healthy on all clusters yet")
	}
	switch {
	case newest == nil:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonNotPublished, subject+" stays: "+blocker)
	case release.UID != newest.UID || reason == condition.ReasonReleaseRefused:
		if release.UID != newest.UID && release.Revision == newest.Status.Revision { // the released revision was deleted and its number reused
			subject = "the former " + subject
		}
		set(condition.Ready, metav1.ConditionFalse, reason, fmt.Sprintf("revision %d is not released, and %s stays: %s", newest.Status.Revision, subject, blocker))
	case blocker != "" && (healthy.Status != metav1.ConditionTrue || release.Generation != space.Generation || space.Status.Pause != nil):
		set(condition.Ready, metav1.ConditionFalse, reason, blocker)
	default:
		set(condition.Ready, healthy.Status, healthy.Reason, healthy.Message)
		space.Status.UnhealthyApplication = unhealthy
	}
}

// setHealthy sets the condition Healthy of a Space that has a release, and accounts for gaps in it.
func setHealthy(space *changev1alpha1.Space, healthy metav1.Condition, recovering bool) {
	status := &space.Status
	before := ptr.Deref(meta.FindStatusCondition(status.Conditions, condition.Healthy), metav1.Condition{})
	conditionSetter(space)(condition.Healthy, healthy.Status, healthy.Reason, healthy.Message)
	status.HealthGaps = nextGaps(status.HealthGaps, before, *meta.FindStatusCondition(status.Conditions, condition.Healthy), recovering, status.Release.Time)
}

const noTargetMessage = "the Space has no target, so its package is not delivered"

// setUnreleasedStatus sets the status of a Space that delivers nothing.
func setUnreleasedStatus(space *changev1alpha1.Space, isPublished bool) {
	space.Status.Release, space.Status.Objects, space.Status.Clusters = nil, nil, changev1alpha1.ClusterCounts{}
	space.Status.DependsOn = nil
	space.Status.HealthGaps, space.Status.PendingRevision, space.Status.UnhealthyApplication, space.Status.CannotApply = nil, 0, "", false
	for _, typ := range []string{condition.Synced, condition.Succeeded, condition.Healthy} {
		meta.RemoveStatusCondition(&space.Status.Conditions, typ)
	}
	set := conditionSetter(space)
	if !isPublished {
		pkg := space.Spec.Package
		hint := fmt.Sprintf("publish one, push the tag %s/v1 if the Repository is in git, or follow a branch with spec.git", pkg.Name)
		if space.Spec.Git != nil || space.Spec.CloneUpstream {
			hint = "see the condition " + condition.SourceReady
		}
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonNotPublished, fmt.Sprintf("package %s of repository %s has no published revision: %s", pkg.Name, pkg.Repository, hint))
		return
	}
	message := noTargetMessage
	if len(space.TargetedStages()) > 0 {
		message = "the variants of its stages deliver its package"
	}
	set(condition.Ready, metav1.ConditionTrue, condition.ReasonNoTarget, message)
}
