package gate

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// member is the state of a Space with respect to the order's change.
type member struct {
	*changev1alpha1.Space
	// latest is the newest published revision of its package, or nil.
	latest *packagev1alpha1.PackageRevision
	// hasChange is true if latest has the change and is not permanently held back. ahead is true if it has a newer
	// change, so its health proves nothing about this one.
	hasChange, ahead bool
	released         bool
	health           dispatch.State
	// since is when it last became healthy.
	since time.Time
	// failed is true if the Space is unhealthy with the change and will not recover unaided, or cannot merge the
	// change.
	failed bool
	// reason and message describe what the Space is waiting for.
	reason, message string
	draft           *packagev1alpha1.PackageRevision
}

// newMember evaluates one Space.
func newMember(f Facts, space *changev1alpha1.Space, offline changev1alpha1.OfflinePolicy) *member {
	m := &member{Space: space, latest: f.Latest(space), health: dispatch.Unknown}
	if draft := f.Drafts[space.Name]; draft != nil && IsCurrent(f, space, draft) {
		m.draft = draft
	}
	if f.Order.Spec.Reverts != "" {
		m.hasChange = m.latest != nil && isRolledBack(f, space)
	} else if m.latest != nil {
		position := compare(f, f.Order, space, m.latest)
		isCarried := space.Name == f.Order.Spec.Space // so that no other revision can have the change
		m.hasChange, m.ahead = position == 0 && (isCarried || !isHeldBack(f, m.latest) && IsCleared(space, m.latest)), position > 0
	}
	switch {
	case m.ahead:
		m.reason, m.message = condition.ReasonSuperseded, fmt.Sprintf("it has revision %d, which was made from a newer change", m.latest.Status.Revision)
	case !m.hasChange:
		m.reason, m.message = condition.ReasonWaiting, "it does not have the change yet"
		m.readDraft(f)
	default:
		m.readHealth(f, offline)
	}
	return m
}

// readDraft determines the progress of the merge, or why it needs a user.
func (m *member) readDraft(f Facts) {
	switch {
	case awaitsClone(f, m.Space):
		m.reason, m.message = condition.ReasonProgressing, fmt.Sprintf("it has not cloned its upstream yet: if this lasts, run wheel why space %s -n %s", m.Name, m.Namespace)
		return
	case m.latest == nil:
		m.failed, m.reason = true, condition.ReasonNotPublished
		m.message = fmt.Sprintf("its package %s has no published revision: publish one", m.Spec.Package.Name)
		return
	case m.draft == nil:
		if _, _, err := changeRange(f, m.Space, m.latest); err != nil && !errors.Is(err, errUpstreamPending) {
			m.failed, m.reason, m.message = true, condition.ReasonFailed, err.Error()
		}
		return
	}
	ready := meta.FindStatusCondition(m.draft.Status.Conditions, condition.Ready)
	switch {
	case m.draft.Status.ObservedGeneration < m.draft.Generation || ready == nil || ready.Reason == condition.ReasonProgressing:
		m.reason, m.message = condition.ReasonProgressing, "it is taking the change"
	case ready.Reason == condition.ReasonWaiting:
		m.reason, m.message = condition.ReasonProgressing, "it is taking the change: "+ready.Message
	case ready.Status != metav1.ConditionTrue:
		m.failed, m.reason, m.message = true, ready.Reason, ready.Message+firstConflict(m.draft)
	case !isUnedited(f, m.Space, m.draft):
		m.failed, m.reason = true, condition.ReasonWaiting
		m.message = fmt.Sprintf("its revision was edited by hand, and needs approval: wheel pkg propose %s, and then wheel pkg approve %s", m.draft.Name, m.draft.Name)
	default:
		m.reason, m.message = condition.ReasonProgressing, "it is taking the change"
	}
}

// firstConflict returns the location of a draft's first conflict. It omits the values, which may come from a Secret.
func firstConflict(draft *packagev1alpha1.PackageRevision) string {
	if len(draft.Status.Conflicts) == 0 {
		return ""
	}
	first := draft.Status.Conflicts[0]
	return " (" + strings.Join(strings.Fields(first.File+" "+first.Resource+" "+first.Path), " ") + ")"
}

// readHealth reads the Space's health, but only if it refers to the newest revision.
func (m *member) readHealth(f Facts, offline changev1alpha1.OfflinePolicy) {
	if m.Spec.Target == nil && f.Order.Spec.Reverts != "" { // there is nothing to deliver, and nothing to prove
		m.released, m.health, m.since = true, dispatch.Healthy, f.Now
		return
	}
	if m.Spec.Target == nil {
		m.reason, m.message = condition.ReasonNoTarget, "it has no target, and is never released"
		return
	}
	release := m.Status.Release
	if release == nil || release.UID != m.latest.UID || m.Status.ObservedGeneration != m.Generation {
		m.reason, m.message = condition.ReasonProgressing, fmt.Sprintf("its revision %d is not released yet", m.latest.Status.Revision)
		if ready := meta.FindStatusCondition(m.Status.Conditions, condition.Ready); ready != nil && ready.Reason == condition.ReasonReleaseRefused {
			m.failed, m.reason, m.message = true, ready.Reason, ready.Message
		} else if by := PausedBy(m.Space, f.Spaces); by != "" {
			m.reason, m.message = condition.ReasonPaused, DescribePause(m.Namespace, by)
		}
		return
	}
	m.released = true
	if why := healthIgnoredReason(f, m.Space); why != "" {
		m.reason, m.message = condition.ReasonPaused, why
		return
	}
	healthy := meta.FindStatusCondition(m.Status.Conditions, condition.Healthy)
	if healthy == nil {
		m.reason, m.message = condition.ReasonUnknown, "its health is not known"
		return
	}
	m.reason, m.message, m.since = healthy.Reason, healthy.Message, healthy.LastTransitionTime.Time
	if release.Time.After(m.since) {
		m.since = release.Time.Time
	}
	counts := m.Status.Clusters
	switch {
	case healthy.Status == metav1.ConditionTrue:
		m.health = dispatch.Healthy
	case healthy.Status == metav1.ConditionFalse && healthy.Reason != condition.ReasonProgressing:
		m.health, m.failed = dispatch.Unhealthy, true
	case healthy.Reason == condition.ReasonClustersOffline && offline == changev1alpha1.OfflineOwe && counts.Healthy > 0 && counts.Healthy+counts.Offline == counts.Desired:
		m.health = dispatch.Healthy
	}
}

// soak returns when the soak of a healthy member began, and how much of the time since then does not count.
func (m *member) soak() (start time.Time, paused time.Duration) {
	if gaps := m.Status.HealthGaps; gaps != nil && m.Spec.Target != nil {
		return gaps.HealthySince.Time, time.Duration(gaps.Seconds) * time.Second
	}
	return m.since, 0
}

// settled reports whether the Space has the change and has stopped progressing.
func (m *member) settled() bool {
	return m.hasChange && (m.Spec.Target == nil || m.health == dispatch.Healthy || m.failed)
}
