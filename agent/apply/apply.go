package apply

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/inuse"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// FieldManager is the name under which the agent applies.
const FieldManager = "wheelwright-agent"

// Live is a watch cache of the objects that Components own or read.
type Live interface {
	// Get returns the cached object, or nil. It must not be modified.
	Get(ctx context.Context, kind schema.GroupVersionKind, key object.Key) (*unstructured.Unstructured, error)
	// Behind reports whether the watch of a kind has not reached resourceVersion yet.
	Behind(kind schema.GroupVersionKind, resourceVersion string) bool
	// Observe returns an object regardless of its owner, or nil. From then on, its changes enqueue component.
	Observe(ctx context.Context, component types.NamespacedName, kind schema.GroupVersionKind, key object.Key) (*unstructured.Unstructured, error)
}

// Applier applies and removes the objects of Components. It is safe for concurrent use; two calls for one Component must
// not overlap.
type Applier struct {
	spokeClient client.Client
	// writer has the permissions of the current Component.
	writer client.Writer
	// spokeReader bypasses the cache.
	spokeReader client.Reader
	live        Live
	discover    Discover
	memory      *memory
	guard       custody.Guard
	// users is set while pruning.
	users *inuse.Finder
	// sources is set while applying.
	sources *takeover.Finder
	reverts *takeover.Reverts
}

// Discover returns a mapper from fresh discovery. A client's mapper also keeps versions that are no longer served.
type Discover func() (meta.RESTMapper, error)

// NewApplier returns an Applier with no record of earlier applies.
func NewApplier(spokeClient client.Client, spokeReader client.Reader, live Live, discover Discover) *Applier {
	return &Applier{
		spokeClient: spokeClient, writer: spokeClient, spokeReader: spokeReader, live: live, discover: discover, memory: newMemory(),
		guard: custody.Guard{Agent: spokeReader, Actor: spokeClient}, reverts: takeover.NewReverts(),
	}
}

// As returns a copy of the Applier that shares its state but uses another client for writes.
func (a *Applier) As(writer client.Writer) *Applier {
	clone := *a
	clone.writer = writer
	return &clone
}

// State is the state of an object after Apply.
type State struct {
	Output cue.Output
	// Live is the latest known version, from an apply response or the watch. It must not be modified, and may be nil
	// while Settled is false.
	Live *unstructured.Unstructured
	// Settled is true once the result of the last apply, or a newer version, has been observed.
	Settled bool
	// Written is true if this Apply changed the object.
	Written bool
	// Absent is true if an apply-once object has since been deleted. Its health is not assessed.
	Absent bool
	// Unrepaired is true if the object is missing and drift repair is paused.
	Unrepaired bool
	// Disputed names the writer that keeps reverting the object, if any. The object is then repaired after
	// RecheckAfter, and is not Settled until the reverts stop.
	Disputed     string
	RecheckAfter time.Duration
}

// Apply applies the objects of owner in order. Objects of the same rank are applied concurrently, and a failure skips
// all later ranks. It returns the states of the objects that succeeded. The error, if any, is a Failures.
func (a *Applier) Apply(ctx context.Context, owner object.Owner, objects []Object) ([]State, error) {
	var states []State
	var failures Failures
	a = a.As(a.writer)
	a.sources = takeover.NewFinder(a.spokeReader, a.spokeClient.RESTMapper())
	rank := func(desired Object) int { return object.Rank(desired.Key.Group, desired.Key.Kind) }
	for _, batch := range groupAdjacent(objects, rank) {
		results, errs := make([]State, len(batch)), make([]error, len(batch))
		parallelize(len(batch), func(i int) { results[i], errs[i] = a.applyOne(ctx, owner, batch[i]) })
		for i, err := range errs {
			if err != nil {
				failures = append(failures, Failure{Key: batch[i].Key, Err: err})
				continue
			}
			states = append(states, results[i])
		}
		if len(failures) > 0 {
			return states, failures
		}
	}
	return states, nil
}

// Forget drops the in-memory state of a deleted Component.
func (a *Applier) Forget(owner object.Owner) { a.memory.forget(owner.UID) }

func (a *Applier) applyOne(ctx context.Context, owner object.Owner, desired Object) (State, error) {
	if desired.Policy.ReadOnly() {
		return a.observe(ctx, owner, desired)
	}
	if desired.Runs != nil {
		return a.applyJob(ctx, owner, desired)
	}
	last, known := a.memory.get(owner.UID, desired.Key)
	live, stale, err := a.lookup(ctx, desired, last, known)
	if err != nil {
		return State{}, err
	}
	return a.converge(ctx, owner, desired, live, stale)
}

// converge writes an object unless it is up to date. live and stale are the results of lookup.
func (a *Applier) converge(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured, stale bool) (State, error) {
	last, known := a.memory.get(owner.UID, desired.Key)
	known = known && !desired.Unwatched
	if desired.Policy.Once && (known || desired.Applied || isOwned(live, owner)) {
		if state, kept := keepOnce(owner, desired, live, stale); kept {
			return state, nil
		}
	}
	if state, kept := keepDrift(owner, desired, last, live, stale); kept {
		return state, nil
	}
	if cue.IsComponent(desired.Output.Object) && (live == nil || live.GetLabels()[corev1alpha1.ComponentUIDLabel] == "") {
		if err := a.checkComponent(ctx, owner, desired, last); err != nil {
			return State{}, err
		}
	}
	if live == nil && !stale && desired.Output.Object.GetKind() == "Service" && a.guard.Board.Leaves(ctx, owner) && !desired.Unwatched {
		return State{Output: desired.Output, Absent: true}, nil // a successor may have deleted it for its node port
	}
	err := a.checkFree(ctx, owner, desired, live)
	if owned := (*OwnedError)(nil); errors.As(err, &owned) {
		if live, err = a.adopt(ctx, owner, desired, owned); err == nil {
			return a.write(ctx, owner, desired, live)
		}
		if errors.As(err, &owned) && desired.Policy.Ownership == corev1alpha1.OwnershipShared {
			return a.share(ctx, owner, desired, owned)
		}
	}
	if err != nil {
		return State{}, err
	}
	expected := desired.preserving(live)
	if !known && isUpToDate(owner, expected, live) {
		a.memory.put(owner.UID, desired, live)
		return State{Output: desired.Output, Live: live, Settled: true}, nil
	}
	if !known {
		return a.write(ctx, owner, desired, live)
	}
	if state, held := last.hold(desired, live); held {
		return state, nil
	}
	switch decide(expected, last, live, stale) {
	case keep:
		return State{Output: desired.Output, Live: live, Settled: true}, nil
	case await:
		return State{Output: desired.Output, Live: live}, nil
	default:
		if desired.dependsOnLive() && !stale && isUpToDate(owner, expected, live) { // only fields of other writers have changed
			a.memory.put(owner.UID, desired, live)
			return State{Output: desired.Output, Live: live, Settled: true}, nil
		}
		return a.correct(ctx, owner, desired, live, last)
	}
}

// lookup returns the live object, or nil. stale is true if the watch has not caught up with the last apply yet.
func (a *Applier) lookup(ctx context.Context, desired Object, last applied, known bool) (live *unstructured.Unstructured, stale bool, err error) {
	kind := desired.Output.Object.GroupVersionKind()
	if !desired.Unwatched {
		live, err = a.live.Get(ctx, kind, desired.Key)
		if err != nil || !known || !isBefore(live, last) {
			return live, false, err
		}
		if a.live.Behind(kind, last.resourceVersion) {
			return live, true, nil
		}
		// A watch's resource version advances before its store does. After a restore from a backup, the store never
		// catches up.
	}
	live, err = a.readLive(ctx, desired)
	return live, false, err
}

// readLive reads the object from the API server. It returns nil if the object does not exist.
func (a *Applier) readLive(ctx context.Context, desired Object) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(desired.Output.Object.GroupVersionKind())
	err := a.spokeReader.Get(ctx, client.ObjectKey{Namespace: desired.Key.Namespace, Name: desired.Key.Name}, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading it: %w", err)
	}
	return live, nil
}

// observe returns the state of a read-only object.
func (a *Applier) observe(ctx context.Context, owner object.Owner, desired Object) (State, error) {
	component := types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
	live, err := a.live.Observe(ctx, component, desired.Output.Object.GroupVersionKind(), desired.Key)
	if err != nil {
		return State{}, err
	}
	if live == nil {
		return State{}, &MissingError{}
	}
	return State{Output: desired.Output, Live: live, Settled: true}, nil
}

// keepOnce returns the state of an apply-once object that was already applied. It returns false if the object has
// another owner.
func keepOnce(owner object.Owner, desired Object, live *unstructured.Unstructured, stale bool) (State, bool) {
	switch {
	case isOwned(live, owner):
		return State{Output: desired.Output, Live: live, Settled: true}, true
	case live == nil && stale:
		return State{Output: desired.Output}, true
	case live == nil:
		return State{Output: desired.Output, Absent: true}, true
	}
	return State{}, false
}

func isOwned(live *unstructured.Unstructured, owner object.Owner) bool {
	return live != nil && object.IsOwnedBy(live.GetLabels(), owner)
}
