package versions

import (
	"strings"
	"testing"
)

func TestSkewWarnings(t *testing.T) {
	for _, tc := range []struct {
		client, hub, agent string
		want               []string
	}{
		{"v1.2.0", "v1.3.1", "v1.2.7", nil},
		{"dev", "v1.3.1", "unknown", nil},
		{"v1.2.0", "v1.4.0", "v1.3.0", []string{"this client is v1.2.0 and the hub v1.4.0"}},
		{"v1.4.0", "v1.4.0", "v1.1.0", []string{"the agent is v1.1.0 on east, west and the hub v1.4.0"}},
		{"v1.0.0", "v2.0.0", "v3.0.0", []string{"the agent is v3.0.0", "this client is v1.0.0"}},
	} {
		found := Versions{Client: tc.client, Hub: tc.hub, Agents: map[string]string{"west": tc.agent, "east": tc.agent}}
		warnings := found.Warnings()
		if len(warnings) != len(tc.want) {
			t.Errorf("%+v: got %q", tc, warnings)
			continue
		}
		for i, want := range tc.want {
			if !strings.HasPrefix(warnings[i], want) {
				t.Errorf("got %q, want %q", warnings[i], want)
			}
		}
	}
}
