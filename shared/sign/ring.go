package sign

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxRetired is how many keys that are trusted no more vouch for later ones.
const maxRetired = 8

// Ring holds the hub's own keys. It is kept as JSON in a Secret, and changed as a whole: each change makes another Ring. Keys are
// rotated in three steps, each of which may take as long as it likes: Prepare, Promote, Retire.
type Ring struct {
	// Version grows with each change, so that spokes do not go back to a set of keys that was replaced. It follows the clock, in
	// microseconds, so that it also grows where the hub was restored from a backup.
	Version int64 `json:"version"`
	// Epoch is the Version at which a person had everything signed anew.
	Epoch int64 `json:"epoch"`
	// Signing is the key that signs.
	Signing PrivateKey `json:"signing"`
	// Next, if any, is trusted already, and signs when spokes know it.
	Next PrivateKey `json:"next,omitempty"`
	// Former, if any, signed before, and is trusted until nothing is signed by it any more.
	Former PrivateKey `json:"former,omitempty"`
	// Retired keys are trusted no more. They only sign sets of keys, the newest first: a spoke that was away when its key was dropped
	// believes no other.
	Retired []PrivateKey `json:"retired,omitempty"`
}

// NewRing has one key.
func NewRing() *Ring {
	now := time.Now().UnixMicro()
	return &Ring{Version: now, Epoch: now, Signing: NewPrivateKey()}
}

// ParseRing reads what Encode wrote.
func ParseRing(encoded []byte) (*Ring, error) {
	ring := &Ring{}
	if err := json.Unmarshal(encoded, ring); err != nil {
		return nil, fmt.Errorf("reading the signing keys: %w", err)
	}
	if ring.Signing == nil {
		return nil, errors.New("there is no signing key")
	}
	for _, key := range ring.vouching() {
		if err := key.check(); err != nil {
			return nil, fmt.Errorf("reading the signing keys: %w", err)
		}
	}
	return ring, nil
}

// Encode is the Ring as JSON.
func (r *Ring) Encode() []byte {
	encoded, err := json.Marshal(r)
	if err != nil {
		panic(err) // never: numbers and bytes
	}
	return encoded
}

// changed is a copy with a later version.
func (r *Ring) changed() *Ring {
	next := *r
	next.Version = max(time.Now().UnixMicro(), r.Version+1)
	return &next
}

// Prepare makes spokes trust a key that signs nothing yet.
func (r *Ring) Prepare(key PrivateKey) *Ring {
	next := r.changed()
	next.Next = key
	return next
}

// Promote lets the key that was prepared sign. The one before stays trusted.
func (r *Ring) Promote() *Ring {
	next := r.changed()
	next.Signing, next.Next, next.Former = r.Next, nil, r.Signing
	return next
}

// Retire drops the key that signed before.
func (r *Ring) Retire() *Ring {
	next := r.changed()
	retired := append([]PrivateKey{r.Former}, r.Retired...)
	next.Former, next.Retired = nil, retired[:min(len(retired), maxRetired)]
	return next
}

// NextEpoch has everything signed anew.
func (r *Ring) NextEpoch() *Ring {
	next := r.changed()
	next.Epoch = next.Version
	return next
}

// SigningEpoch names what everything is signed with now. What was signed under another one is due to be signed anew.
func (r *Ring) SigningEpoch() string { return strconv.FormatInt(r.Epoch, 10) + "-" + r.Signing.ID() }

// Trusted are the keys that spokes are to trust, the one that signs first.
func (r *Ring) Trusted() []PrivateKey {
	return slices.DeleteFunc([]PrivateKey{r.Signing, r.Next, r.Former}, func(key PrivateKey) bool { return key == nil })
}

// vouching are the keys that sign sets of keys.
func (r *Ring) vouching() []PrivateKey { return append(r.Trusted(), r.Retired...) }

// Sign puts a statement into an envelope.
func (r *Ring) Sign(statement Statement) (*corev1alpha1.Envelope, error) {
	payload, err := json.Marshal(statement.payload())
	if err != nil {
		return nil, fmt.Errorf("encoding what is signed of %s: %w", statement.Subject, err)
	}
	return newEnvelope(statementType, payload, r.Signing), nil
}

// Publish is the set of keys for spokes. Whoever trusts one of them, or of those that were retired last, believes it.
func (r *Ring) Publish() (*corev1alpha1.Envelope, error) {
	set := KeySet{Version: r.Version}
	for _, key := range r.Trusted() {
		set.Keys = append(set.Keys, key.Public())
	}
	payload, err := json.Marshal(set)
	if err != nil {
		return nil, fmt.Errorf("encoding the set of keys: %w", err)
	}
	return newEnvelope(keySetType, payload, r.vouching()...), nil
}
