package rollout

import (
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/owner"
)

// Engine rolls out what the objects of one kind own. Those are its owners.
type Engine struct {
	dispatcher dispatch.Dispatcher
	options    Options
	awaited    awaited
	attention  attention
	// announcements are what owners want, for those that hand objects over to them.
	announcements announcements
	// outside is what is known of the clusters that are out of each owner's selection. After a restart all of them are out since then.
	outside owner.Memory[departures]
	// memories are those of each owner's rollout.
	memories owner.Memory[memory]
	// histories say which works of each owner have been healthy.
	histories owner.Memory[history]
}

// Options of New.
type Options struct {
	// Settle is how long a cluster must have been out of a selection before it loses what was delivered to it. OCM writes the decisions of
	// a Placement one after the other, and people replace objects that a selection rests on: for a moment, a cluster is in none.
	Settle time.Duration
	// PaceResigning lets the dispatcher postpone re-signing during a key rotation. Owners must then be reconciled at Progress.Due, and
	// through HandoverSource after Keep.
	PaceResigning bool
	// Now is the clock; nil is time.Now.
	Now func() time.Time
}

// New makes an Engine.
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
	// Annotations are those of a dispatch.Delivery.
	Annotations map[string]string
}

// Target is what a cluster is to have, in the order of dependencies.
type Target struct {
	Cluster string
	Objects []Object
	// Revision that the objects are of, if they are of one.
	Revision string
	// variant is that of the Member.
	variant string
	// held: the cluster has them already, and for which revision they were written is noted there.
	held bool
	// failed: the cluster has the revision, and was not healthy with it in time.
	failed bool
	// waitsFor is the revision that the cluster waits for, where it has joined.
	waitsFor string
	// history is that of the cluster, and gapDeadline is the strategy's progressDeadline.
	history     clusterHistory
	gapDeadline time.Duration
	// prerequisites must be healthy before anything new is written.
	prerequisites []Prerequisite
}

// Standing is how one object stands on one cluster.
type Standing struct {
	Object, Cluster string
	Reading         dispatch.Reading
	// ClaimedBy names the owner that has the object's place there, if another one has.
	ClaimedBy string
	// Written just now.
	Written bool
	// Blocked: the reading has the reason and message of Member.Blocked.
	Blocked bool
	// WasHealthy: the object is not healthy now, but has been at this revision.
	WasHealthy bool
	// awaitsPrerequisite: the object is not written, since the cluster waits for another owner.
	awaitsPrerequisite bool
	// retryAt is set if re-signing the object was postponed.
	retryAt time.Time
}

// nextRetry is when the first postponed object can be re-signed, or zero.
func nextRetry(standings []Standing) (next time.Time) {
	for i := range standings {
		next = Earlier(next, standings[i].retryAt)
	}
	return next
}

// nextDue is when the first standing changes without an event, or zero.
func nextDue(standings []Standing) time.Time {
	next := nextRetry(standings)
	for i := range standings {
		next = Earlier(next, standings[i].Reading.Deadline)
	}
	return next
}
