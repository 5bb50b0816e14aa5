package overview

import (
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/internal/component/deliveries"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Cluster is the cluster that OnCluster describes.
type Cluster struct {
	Name string
	// Unreachable is set if the caller knows that the cluster is unreachable. An Application lists only some of its
	// unreachable clusters.
	Unreachable bool
}

// OnCluster returns the rows that a cluster has or is about to get, with its own version and health. During a rollout, that can be an
// earlier version than the stage's. The warnings name what may be missing.
func OnCluster(objects Objects, cluster Cluster) (rows []Row, warnings []string) {
	x, rows := newIndex(objects), []Row{}
	plain := map[string]*corev1alpha1.Application{}
	for _, app := range x.plain {
		plain[app.Namespace+"/"+app.Name] = app
	}
	for _, deployment := range x.deployments() {
		for _, row := range deployment.Rows {
			space, apps := x.spaces[key(row.Namespace, row.Space)], []*corev1alpha1.Application{plain[row.Namespace+"/"+row.Name]}
			if space != nil {
				if apps = x.applicationsOf(space); len(apps) < len(space.Status.Objects) {
					warnings = append(warnings, fmt.Sprintf("Space %s/%s has released objects whose clusters are unknown: ValdOperatorReleases, or Applications that you cannot read", space.Namespace, space.Name))
				}
			}
			presences, health := map[*corev1alpha1.Application]presence{}, []Status(nil)
			for _, app := range apps {
				groups, err := deliveries.Of(app)
				if err != nil {
					warnings = append(warnings, unknownClusters(app, err))
				}
				found := presenceOf(app, groups, cluster)
				presences[app], health = found, append(health, found.health)
			}
			if own := combine(health...); own.State != "" {
				rows = append(rows, x.rowOnCluster(row, deployment, space, apps, presences, own))
			}
		}
	}
	return rows, warnings
}

// rowOnCluster narrows a row to one cluster. space is nil for a standalone Application.
func (x *index) rowOnCluster(
	row Row, deployment Deployment, space *changev1alpha1.Space, apps []*corev1alpha1.Application, presences map[*corev1alpha1.Application]presence, health Status,
) Row {
	row.Clusters = countOne(health.State)
	if space == nil {
		app := apps[0]
		row.Version = applicationVersion(app, presences[app].revision)
		row.Behind = row.Revision < rolloutOf(app).Revision
		if row.State != Deleting {
			row.Status = combine(health, rejection(app), applicationPause(app))
		}
		return row
	}
	promotion := x.promotion(row, deployment.Latest)
	row.Version = runningVersion(space, apps, func(app *corev1alpha1.Application) int64 { return presences[app].revision })
	if !slices.ContainsFunc(apps, func(app *corev1alpha1.Application) bool { return presences[app].revision > 0 }) {
		row.Version = Version{}
	}
	row.Behind = row.Revision > 0 && row.Revision < deployment.Latest
	ready, healthy := find(space.Status.Conditions, condition.Ready), find(space.Status.Conditions, condition.Healthy)
	all := []Status{health, releaseBlocker(space, ready, healthy), promotion}
	for _, app := range apps {
		all = append(all, rejection(app))
	}
	row.Status = withSpaceStatus(member{Space: space, upstreams: x.upstreamsOf(space)}, combine(all...))
	return row
}

// rejection returns why an Application's newest spec is delivered to no cluster, or the zero Status.
func rejection(app *corev1alpha1.Application) Status {
	if rollback := app.Status.Rollback; rollback != nil {
		return Status{Blocked, condition.ReasonRolledBack, "the newest revision was rolled back: " + rollback.Message}
	}
	if app.Status.ObservedGeneration == app.Generation && app.Status.AcceptedGeneration != app.Generation {
		return fromCondition(Blocked, find(app.Status.Conditions, condition.Ready))
	}
	return Status{}
}

func countOne(state State) Clusters {
	counts := Clusters{Desired: 1}
	switch state {
	case Healthy:
		counts.Healthy = 1
	case Failed:
		counts.Failed = 1
	case Offline:
		counts.Offline = 1
	case Waiting, Blocked:
		counts.Waiting = 1
	default:
		counts.Progressing = 1
	}
	return counts
}

// presence is the state of an Application on one cluster.
type presence struct {
	// revision is 0 if nothing is delivered yet.
	revision int64
	// health is empty if nothing is delivered or pending there.
	health Status
}

func presenceOf(app *corev1alpha1.Application, groups []deliveries.Group, cluster Cluster) presence {
	var found presence
	var entries []corev1alpha1.ComponentReading
	for _, feedback := range app.Status.UnhealthyComponents {
		if feedback.Cluster == cluster.Name {
			entries = append(entries, feedback)
		}
	}
	isDelivered, isHealthy := false, true
	for _, group := range groups {
		if _, has := slices.BinarySearch(group.Clusters, cluster.Name); has {
			if isDelivered = true; !group.Deleting {
				found.revision, isHealthy = max(found.revision, group.Revision), isHealthy && group.Healthy.Has(cluster.Name)
			}
		}
	}
	// A work keeps its revision while its content stays the same, so the counts must tell whether the cluster is up to date.
	counts, rollout := app.Status.Counts, rolloutOf(app)
	listsAll := int(counts.Desired-counts.Healthy) <= len(app.Status.UnhealthyComponents)
	leaving := slices.IndexFunc(app.Status.Leaving, func(leaving corev1alpha1.LeavingCluster) bool { return leaving.Cluster == cluster.Name })
	isUpdated := found.revision == intendedRevision(app) || rollout.Updated == counts.Clusters || listsAll && len(entries) == 0
	if found.revision > 0 && isUpdated && leaving < 0 {
		found.revision = intendedRevision(app)
	}
	switch {
	case !isDelivered && len(entries) == 0:
	case leaving >= 0:
		found.health = Status{Deleting, app.Status.Leaving[leaving].Reason, app.Status.Leaving[leaving].Message}
	case app.DeletionTimestamp != nil:
		found.health = deletion(find(app.Status.Conditions, condition.Ready))
	case len(entries) > 0:
		worst := worstFeedback(entries)
		found.health = feedbackStatus(worst)
		found.health.Message = worst.Component + ": " + found.health.Message
	case cluster.Unreachable:
		found.health = Status{Offline, condition.ReasonClustersOffline, "the cluster is unreachable"}
	case app.Status.ObservedGeneration < app.Generation:
		found.health = unprocessed
	case !isHealthy:
		found.health = Status{Progressing, condition.ReasonProgressing, "it is not healthy yet"}
	case !isUpdated:
		found.health = Status{Waiting, condition.ReasonWaitingForRollout, "the rollout may not have reached the cluster yet"}
	default:
		found.health = Status{State: Healthy}
	}
	return found
}

// Revisions returns Version.Revision for each cluster that an Application is on, or 0 if it is unknown. space is the
// Space that released the Application, or nil.
func Revisions(space *changev1alpha1.Space, app *corev1alpha1.Application) map[string]int64 {
	groups, err := deliveries.Of(app)
	if err != nil || len(groups) == 0 {
		return nil
	}
	revisions := map[string]int64{}
	for _, cluster := range app.Status.Deliveries.Clusters {
		own := presenceOf(app, groups, Cluster{Name: cluster}).revision
		if revisions[cluster] = own; space != nil && own > 0 {
			revisions[cluster] = runningVersion(space, []*corev1alpha1.Application{app}, func(*corev1alpha1.Application) int64 { return own }).Revision
		}
	}
	return revisions
}

func unknownClusters(app *corev1alpha1.Application, err error) string {
	return fmt.Sprintf("the clusters of Application %s/%s are unknown, because %v", app.Namespace, app.Name, err)
}
