package sign

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestRingRoundTrip(t *testing.T) {
	ring := NewRing().Prepare(NewPrivateKey()).Promote().Retire().Prepare(NewPrivateKey())
	again, err := ParseRing(ring.Encode())
	if diff := cmp.Diff(ring, again); err != nil || diff != "" {
		t.Errorf("%v, %s", err, diff)
	}
	short, broken := NewRing(), NewRing()
	short.Retired = []PrivateKey{short.Signing[:31]}
	broken.Signing = nil
	for name, encoded := range map[string]string{
		"nothing": "", "invalid JSON": "{", "no key": "{}", "a key of another length": string(short.Encode()), "no signing key": string(broken.Encode()),
	} {
		if ring, err := ParseRing([]byte(encoded)); err == nil {
			t.Errorf("%s: read as %+v", name, ring)
		}
	}
}

// A spoke that follows each rotation step always accepts the current signatures.
func TestRotation(t *testing.T) {
	ring := NewRing()
	set, first := trusted(t, ring), signed(t, ring, `{}`)
	for _, step := range []struct {
		name string
		next func(*Ring) *Ring
		// resigns is set if the signing epoch changes, keys counts the trusted keys, and old is set if the first
		// signature is still valid.
		resigns bool
		keys    int
		old     bool
	}{
		{"prepare", func(r *Ring) *Ring { return r.Prepare(NewPrivateKey()) }, false, 2, true},
		{"promote", (*Ring).Promote, true, 2, true},
		{"retire", (*Ring).Retire, false, 1, false},
	} {
		next := step.next(ring)
		if next.Version <= ring.Version || (next.SigningEpoch() != ring.SigningEpoch()) != step.resigns {
			t.Errorf("%s: version %d after %d, epoch %s after %s", step.name, next.Version, ring.Version, next.SigningEpoch(), ring.SigningEpoch())
		}
		if _, err := set.Verify(signed(t, next, `{}`), web); err != nil {
			t.Errorf("%s: the previous key set rejects a new signature: %v", step.name, err)
		}
		known, err := set.Next(published(t, next))
		if err != nil || len(known.Keys) != step.keys {
			t.Fatalf("%s: got %+v, %v", step.name, known, err)
		}
		if _, err := known.Verify(signed(t, next, `{}`), web); err != nil {
			t.Errorf("%s: the new key set rejects a new signature: %v", step.name, err)
		}
		if _, err := known.Verify(first, web); (err == nil) != step.old {
			t.Errorf("%s: verifying the first signature: got %v", step.name, err)
		}
		ring, set = next, known
	}
}

// A spoke that missed several rotations accepts the current key set, and then rejects older ones.
func TestCatchUpAfterMissedRotations(t *testing.T) {
	ring := NewRing()
	outdated, stale := trusted(t, ring), published(t, ring)
	for range maxRetired {
		ring = ring.Prepare(NewPrivateKey()).Promote().Retire()
	}
	if len(ring.Retired) != maxRetired {
		t.Errorf("%d keys are kept", len(ring.Retired))
	}
	current, err := outdated.Next(published(t, ring))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := current.Verify(signed(t, ring, `{}`), web); err != nil {
		t.Error(err)
	}
	if _, err := current.Next(stale); !errors.Is(err, ErrUnknownKey) {
		t.Errorf("first key set: got %v", err)
	}
	if _, err := outdated.Next(published(t, ring.Prepare(NewPrivateKey()).Promote().Retire())); !errors.Is(err, ErrUnknownKey) {
		t.Errorf("a key beyond maxRetired still signs key sets: %v", err)
	}
}

func TestInvalidKeySets(t *testing.T) {
	ring := NewRing()
	set := trusted(t, ring.NextEpoch())
	if _, err := set.Next(published(t, ring)); !errors.Is(err, errOldKeySet) {
		t.Errorf("older key set: got %v", err)
	}
	if again, err := set.Next(published(t, ring.NextEpoch())); err != nil || again == set {
		t.Errorf("a newer set of the same keys is not accepted: %v", err)
	}
	if _, err := set.Next(published(t, NewRing())); !errors.Is(err, ErrUnknownKey) {
		t.Errorf("untrusted key set: got %v", err)
	}
	mixed := published(t, NewRing())
	mixed.Signatures = append(mixed.Signatures, published(t, ring).Signatures...)
	if _, err := set.Next(mixed); !errors.Is(err, ErrTampered) {
		t.Errorf("key set with a copied signature: got %v", err)
	}
	for payload, wantErr := range map[string]string{
		`{"version":9}`: "empty set of keys", `{"version":9,"keys":["AAAA"]}`: "not an ed25519 key", `[]`: "not a set of keys", `null`: "empty set of keys",
	} {
		envelope := newEnvelope(keySetType, []byte(payload), ring.Signing)
		for name, read := range map[string]func() (*KeySet, error){
			"first": func() (*KeySet, error) { return FirstKeySet(envelope) },
			"next":  func() (*KeySet, error) { return set.Next(envelope) },
		} {
			if got, err := read(); err == nil || got != nil || !strings.Contains(err.Error(), wantErr) {
				t.Errorf("%s as the %s set: got %v, %v, want an error containing %q", payload, name, got, err, wantErr)
			}
		}
	}
}

func TestFirstKeySetMustBeSelfSigned(t *testing.T) {
	ring := NewRing()
	envelope := published(t, ring)
	envelope.Signatures = published(t, NewRing()).Signatures
	if set, err := FirstKeySet(envelope); !errors.Is(err, ErrUnknownKey) || set != nil {
		t.Errorf("got %v, %v", set, err)
	}
}

// After a restore from backup, the new epoch must supersede every version that spokes have seen.
func TestNextEpochAfterRestore(t *testing.T) {
	backup := NewRing()
	latest := backup.NextEpoch().Prepare(NewPrivateKey())
	for time.Now().UnixMicro() <= latest.Version { // the version can be ahead of the clock
	}
	restored := backup.NextEpoch()
	if restored.Version <= latest.Version || restored.SigningEpoch() == backup.SigningEpoch() {
		t.Errorf("version %d after %d, epoch %s after %s", restored.Version, latest.Version, restored.SigningEpoch(), backup.SigningEpoch())
	}
}
