package tracker

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
)

// partName is the name of a further ResourceTracker of owner. The first release split long ledgers into such parts.
func partName(owner object.Owner, index int) string {
	sum := sha256.Sum256([]byte(owner.Namespace + "/" + owner.Name))
	return fmt.Sprintf("part-%d-%x", index, sum[:16])
}

// mergeParts adds the resources of further parts to the ledger. It looks beyond spec.parts, which the second release dropped.
func (l *Ledger) mergeParts(ctx context.Context, reader client.Reader) error {
	for index := 1; ; index++ {
		stored, err := get(ctx, reader, partName(l.Owner, index))
		if err != nil || stored == nil && index >= int(l.stored.Spec.Parts) {
			return err
		}
		if part := newLedger(l.Owner, stored); part != nil {
			l.Resources, l.decodeErr, l.parts = union(l.Resources, part.Resources), errors.Join(l.decodeErr, part.decodeErr), append(l.parts, part)
		}
	}
}

// deleteParts deletes the last part first, so that the others are still found after a crash.
func (s *Store) deleteParts(ctx context.Context, ledger *Ledger) error {
	for _, part := range slices.Backward(ledger.parts) {
		if err := s.Delete(ctx, part); err != nil {
			return err
		}
	}
	return nil
}
