package tracker

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/api/equality"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Checkpoint returns the stored checkpoint, or nil. The ledger may be nil. The result must not be changed.
func (l *Ledger) Checkpoint() *corev1alpha1.Checkpoint {
	if l == nil || l.stored == nil {
		return nil
	}
	return l.stored.Spec.Checkpoint
}

// Checkpoint returns the checkpoint of owner's ledger, or nil, without decoding the list.
func (s *Store) Checkpoint(ctx context.Context, owner corev1alpha1.TrackedOwner) (*corev1alpha1.Checkpoint, error) {
	stored, err := s.get(ctx, owner)
	if stored == nil {
		return nil, err
	}
	return stored.Spec.Checkpoint, nil
}

// SaveCheckpoint stores checkpoint if it differs from the stored one. It leaves the list as it is, so a damaged one is still noticed.
func (s *Store) SaveCheckpoint(ctx context.Context, ledger *Ledger, checkpoint *corev1alpha1.Checkpoint) (*Ledger, error) {
	spec := ledger.stored.Spec
	spec.Checkpoint = ifFits(checkpoint, spec)
	if equality.Semantic.DeepEqual(decoded(spec.Checkpoint), decoded(ledger.Checkpoint())) {
		return ledger, nil
	}
	next := *ledger
	return s.put(ctx, &next, &corev1alpha1.ResourceTracker{Spec: *spec.DeepCopy()})
}

// ifFits returns a copy of checkpoint, or nil if it would exceed the size limit. Without a checkpoint, a Component that
// loses its status waits for a user.
func ifFits(checkpoint *corev1alpha1.Checkpoint, spec corev1alpha1.ResourceTrackerSpec) *corev1alpha1.Checkpoint {
	if encoded, err := json.Marshal(checkpoint); err != nil || len(encoded)+usedBytes(spec) > maxCompressed {
		return nil
	}
	return checkpoint.DeepCopy()
}

// decoded makes checkpoints comparable: the API server reorders the keys of embedded JSON.
func decoded(checkpoint *corev1alpha1.Checkpoint) (value any) {
	encoded, _ := json.Marshal(checkpoint) // it came from the API server, or passed ifFits
	_ = json.Unmarshal(encoded, &value)
	return value
}
