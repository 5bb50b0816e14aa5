package sign

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/secure-systems-lab/go-securesystemslib/dsse"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Verification errors.
var (
	// ErrUnknownKey means that no signature is from a trusted key.
	ErrUnknownKey = errors.New("it is not signed by a trusted key")
	// ErrTampered means that a signature names a trusted key but is invalid.
	ErrTampered = errors.New("its signature does not match its content")
)

// newEnvelope signs payload with each key.
func newEnvelope(payloadType string, payload []byte, keys ...PrivateKey) *corev1alpha1.Envelope {
	envelope := &corev1alpha1.Envelope{PayloadType: payloadType, Payload: payload}
	encoded := dsse.PAE(payloadType, payload)
	for _, key := range keys {
		envelope.Signatures = append(envelope.Signatures, corev1alpha1.EnvelopeSignature{
			KeyID: key.ID(), Sig: ed25519.Sign(key.private(), encoded),
		})
	}
	return envelope
}

// verify checks that envelope has the given payload type and a valid signature from at least one of keys.
func verify(envelope *corev1alpha1.Envelope, payloadType string, keys []PublicKey) error {
	if envelope.PayloadType != payloadType {
		return fmt.Errorf("it is signed as %q, not as %q", envelope.PayloadType, payloadType)
	}
	encoded := dsse.PAE(payloadType, envelope.Payload)
	failure := ErrUnknownKey
	for _, signature := range envelope.Signatures {
		for _, key := range keys {
			if key.ID() != signature.KeyID {
				continue
			}
			if ed25519.Verify(ed25519.PublicKey(key), encoded, signature.Sig) {
				return nil
			}
			failure = ErrTampered
		}
	}
	return failure
}

// Encode returns the JSON of envelope, as stored in a ConfigMap.
func Encode(envelope *corev1alpha1.Envelope) (string, error) {
	encoded, err := json.Marshal(envelope)
	if err != nil {
		return "", fmt.Errorf("encoding an envelope: %w", err)
	}
	return string(encoded), nil
}
