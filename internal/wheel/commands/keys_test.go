package commands

import (
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/keys"
)

// A hub without clusters has its keys changed at once. How clusters are waited for is tested in cli/signing.
func TestKeysOfAHub(t *testing.T) {
	w := newWorld(t)
	if out, code := w.wheel(keysCommand()); code != 1 || !strings.Contains(out, "Secret "+w.namespace+"/wheelwright-signing-keys") {
		t.Errorf("without keys it says %d: %s", code, out)
	}
	hubClient, err := clusterClient("")
	if err != nil {
		t.Fatal(err)
	}
	keeper, err := keys.Load(t.Context(), hubClient, w.namespace)
	if err != nil {
		t.Fatal(err)
	}
	first := keeper.Ring().Signing.ID()
	shows := func(want ...string) {
		t.Helper()
		out, code := w.wheel(keysCommand())
		if fields := strings.Fields(out); code != 0 || !slices.Equal(fields[min(3, len(fields)):], want) {
			t.Errorf("got %d %s, want %q", code, out, want)
		}
	}
	shows(first, "signs", "0")
	if out, code := w.wheel(hubCommand(), "re-sign"); code != 0 || !strings.Contains(out, "✓ works are re-signed") {
		t.Errorf("got %d %s", code, out)
	}
	shows(first, "signs", "0")
	if out, code := w.wheel(keysCommand(), "rotate"); code != 0 || !strings.Contains(out, "✓ clusters trust no other key") {
		t.Errorf("got %d %s", code, out)
	}
	ring, err := keys.Read(t.Context(), hubClient, w.namespace)
	if err != nil {
		t.Fatal(err)
	}
	shows(ring.Signing.ID(), "signs", "0")
	if ring.Signing.ID() == first {
		t.Error("the key is the same")
	}
}
