package chunk

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestMissing(t *testing.T) {
	hub := fake.NewClientBuilder().Build()
	store, present, absent := Store{HubClient: hub, HubReader: hub}, strings.Repeat("a", 64), strings.Repeat("b", 64)
	if err := store.Put(t.Context(), types.NamespacedName{Namespace: "team", Name: "shop"}, []Chunk{{Digest: present}}, nil); err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		app           string
		digests, want []string
	}{
		"one stored chunk":    {"shop", []string{present}, nil},
		"one missing chunk":   {"shop", []string{absent}, []string{absent}},
		"several chunks":      {"shop", []string{present, absent}, []string{absent}},
		"another Application": {"blog", []string{present}, []string{present}},
	} {
		got, err := store.Missing(t.Context(), types.NamespacedName{Namespace: "team", Name: tc.app}, tc.digests)
		if err != nil || !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q (%v), want %q", name, got, err, tc.want)
		}
	}
}
