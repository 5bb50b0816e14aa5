package commands

import (
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/keys"
)

// Without clusters, rotation completes immediately. cli/signing tests the wait for clusters.
func TestKeysCommands(t *testing.T) {
	f := newFixture(t)
	if out, code := f.wheel(keysCommand()); code != 1 || !strings.Contains(out, "Secret "+f.namespace+"/wheelwright-signing-keys") {
		t.Errorf("without keys, got %d: %s", code, out)
	}
	hubClient, err := clusterClient("")
	if err != nil {
		t.Fatal(err)
	}
	keeper, err := keys.Load(t.Context(), hubClient, f.namespace)
	if err != nil {
		t.Fatal(err)
	}
	first := keeper.Ring().Signing.ID()
	wantKeys := func(want ...string) {
		t.Helper()
		out, code := f.wheel(keysCommand())
		if fields := strings.Fields(out); code != 0 || !slices.Equal(fields[min(3, len(fields)):], want) {
			t.Errorf("got %d %s, want %q", code, out, want)
		}
	}
	wantKeys(first, "signs", "0")
	if out, code := f.wheel(hubCommand(), "re-sign"); code != 0 || !strings.Contains(out, "✓ works are re-signed") {
		t.Errorf("got %d %s", code, out)
	}
	wantKeys(first, "signs", "0")
	if out, code := f.wheel(keysCommand(), "rotate"); code != 0 || !strings.Contains(out, "✓ clusters trust no other key") {
		t.Errorf("got %d %s", code, out)
	}
	ring, err := keys.Read(t.Context(), hubClient, f.namespace)
	if err != nil {
		t.Fatal(err)
	}
	wantKeys(ring.Signing.ID(), "signs", "0")
	if ring.Signing.ID() == first {
		t.Error("the key was not rotated")
	}
}
