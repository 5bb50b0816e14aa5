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

// maxRetired is the number of retired keys that still sign key sets.
const maxRetired = 8

// Ring holds the hub's private keys, and is stored as JSON in a Secret. It is immutable: each change returns a new
// Ring. Rotation has three steps, with any delay between them: Prepare, Promote, Retire.
type Ring struct {
	// Version increases with each change, so that spokes reject replaced key sets. It is based on the clock, in
	// microseconds, so that it also increases after the hub is restored from a backup.
	Version int64 `json:"version"`
	// Epoch is the Version at which a user last requested re-signing.
	Epoch int64 `json:"epoch"`
	// Signing is the active key.
	Signing PrivateKey `json:"signing"`
	// Next, if set, is already trusted, and becomes active once the spokes have it.
	Next PrivateKey `json:"next,omitempty"`
	// Former, if set, is the previous active key. It stays trusted until everything is re-signed.
	Former PrivateKey `json:"former,omitempty"`
	// Retired holds untrusted keys, newest first. They still sign key sets, because a spoke that was unreachable during
	// a rotation trusts no newer key.
	Retired []PrivateKey `json:"retired,omitempty"`
}

// NewRing returns a Ring with a new signing key.
func NewRing() *Ring {
	now := time.Now().UnixMicro()
	return &Ring{Version: now, Epoch: now, Signing: NewPrivateKey()}
}

// ParseRing parses the result of Encode.
func ParseRing(encoded []byte) (*Ring, error) {
	ring := &Ring{}
	if err := json.Unmarshal(encoded, ring); err != nil {
		return nil, fmt.Errorf("reading the signing keys: %w", err)
	}
	if ring.Signing == nil {
		return nil, errors.New("there is no signing key")
	}
	for _, key := range ring.keySetSigners() {
		if err := key.check(); err != nil {
			return nil, fmt.Errorf("reading the signing keys: %w", err)
		}
	}
	return ring, nil
}

// Encode returns the Ring as JSON.
func (r *Ring) Encode() []byte {
	encoded, err := json.Marshal(r)
	if err != nil {
		panic(err) // unreachable: a Ring has only numbers and bytes
	}
	return encoded
}

// nextVersion returns a copy of r with a higher version.
func (r *Ring) nextVersion() *Ring {
	next := *r
	next.Version = max(time.Now().UnixMicro(), r.Version+1)
	return &next
}

// Prepare adds key as trusted, but not yet active.
func (r *Ring) Prepare(key PrivateKey) *Ring {
	next := r.nextVersion()
	next.Next = key
	return next
}

// Promote activates the prepared key. The previous key stays trusted.
func (r *Ring) Promote() *Ring {
	next := r.nextVersion()
	next.Signing, next.Next, next.Former = r.Next, nil, r.Signing
	return next
}

// Retire stops trusting the previous key.
func (r *Ring) Retire() *Ring {
	next := r.nextVersion()
	retired := append([]PrivateKey{r.Former}, r.Retired...)
	next.Former, next.Retired = nil, retired[:min(len(retired), maxRetired)]
	return next
}

// NextEpoch starts a new epoch, which causes everything to be re-signed.
func (r *Ring) NextEpoch() *Ring {
	next := r.nextVersion()
	next.Epoch = next.Version
	return next
}

// SigningEpoch identifies the current epoch and signing key. Objects signed under a different value must be re-signed.
func (r *Ring) SigningEpoch() string { return strconv.FormatInt(r.Epoch, 10) + "-" + r.Signing.ID() }

// Trusted returns the keys that spokes should trust, starting with the active key.
func (r *Ring) Trusted() []PrivateKey {
	return slices.DeleteFunc([]PrivateKey{r.Signing, r.Next, r.Former}, func(key PrivateKey) bool { return key == nil })
}

// keySetSigners returns the keys that sign key sets.
func (r *Ring) keySetSigners() []PrivateKey { return append(r.Trusted(), r.Retired...) }

// Sign signs statement with the active key.
func (r *Ring) Sign(statement Statement) (*corev1alpha1.Envelope, error) {
	payload, err := json.Marshal(statement.payload())
	if err != nil {
		return nil, fmt.Errorf("encoding the statement for %s: %w", statement.Subject, err)
	}
	return newEnvelope(statementType, payload, r.Signing), nil
}

// Publish returns the key set for spokes, signed by all trusted and recently retired keys.
func (r *Ring) Publish() (*corev1alpha1.Envelope, error) {
	set := KeySet{Version: r.Version}
	for _, key := range r.Trusted() {
		set.Keys = append(set.Keys, key.Public())
	}
	payload, err := json.Marshal(set)
	if err != nil {
		return nil, fmt.Errorf("encoding the set of keys: %w", err)
	}
	return newEnvelope(keySetType, payload, r.keySetSigners()...), nil
}
