package signing

import (
	"bytes"
	"context"

	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Rotate replaces the hub's signing key. It publishes a new key alongside the current one, and signs with it once all
// reachable clusters trust it. When their works are re-signed, it retires the old key and waits until they no longer
// trust it.
//
// Unreachable clusters catch up when they reconnect. Progress is stored in the key ring, so Rotate resumes an
// interrupted rotation.
func (h Hub) Rotate(ctx context.Context) error {
	clusters, err := newClusterSet(ctx, h.Client)
	if err != nil {
		return err
	}
	resumed := false
	ring, err := h.change(ctx, func(current *sign.Ring) *sign.Ring {
		if resumed = current.Next != nil || current.Former != nil; resumed {
			return nil // finish the earlier rotation first
		}
		return current.Prepare(sign.NewPrivateKey())
	})
	if err != nil {
		return err
	}
	if next := ring.Next; next != nil {
		if err := h.awaitTrust(ctx, "clusters trust key "+next.ID(), ring, clusters); err != nil {
			return err
		}
		ring, err = h.change(ctx, func(current *sign.Ring) *sign.Ring {
			if !bytes.Equal(current.Next, next) {
				return nil // a concurrent rotation has already promoted it
			}
			return current.Promote()
		})
		if err != nil {
			return err
		}
	}
	if err := h.awaitEpoch(ctx, "works are signed by key "+ring.Signing.ID(), ring, clusters); err != nil {
		return err
	}
	former := ring.Former
	ring, err = h.change(ctx, func(current *sign.Ring) *sign.Ring {
		if former == nil || !bytes.Equal(current.Former, former) {
			return nil
		}
		return current.Retire()
	})
	if err != nil {
		return err
	}
	if err := h.awaitTrust(ctx, "clusters trust no other key", ring, clusters); err != nil {
		return err
	}
	if resumed {
		h.Steps.Printf("This completed an earlier rotation. If the key may have leaked since, run the command again.\n")
	}
	return nil
}

// Resign makes the hub re-sign all works, and waits for that.
func (h Hub) Resign(ctx context.Context) error {
	clusters, err := newClusterSet(ctx, h.Client)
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
