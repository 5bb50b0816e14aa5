package tracker

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Wanted lists the objects that a Component currently renders.
type Wanted struct {
	// Hash is the hash of the rendering, or empty if Resources is incomplete.
	Hash      string
	Resources []corev1alpha1.TrackedResource
	// Applied marks the Resources whose current spec is on the cluster. Their former spec hashes are dropped.
	Applied map[object.Key]bool
}

// Store reads and writes ledgers. Apart from manual edits, it is their only writer. It is safe for concurrent use, but
// calls for the same Component must not overlap.
type Store struct {
	spokeClient client.Client
	written     writes
}

// NewStore returns a Store that uses spokeClient.
func NewStore(spokeClient client.Client) *Store {
	return &Store{spokeClient: spokeClient, written: writes{last: map[string]write{}, inFlight: map[string]string{}}}
}

// Load returns the ledger of owner, or nil when it has none.
func (s *Store) Load(ctx context.Context, owner object.Owner) (*Ledger, error) {
	stored, err := s.get(ctx, owner)
	if stored == nil {
		return nil, err
	}
	ledger := newLedger(owner, stored)
	return ledger, ledger.mergeParts(ctx, s.spokeClient)
}

// Version returns the resource version of owner's ledger without decoding it, or "" if there is none.
func (s *Store) Version(ctx context.Context, owner object.Owner) (string, error) {
	stored, err := s.get(ctx, owner)
	if stored == nil {
		return "", err
	}
	return stored.ResourceVersion, nil
}

func (s *Store) get(ctx context.Context, owner object.Owner) (*corev1alpha1.ResourceTracker, error) {
	cached, err := get(ctx, s.spokeClient, Name(owner))
	if err != nil {
		return nil, err
	}
	return s.written.newest(Name(owner), cached), nil
}

// Record adds wanted to the ledger and stores its render hash. It writes only if something changed. It must succeed
// before any wanted object is applied.
func (s *Store) Record(ctx context.Context, owner object.Owner, ledger *Ledger, wanted Wanted) (*Ledger, error) {
	next := &Ledger{Owner: owner, RenderHash: wanted.Hash, Resources: recorded(ledger, wanted)}
	if ledger != nil {
		if ledger.RenderHash == wanted.Hash && !ledger.IsEdited() && ledger.stored.Spec.Component == owner &&
			slices.Equal(ledger.Resources, next.Resources) {
			return ledger, nil
		}
		next.stored = ledger.stored
	}
	next, err := s.write(ctx, next)
	if err != nil || ledger == nil {
		return next, err
	}
	return next, s.deleteParts(ctx, ledger)
}

// Drop takes resources off the ledger. They must be gone from the cluster, or no longer the owner's.
func (s *Store) Drop(ctx context.Context, ledger *Ledger, resources []corev1alpha1.TrackedResource) (*Ledger, error) {
	kept := without(ledger.Resources, resources)
	if len(kept) == len(ledger.Resources) {
		return ledger, nil
	}
	return s.write(ctx, &Ledger{Owner: ledger.Owner, RenderHash: ledger.RenderHash, Resources: kept, stored: ledger.stored})
}

// Delete removes the ledger. None of its resources may remain.
func (s *Store) Delete(ctx context.Context, ledger *Ledger) error {
	if err := s.deleteParts(ctx, ledger); err != nil {
		return err
	}
	gone := &corev1alpha1.ResourceTracker{}
	gone.Name, gone.UID = ledger.stored.Name, ledger.stored.UID
	s.written.beginDeletion(gone)
	err := s.spokeClient.Delete(ctx, gone, client.Preconditions{UID: &gone.UID})
	if err != nil {
		s.written.forget(gone.Name)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting ResourceTracker %s: %w", gone.Name, err)
	}
	return nil
}

// write creates or updates the tracker of next. It uses optimistic locking, so a stale read only costs a retry.
func (s *Store) write(ctx context.Context, next *Ledger) (*Ledger, error) {
	tracker := &corev1alpha1.ResourceTracker{Spec: corev1alpha1.ResourceTrackerSpec{Component: next.Owner, RenderHash: next.RenderHash}}
	if err := encode(&tracker.Spec, next.Resources); err != nil {
		return nil, err
	}
	tracker.Spec.Jobs = next.Jobs()
	tracker.Spec.Checkpoint = ifFits(next.Checkpoint(), tracker.Spec)
	return s.put(ctx, next, tracker.DeepCopy())
}

func (s *Store) put(ctx context.Context, next *Ledger, tracker *corev1alpha1.ResourceTracker) (*Ledger, error) {
	tracker.Name = Name(next.Owner)
	s.written.begin(tracker.Name)
	var err error
	if next.stored == nil {
		err = s.spokeClient.Create(ctx, tracker)
	} else {
		next.stored.ObjectMeta.DeepCopyInto(&tracker.ObjectMeta)
		err = s.spokeClient.Update(ctx, tracker)
	}
	if err != nil {
		s.written.forget(tracker.Name)
		return nil, fmt.Errorf("writing ResourceTracker %s: %w", tracker.Name, err)
	}
	if s.written.finish(tracker) {
		return nil, fmt.Errorf("writing ResourceTracker %s: it was changed meanwhile", tracker.Name)
	}
	next.stored = tracker
	return next, nil
}
