package tracker

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Read returns the ledger of owner, or nil if there is none. Only the owner's namespace and name are needed. It returns
// API errors only; see Damage for decoding errors.
func Read(ctx context.Context, reader client.Reader, owner object.Owner) (*Ledger, error) {
	stored, err := get(ctx, reader, Name(owner))
	ledger := newLedger(owner, stored)
	if ledger != nil && stored.Spec.Parts > 1 {
		err = ledger.mergeParts(ctx, reader)
	}
	return ledger, err
}

// get returns the ResourceTracker of that name, or nil.
func get(ctx context.Context, reader client.Reader, name string) (*corev1alpha1.ResourceTracker, error) {
	found := &corev1alpha1.ResourceTracker{}
	err := reader.Get(ctx, client.ObjectKey{Name: name}, found)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ResourceTracker %s: %w", name, err)
	}
	return found, nil
}

func newLedger(owner object.Owner, stored *corev1alpha1.ResourceTracker) *Ledger {
	if stored == nil {
		return nil
	}
	ledger := &Ledger{Owner: owner, RenderHash: stored.Spec.RenderHash, stored: stored}
	resources, err := decode(&stored.Spec)
	if err != nil {
		ledger.decodeErr = fmt.Errorf("ResourceTracker %s: %w", stored.Name, err)
		return ledger
	}
	ledger.Resources = union(resources, nil) // the stored order may have been edited
	return ledger
}
