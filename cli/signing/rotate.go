package signing

import (
	"bytes"
	"context"

	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Rotate gives the hub another key, and drops the one before:
//
//	a. a key is drawn, which clusters are to trust beside the one that signs
//	b. when all clusters that are reached do, it signs
//	c. when no work of theirs carries what the one before signed, that one is dropped
//	d. and they trust it no more
//
// Clusters that are away follow when they are back. How far it has come stands in the keys, so it goes on where an earlier one was
// interrupted.
func (h Hub) Rotate(ctx context.Context) error {
	clusters, err := newReach(ctx, h.Client)
	if err != nil {
		return err
	}
	goesOn := false
	ring, err := h.change(ctx, func(now *sign.Ring) *sign.Ring {
		if goesOn = now.Next != nil || now.Former != nil; goesOn {
			return nil // an earlier rotation is to be ended first
		}
		return now.Prepare(sign.NewPrivateKey())
	})
	if err != nil {
		return err
	}
	if next := ring.Next; next != nil {
		if err := h.awaitTrust(ctx, "clusters trust key "+next.ID(), ring, clusters); err != nil {
			return err
		}
		ring, err = h.change(ctx, func(now *sign.Ring) *sign.Ring {
			if !bytes.Equal(now.Next, next) {
				return nil // somebody else was faster
			}
			return now.Promote()
		})
		if err != nil {
			return err
		}
	}
	if err := h.awaitEpoch(ctx, "works are signed by key "+ring.Signing.ID(), ring, clusters); err != nil {
		return err
	}
	former := ring.Former
	ring, err = h.change(ctx, func(now *sign.Ring) *sign.Ring {
		if former == nil || !bytes.Equal(now.Former, former) {
			return nil
		}
		return now.Retire()
	})
	if err != nil {
		return err
	}
	if err := h.awaitTrust(ctx, "clusters trust no other key", ring, clusters); err != nil {
		return err
	}
	if goesOn {
		h.Steps.Printf("This completed an earlier rotation. If the key may have leaked since, run the command again.\n")
	}
	return nil
}

// Resign has the hub sign everything anew, and waits for it.
func (h Hub) Resign(ctx context.Context) error {
	clusters, err := newReach(ctx, h.Client)
	if err != nil {
		return err
	}
	ring, err := h.change(ctx, (*sign.Ring).NextEpoch)
	if err != nil {
		return err
	}
	if err := h.awaitTrust(ctx, "clusters have the keys of the hub", ring, clusters); err != nil {
		return err
	}
	return h.awaitEpoch(ctx, "works are re-signed", ring, clusters)
}

func (h Hub) change(ctx context.Context, change func(*sign.Ring) *sign.Ring) (*sign.Ring, error) {
	return keys.Change(ctx, h.Client, h.Namespace, change)
}
