package lifecycle

import (
	"testing"

	"wheelwright.dev/wheelwright/agent/keyedhash"
)

func TestClusterNameIsSetOnNextEdit(t *testing.T) {
	h := &history{t: t, hasher: keyedhash.New([]byte("key"))}
	if created := Next(nil, Wanted{Inputs: h.inputs("a@v1"), Cluster: "eu"}); created.Cluster != "eu" {
		t.Errorf("a new Component has cluster %q", created.Cluster)
	}
	last := Next(nil, Wanted{Generation: 1, Inputs: h.inputs("a@v1")}) // by an earlier agent
	last.Completed = true
	rotated := h.inputs("a@v1")
	rotated.PropertiesHash = h.inputs("other@v1").PropertiesHash
	for _, step := range []struct {
		name   string
		wanted Wanted
		want   string
	}{
		{"an upgrade and a new signature", Wanted{Generation: 2, Inputs: h.inputs("a@v1"), Cluster: "eu"}, ""},
		{"a rotated Secret", Wanted{Generation: 2, Inputs: rotated, Cluster: "eu"}, ""},
		{"an edit", Wanted{Generation: 3, Inputs: h.inputs("b@v1"), Cluster: "eu"}, "eu"},
	} {
		if last = Next(last, step.wanted); last.Cluster != step.want {
			t.Errorf("after %s, the cluster is %q, want %q", step.name, last.Cluster, step.want)
		}
	}
}
