package trust

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// accept rejects a statement older than the last one accepted for the object's name, and an object that no work
// delivered. Otherwise, it persists the sequence and UID before the caller acts. An unchanged statement needs no API
// call.
func (t *Trust) accept(ctx context.Context, claim Claim, sequence int64) error {
	key := claim.key()
	shard, err := t.lockShard(ctx, key)
	if err != nil {
		return err
	}
	defer shard.mutex.Unlock()
	last := parseEntry(shard.entries[key])
	current := entry{sequence: sequence, uid: claim.Object.GetUID(), digest: digestOf(claim.Signed)}
	if current == last {
		return nil
	}
	if current.sequence < last.sequence {
		return refuse(condition.ReasonReplayed, "the hub has signed something newer for it since: if the hub was restored from a backup, run "+
			"wheel hub re-sign")
	}
	if current.uid != last.uid {
		if err := t.checkWork(ctx, claim.Kind, claim.Object); err != nil {
			return err
		}
	}
	return t.persist(ctx, shard, key, current)
}

// HasAccepted reports whether this object was accepted before, regardless of its current spec.
func (t *Trust) HasAccepted(ctx context.Context, kind string, object metav1.Object) (bool, error) {
	last, err := t.last(ctx, Claim{Kind: kind, Object: object}.key())
	return err == nil && last.uid == object.GetUID(), err
}

func (t *Trust) last(ctx context.Context, key string) (entry, error) {
	shard, err := t.lockShard(ctx, key)
	if err != nil {
		return entry{}, err
	}
	defer shard.mutex.Unlock()
	return parseEntry(shard.entries[key]), nil
}

// key is unambiguous because kinds and namespaces contain no dots.
func (c Claim) key() string { return c.Kind + "." + c.Object.GetNamespace() + "." + c.Object.GetName() }
