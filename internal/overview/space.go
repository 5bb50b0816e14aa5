package overview

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func (x *index) deploymentOf(family []member) Deployment {
	base := family[0].base()
	deployment := Deployment{Namespace: base.Namespace, Name: base.Name, Kind: KindSpace}
	upstreams := map[string]bool{}
	for _, m := range family {
		if len(m.upstreams) > 0 {
			upstreams[m.Spec.Upstream] = true
		}
		if released := m.ReleasedVersion(); released != nil {
			deployment.Latest = max(deployment.Latest, released.BaseRevision)
		}
	}
	for _, order := range x.orders[key(base.Namespace, base.Name)] {
		deployment.Latest = max(deployment.Latest, order.Status.RevisionNumber)
	}
	if protection := base.Status.Protection; protection != nil {
		deployment.Latest = max(deployment.Latest, protection.Recorded.Revision)
	}
	for _, m := range family {
		// A Space that only feeds its variants needs no row.
		isIdle := m.Spec.Target == nil && m.Status.Release == nil && m.DeletionTimestamp == nil
		if isIdle && upstreams[m.Name] && stagesProblem(m.Space).State != Blocked {
			continue
		}
		row := x.spaceRow(m)
		deployment.Latest = max(deployment.Latest, row.Revision, pendingRevision(m))
		deployment.Rows = append(deployment.Rows, row)
	}
	for i := range deployment.Rows {
		row := &deployment.Rows[i]
		row.Behind, row.Status = row.Revision > 0 && row.Revision < deployment.Latest, combine(row.Status, x.promotion(*row, deployment.Latest))
	}
	return deployment
}

// pendingRevision returns the pending revision of a base. It returns 0 for a variant, which has its own numbering.
func pendingRevision(m member) int64 {
	if m.Spec.Upstream != "" {
		return 0
	}
	return m.Status.PendingRevision
}

func (x *index) spaceRow(m member) Row {
	space, apps := m.Space, x.applicationsOf(m.Space)
	row := Row{
		Namespace: space.Namespace, Name: m.base().Name, Kind: KindSpace, Stage: m.stage, Space: space.Name, Hub: space.TargetsHub(),
		Clusters: Clusters(space.Status.Clusters), Version: runningVersion(space, apps, heldAt),
		Status: withSpaceStatus(m, spaceHealth(space, apps)),
	}
	for _, object := range space.Status.Objects {
		if object.Kind == KindApplication {
			row.Applications, row.TargetNamespace = append(row.Applications, object.Name), cmp.Or(space.Spec.TargetNamespace, space.Namespace)
		}
	}
	if release := space.Status.Release; release != nil {
		row.Updated = release.Time.Time
	}
	return row
}

// heldAt returns the earlier revision that an Application keeps because its spec was rolled back or rejected, or 0.
func heldAt(app *corev1alpha1.Application) int64 {
	if rejection(app).State == "" {
		return 0
	}
	return intendedRevision(app)
}

// applicationsOf returns the Space's released Applications that the user can read.
func (x *index) applicationsOf(space *changev1alpha1.Space) (apps []*corev1alpha1.Application) {
	for _, object := range space.Status.Objects {
		for _, app := range x.released[space.UID] {
			if app.UID == object.UID {
				apps = append(apps, app)
			}
		}
	}
	return apps
}

// runningVersion returns the oldest version among a Space's Applications. revisionOf returns the revision of each, or 0
// to skip it.
func runningVersion(space *changev1alpha1.Space, apps []*corev1alpha1.Application, revisionOf func(*corev1alpha1.Application) int64) Version {
	release, versions := space.Status.Release, space.Status.Versions
	if release == nil {
		return Version{}
	}
	if space.ReleasedVersion() == nil {
		version := Version{Hash: release.Hash, Incomplete: "the hub has not recorded the versions of this release"}
		if space.Spec.Upstream == "" {
			version.Revision = release.Revision
		}
		return version
	}
	oldest := 0
	for _, app := range apps {
		revision := revisionOf(app)
		at := slices.IndexFunc(versions, func(version changev1alpha1.ReleaseVersion) bool { return version.Applications[app.Name] == revision })
		switch {
		case revision == 0:
		case at < 0 && revision == rolloutOf(app).Revision: // the Space has not recorded it yet
		case at < 0:
			return Version{Incomplete: "it runs an earlier revision, of which the hub has no record"}
		default:
			oldest = max(oldest, at)
		}
	}
	found := versions[oldest]
	return Version{
		Revision: found.BaseRevision, Charts: found.Charts, Commit: found.Commit, Ref: found.Ref, Images: found.Images, Incomplete: found.Incomplete, Hash: found.Hash,
	}
}

// spaceHealth derives a status from the Space's conditions, with the cause that the agents have reported.
func spaceHealth(space *changev1alpha1.Space, apps []*corev1alpha1.Application) Status {
	ready, healthy := find(space.Status.Conditions, condition.Ready), find(space.Status.Conditions, condition.Healthy)
	if space.Status.ObservedGeneration < space.Generation || ready.Status == "" {
		if space.TargetsHub() && find(space.Status.Conditions, condition.SourceReady).Status == metav1.ConditionFalse {
			return Status{} // its controller waits for the source
		}
		return unprocessed
	}
	var release Status
	switch {
	case healthy.Status == "":
	case healthy.Status == metav1.ConditionTrue:
		release = Status{State: Healthy}
	case healthy.Status == metav1.ConditionUnknown:
		release = fromCondition(Offline, healthy)
	case healthy.Reason == condition.ReasonProgressing && !space.Status.CannotApply:
		release = withCause(fromCondition(Progressing, healthy), apps)
	default:
		release = withCause(fromCondition(Failed, healthy), apps)
	}
	return combine(release, releaseBlocker(space, ready, healthy))
}

// withCause replaces a Space's message with the message of its least healthy Application.
func withCause(status Status, apps []*corev1alpha1.Application) Status {
	worst, worstApp := Status{State: Healthy}, (*corev1alpha1.Application)(nil)
	for _, app := range apps {
		if health := applicationHealth(app); health != unprocessed && health.State.Compare(worst.State) < 0 {
			worst, worstApp = health, app
		}
	}
	if worstApp == nil {
		return status
	}
	if rollback := worstApp.Status.Rollback; rollback != nil { // its message has the Application's own revision numbers
		worst.Message = "the newest revision was rolled back: " + rollback.Message
	}
	if len(apps) > 1 {
		worst.Message = fmt.Sprintf("Application %s: %s", worstApp.Name, worst.Message)
	}
	if status.State.Compare(worst.State) < 0 {
		worst.State = status.State
	}
	return worst
}

// releaseBlocker explains why a Space has not released its newest revision, or returns the zero Status.
func releaseBlocker(space *changev1alpha1.Space, ready, healthy metav1.Condition) Status {
	switch {
	case ready.Reason == condition.ReasonNoTarget:
		return fromCondition(NoTarget, ready)
	case ready.Status == metav1.ConditionTrue, ready.Reason == healthy.Reason && ready.Message == healthy.Message:
		return Status{}
	case ready.Reason == healthy.Reason && space.TargetsHub() && ready.Reason != condition.ReasonProgressing:
		return Status{} // Ready only adds what is being removed
	case ready.Reason == condition.ReasonPaused && space.Status.Pause != nil:
		return Status{} // see pause
	case ready.Reason == condition.ReasonNotPublished && (space.Spec.Git != nil || space.Spec.CloneUpstream):
		return Status{State: Waiting, Reason: ready.Reason} // see Source
	case ready.Reason == condition.ReasonPaused, ready.Reason == condition.ReasonNotPublished:
		return fromCondition(Waiting, ready)
	case ready.Reason == condition.ReasonProgressing:
		return fromCondition(Progressing, ready)
	}
	return fromCondition(Blocked, ready)
}

// withSpaceStatus combines health with the Space-wide states, such as source errors and pauses.
func withSpaceStatus(m member, health Status) Status {
	if m.DeletionTimestamp != nil {
		return deletion(find(m.Status.Conditions, condition.Ready))
	}
	all := []Status{health, Source(m.Space)}
	for _, upstream := range m.upstreams {
		all = append(all, Source(upstream))
	}
	all = append(all, stagesProblem(m.Space), pause(m), removal(m.Status.Conditions), undo(m.Space), driftPause(m.Status.DriftPause))
	return combine(all...)
}

// Source explains why the newest commit of a Space, or the clone of its upstream, is not published. It is empty if there is no such problem.
func Source(space *changev1alpha1.Space) Status {
	switch source := find(space.Status.Conditions, condition.SourceReady); {
	case source.Status == "" || source.Status == metav1.ConditionTrue:
		return Status{}
	case source.Reason == condition.ReasonProgressing:
		return fromCondition(Progressing, source)
	case source.Reason == condition.ReasonWaiting, source.Reason == condition.ReasonApprovalRequired:
		return fromCondition(Waiting, source)
	default:
		return fromCondition(Blocked, source)
	}
}

func stagesProblem(base *changev1alpha1.Space) Status {
	if variants := find(base.Status.Conditions, condition.VariantsReady); variants.Status == metav1.ConditionFalse && variants.Reason != condition.ReasonProgressing {
		return fromCondition(Blocked, variants)
	}
	return Status{}
}

func pause(m member) Status {
	for _, space := range append([]*changev1alpha1.Space{m.Space}, m.upstreams...) {
		if space.Spec.Paused {
			message := fmt.Sprintf("Space %s is paused", space.Name)
			if pending := pendingRevision(m); pending > 0 {
				message += fmt.Sprintf(", and revision %d waits", pending)
			}
			return Status{Paused, condition.ReasonPaused, message}
		}
	}
	return Status{}
}

func undo(space *changev1alpha1.Space) Status {
	switch release := space.Status.Release; {
	case release == nil:
	case release.Restores > 0 && space.Spec.Upstream == "":
		return infof("restores revision %d", release.Restores)
	case release.Restores > 0, release.RolledBack:
		return infof("rolled back")
	}
	return Status{}
}
