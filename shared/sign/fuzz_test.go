package sign

import (
	"bytes"
	"encoding/json"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// FuzzEnvelope checks that no envelope causes a panic, even if a trusted key signed it, and that only signed content is
// accepted.
func FuzzEnvelope(f *testing.F) {
	ring, untrusted := &Ring{Version: 5, Signing: make(PrivateKey, 32)}, &Ring{Version: 6, Signing: bytes.Repeat([]byte{1}, 32)}
	set := trusted(f, ring)
	for _, seed := range []*corev1alpha1.Envelope{signed(f, ring, `{"type":"webservice"}`), published(f, ring), published(f, untrusted), {}} {
		encoded, err := Encode(seed)
		if err != nil {
			f.Fatal(err)
		}
		f.Add([]byte(encoded), seed.Payload)
	}
	f.Fuzz(func(t *testing.T, encoded, payload []byte) {
		fuzzing.Within(t, func() {
			envelope := &corev1alpha1.Envelope{}
			if json.Unmarshal(encoded, envelope) == nil {
				checkHostile(t, ring, set, envelope)
			}
			for _, payloadType := range []string{statementType, keySetType} {
				readAll(set, newEnvelope(payloadType, payload, ring.Signing))
			}
		})
	})
}

// checkHostile checks that an accepted envelope contains the ring's signature of its payload.
func checkHostile(t *testing.T, ring *Ring, set *KeySet, envelope *corev1alpha1.Envelope) {
	t.Helper()
	if accepted := readAll(set, envelope); !accepted {
		return
	}
	for _, signature := range envelope.Signatures {
		if string(signature.Sig) == string(newEnvelope(envelope.PayloadType, envelope.Payload, ring.Signing).Signatures[0].Sig) {
			return
		}
	}
	t.Errorf("accepted an unsigned envelope: %+v", envelope)
}

// readAll decodes envelope as each payload type, and reports whether set accepts it.
func readAll(set *KeySet, envelope *corev1alpha1.Envelope) (accepted bool) {
	if statement, err := Unverified(envelope); err == nil {
		_ = statement.DecodeSpec(&corev1alpha1.ComponentSpec{})
		if _, err := set.Verify(envelope, statement.Subject); err == nil {
			accepted = true
		}
	}
	if first, err := FirstKeySet(envelope); err == nil {
		_, _ = first.Next(envelope)
	}
	_, err := set.Next(envelope)
	return accepted || err == nil
}
