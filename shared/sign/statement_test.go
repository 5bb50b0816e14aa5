package sign

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

var web = Subject{Cluster: "dev-eu", Kind: "Component", Namespace: "shop", Name: "web"}

// published returns the signed key set of ring.
func published(t testing.TB, ring *Ring) *corev1alpha1.Envelope {
	t.Helper()
	envelope, err := ring.Publish()
	if err != nil {
		t.Fatal(err)
	}
	return envelope
}

func trusted(t testing.TB, ring *Ring) *KeySet {
	t.Helper()
	set, err := FirstKeySet(published(t, ring))
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func signed(t testing.TB, ring *Ring, spec string) *corev1alpha1.Envelope {
	t.Helper()
	envelope, err := ring.Sign(Statement{Subject: web, Revision: "r1", Sequence: 7, Spec: gzipped.Encode([]byte(spec))})
	if err != nil {
		t.Fatal(err)
	}
	return envelope
}

func TestSignAndVerify(t *testing.T) {
	ring := NewRing()
	statement, err := trusted(t, ring).Verify(signed(t, ring, `{"type":"webservice","properties":{"image":"web:1"}}`), web)
	if err != nil {
		t.Fatal(err)
	}
	spec := corev1alpha1.ComponentSpec{}
	if err := statement.DecodeSpec(&spec); err != nil {
		t.Fatal(err)
	}
	if statement.Revision != "r1" || statement.Sequence != 7 || spec.Type != "webservice" || string(spec.Properties.Raw) != `{"image":"web:1"}` {
		t.Errorf("got %+v with %+v", statement, spec)
	}
}

func TestInvalidEnvelopes(t *testing.T) {
	ring, other := NewRing(), NewRing()
	set := trusted(t, ring)
	good := signed(t, ring, `{}`)
	subjectWith := func(change func(*Subject)) Subject {
		changed := web
		change(&changed)
		return changed
	}
	for name, c := range map[string]struct {
		change   func(*corev1alpha1.Envelope)
		subject  Subject
		want     error
		wantText string
	}{
		"tampered payload": {change: func(e *corev1alpha1.Envelope) {
			e.Payload = bytes.Replace(e.Payload, []byte(`"r1"`), []byte(`"r2"`), 1)
		}, want: ErrTampered},
		"wrong payload type": {change: func(e *corev1alpha1.Envelope) { *e = *published(t, ring) }, wantText: "vnd.wheelwright.keys+json"},
		"tampered payload type": {change: func(e *corev1alpha1.Envelope) {
			*e = *published(t, ring)
			e.PayloadType = statementType
		}, want: ErrTampered},
		"by another key": {change: func(e *corev1alpha1.Envelope) { *e = *signed(t, other, `{}`) }, want: ErrUnknownKey},
		"forged key id": {change: func(e *corev1alpha1.Envelope) {
			*e = *signed(t, other, `{}`)
			e.Signatures[0].KeyID = ring.Signing.ID()
		}, want: ErrTampered},
		"a key id of another key": {change: func(e *corev1alpha1.Envelope) { e.Signatures[0].KeyID = other.Signing.ID() }, want: ErrUnknownKey},
		"empty key id":            {change: func(e *corev1alpha1.Envelope) { e.Signatures[0].KeyID = "" }, want: ErrUnknownKey},
		"no signatures":           {change: func(e *corev1alpha1.Envelope) { e.Signatures = nil }, want: ErrUnknownKey},
		"a signature cut short":   {change: func(e *corev1alpha1.Envelope) { e.Signatures[0].Sig = e.Signatures[0].Sig[:63] }, want: ErrTampered},
		"nothing at all":          {change: func(e *corev1alpha1.Envelope) { *e = corev1alpha1.Envelope{} }, wantText: `signed as ""`},
		"no statement":            {change: func(e *corev1alpha1.Envelope) { *e = *newEnvelope(statementType, []byte(`[]`), ring.Signing) }, wantText: "cannot be read"},
		"another cluster":         {subject: subjectWith(func(s *Subject) { s.Cluster = "prod-eu" }), wantText: "signed for Component shop/web on cluster dev-eu"},
		"another kind":            {subject: subjectWith(func(s *Subject) { s.Kind = "Observation" }), wantText: "signed for"},
		"another namespace":       {subject: subjectWith(func(s *Subject) { s.Namespace = "bank" }), wantText: "signed for"},
		"another name":            {subject: subjectWith(func(s *Subject) { s.Name = "api" }), wantText: "signed for"},
	} {
		t.Run(name, func(t *testing.T) {
			envelope, subject := good.DeepCopy(), web
			if c.change != nil {
				c.change(envelope)
			} else {
				subject = c.subject
			}
			statement, err := set.Verify(envelope, subject)
			if err == nil || statement != nil {
				t.Fatalf("accepted: %+v", statement)
			}
			if c.want != nil && !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.wantText) {
				t.Errorf("got %v, want %v %s", err, c.want, c.wantText)
			}
		})
	}
}

// One valid signature in any position suffices, because keys rotate.
func TestAnyValidSignatureSuffices(t *testing.T) {
	ring, other := NewRing(), NewRing()
	envelope := signed(t, ring, `{}`)
	forged := signed(t, other, `{}`).Signatures[0]
	forged.KeyID = ring.Signing.ID()
	envelope.Signatures = append([]corev1alpha1.EnvelopeSignature{signed(t, other, `{}`).Signatures[0], forged}, envelope.Signatures...)
	if _, err := trusted(t, ring).Verify(envelope, web); err != nil {
		t.Error(err)
	}
}

func TestDecodeSpecErrors(t *testing.T) {
	bomb := gzipped.Encode(append(append([]byte(`{"type":"`), bytes.Repeat([]byte("a"), 2*maxSpec)...), `"}`...))
	cut := gzipped.Encode([]byte(`{"type":"webservice"}`))
	for name, c := range map[string]struct {
		spec     []byte
		wantText string
	}{
		"nothing":        {nil, "not gzip"},
		"not compressed": {[]byte(`{"type":"webservice"}`), "not gzip"},
		"cut short":      {cut[:len(cut)/2], "cannot be decompressed"},
		"too large":      {bomb, "more than"},
		"no spec":        {gzipped.Encode([]byte(`[]`)), "cannot be read"},
	} {
		spec := corev1alpha1.ComponentSpec{}
		err := (&Statement{Spec: c.spec}).DecodeSpec(&spec)
		if err == nil || !strings.Contains(err.Error(), c.wantText) {
			t.Errorf("%s: got %v, want an error containing %q", name, err, c.wantText)
		}
		if diff := cmp.Diff(corev1alpha1.ComponentSpec{}, spec); diff != "" {
			t.Errorf("%s: the spec was modified:\n%s", name, diff)
		}
	}
}
