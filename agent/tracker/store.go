package tracker

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Wanted is what a Component renders to now.
type Wanted struct {
	// Hash of the rendering, or empty when not all of it could be named.
	Hash      string
	Resources []corev1alpha1.TrackedResource
	// Applied are those of Resources that are on the cluster as they are here: nothing that they were before counts any more.
	Applied map[object.Key]bool
}

// Store reads and writes ledgers. It is the only writer but for people, and safe for concurrent use; two calls for one Component
// must not overlap.
type Store struct {
	spokeClient client.Client
	written     writes
}

// NewStore makes a Store over spokeClient.
func NewStore(spokeClient client.Client) *Store {
	return &Store{spokeClient: spokeClient, written: writes{last: map[string]write{}, underWay: map[string]string{}}}
}

// Load gives the ledger of owner, or nil when it has none.
func (s *Store) Load(ctx context.Context, owner object.Owner) (*Ledger, error) {
	stored, err := s.get(ctx, owner)
	if stored == nil {
		return nil, err
	}
	ledger := newLedger(owner, stored)
	return ledger, ledger.mergeParts(ctx, s.spokeClient)
}

// Version tells states of the ledger of owner apart, without decoding it. It is "" when there is none.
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

// Record makes sure that everything in wanted is on the ledger, beside what is there, and says that the ledger was written
// for this rendering. It writes only what is not so already. It must succeed before anything of wanted is applied.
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

// Delete removes the ledger. Nothing that it names may be left.
func (s *Store) Delete(ctx context.Context, ledger *Ledger) error {
	if err := s.deleteParts(ctx, ledger); err != nil {
		return err
	}
	gone := &corev1alpha1.ResourceTracker{}
	gone.Name, gone.UID = ledger.stored.Name, ledger.stored.UID
	s.written.noteDeletion(gone)
	err := s.spokeClient.Delete(ctx, gone, client.Preconditions{UID: &gone.UID})
	if err != nil {
		s.written.forget(gone.Name)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting ResourceTracker %s: %w", gone.Name, err)
	}
	return nil
}

// write creates or updates the object of next, under the resource version that was read, so that a stale read costs a retry and nothing
// else.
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
	if s.written.note(tracker) {
		return nil, fmt.Errorf("writing ResourceTracker %s: it was changed meanwhile", tracker.Name)
	}
	next.stored = tracker
	return next, nil
}
