package rollout

import (
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/owner"
)

// Engine runs the rollouts of all owners of one kind.
type Engine struct {
	dispatcher dispatch.Dispatcher
	options    Options
	waiters    answerWaiters
	changes    changeTracker
	// announcements holds each owner's desired Components, for handover.
	announcements announcements
	// departures tracks each owner's deselected clusters. A restart resets their settling time.
	departures owner.Memory[departures]
	// memories holds the in-memory state of each owner's rollout.
	memories owner.Memory[memory]
	// histories records which works of each owner have been healthy.
	histories owner.Memory[history]
}

// Options configures an Engine.
type Options struct {
	// Settle is how long a cluster must stay deselected before it is emptied. A cluster can drop out briefly while OCM
	// writes a Placement's decisions one by one, or while users replace objects that the selection depends on.
	Settle time.Duration
	// PaceResigning lets the dispatcher postpone re-signing during a key rotation. Owners must then be reconciled at Progress.Due, and
	// through HandoverSource after Keep.
	PaceResigning bool
	// Now is the clock; nil is time.Now.
	Now func() time.Time
}

// New returns an Engine that delivers through dispatcher.
func New(dispatcher dispatch.Dispatcher, options Options) *Engine {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Engine{dispatcher: dispatcher, options: options}
}

// Object is one object that an owner wants on clusters.
type Object struct {
	// Name is unique in the owner.
	Name string
	// DependsOn names objects of the same owner that must be healthy on a cluster, at their current revision, before this one is written
	// there, and that leave it after this one.
	DependsOn []string
	Content   *dispatch.Content
	// Annotations are copied to the dispatch.Delivery.
	Annotations map[string]string
}

// Target lists the desired objects of a cluster, in dependency order.
type Target struct {
	Cluster string
	Objects []Object
	// Revision is the revision of the objects, if any.
	Revision string
	// variant is Member.Variant.
	variant string
	// held is set if the cluster already has the objects, and their works record the revision that they were written
	// for.
	held bool
	// failed is set if the cluster has the revision and missed its progress deadline.
	failed bool
	// waitsFor is the revision that a newly joined cluster waits for.
	waitsFor string
	// history is the cluster's health history. gapDeadline is the strategy's progressDeadline.
	history     clusterHistory
	gapDeadline time.Duration
	// prerequisites must be healthy before anything new is written.
	prerequisites []Prerequisite
}

// ObjectStatus is the feedback and rollout state of one object on one cluster.
type ObjectStatus struct {
	Object, Cluster string
	Reading         dispatch.Feedback
	// ClaimedBy names the other owner that holds the object's work, if any.
	ClaimedBy string
	// Written is set if this reconcile wrote the object.
	Written bool
	// Blocked is set if the feedback carries the reason and message of Member.Blocked.
	Blocked bool
	// WasHealthy is set if the object was healthy at this revision but no longer is.
	WasHealthy bool
	// awaitsPrerequisite is set if the object is withheld until another owner is healthy.
	awaitsPrerequisite bool
	// retryAt is set if re-signing the object was postponed.
	retryAt time.Time
}

// nextRetry returns when the first postponed object can be re-signed, or zero.
func nextRetry(statuses []ObjectStatus) (next time.Time) {
	for i := range statuses {
		next = Earlier(next, statuses[i].retryAt)
	}
	return next
}

// nextDue returns the earliest time at which a status changes without an event, or zero.
func nextDue(statuses []ObjectStatus) time.Time {
	next := nextRetry(statuses)
	for i := range statuses {
		next = Earlier(next, statuses[i].Reading.Deadline)
	}
	return next
}

// Standing is the former name of ObjectStatus.
//
// Deprecated: use ObjectStatus.
type Standing = ObjectStatus
