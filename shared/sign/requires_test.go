package sign

import (
	"encoding/json"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

func TestRequiredCapabilities(t *testing.T) {
	ring := NewRing()
	for _, tc := range []struct {
		requires     []string
		old, current bool
	}{{nil, true, true}, {[]string{capability.Chunks}, false, true}, {[]string{capability.Chunks, "future"}, false, false}} {
		envelope, err := ring.Sign(Statement{Subject: web, Spec: gzipped.Encode([]byte(`{"type":"web"}`)), Requires: tc.requires})
		if err != nil {
			t.Fatal(err)
		}
		statement, err := trusted(t, ring).Verify(envelope, web)
		if err != nil {
			t.Fatal(err)
		}
		spec := &corev1alpha1.ComponentSpec{}
		if err := statement.DecodeSpec(spec); (err == nil && spec.Type == "web") != tc.current {
			t.Errorf("requiring %v, this agent gets %+v, %v", tc.requires, spec, err)
		}
		var old struct{ Spec []byte } // the only spec field that older agents read
		if err := json.Unmarshal(envelope.Payload, &old); err != nil {
			t.Fatal(err)
		}
		if err := (&Statement{Spec: old.Spec}).DecodeSpec(spec); (err == nil) != tc.old {
			t.Errorf("requiring %v, an old agent gets %v", tc.requires, err)
		}
	}
}
