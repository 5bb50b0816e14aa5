package sign

import (
	"encoding/json"
	"errors"
	"fmt"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const keySetType = "application/vnd.wheelwright.keys+json"

// errOldKeySet rejects a rollback to an older key set.
var errOldKeySet = errors.New("it is older than the set of keys that is trusted")

// KeySet holds the public keys that a spoke trusts.
type KeySet struct {
	// Version of the Ring that it was published from.
	Version int64       `json:"version"`
	Keys    []PublicKey `json:"keys"`
}

// FirstKeySet returns the initial key set of a spoke (trust on first use). The envelope must be signed by one of the
// keys in it.
func FirstKeySet(envelope *corev1alpha1.Envelope) (*KeySet, error) {
	set, err := decodeKeySet(envelope.Payload)
	if err == nil {
		err = verify(envelope, keySetType, set.Keys)
	}
	if err != nil {
		return nil, err
	}
	return set, nil
}

// Next returns the key set in envelope, which a key of s must have signed. It returns s if the version is unchanged.
func (s *KeySet) Next(envelope *corev1alpha1.Envelope) (*KeySet, error) {
	if err := verify(envelope, keySetType, s.Keys); err != nil {
		return nil, err
	}
	next, err := decodeKeySet(envelope.Payload)
	switch {
	case err != nil:
		return nil, err
	case next.Version < s.Version:
		return nil, errOldKeySet
	case next.Version == s.Version:
		return s, nil
	}
	return next, nil
}

func decodeKeySet(payload []byte) (*KeySet, error) {
	set := &KeySet{}
	if err := json.Unmarshal(payload, set); err != nil {
		return nil, fmt.Errorf("it is not a set of keys: %w", err)
	}
	if len(set.Keys) == 0 {
		return nil, errors.New("it is an empty set of keys")
	}
	for _, key := range set.Keys {
		if err := key.check(); err != nil {
			return nil, err
		}
	}
	return set, nil
}
