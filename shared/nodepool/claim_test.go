package nodepool

import (
	"fmt"
	"slices"
	"testing"
)

func TestClaimMatchesNodeLabels(t *testing.T) {
	nodes := []map[string]string{
		{"vald/namespace": "a", "vald/type": General},
		{"vald/namespace": "a", "vald/type": Agent, "zone": "x"},
		{"vald/namespace": "b", "vald/type": General, "other.example/namespace": "c", "other.example/type": Agent},
		{"namespace": "d", "type": General},
		{"vald/namespace": "e", "vald/type": "gpu"},
		{"vald/namespace": "f"},
		{"kubernetes.io/hostname": "n"},
	}
	claim, complete := Claim(slices.Values(nodes))
	if !complete {
		t.Error("a short claim was truncated")
	}
	for _, prefix := range []string{"", "vald", "other.example"} {
		for _, namespace := range []string{"a", "b", "c", "d", "e", "f", ""} {
			if got, want := InClaim(claim, prefix, namespace), find(nodes, prefix, namespace); got != want {
				t.Errorf("prefix %q, namespace %q: %+v by the claim %q, %+v by the nodes", prefix, namespace, got, claim, want)
			}
		}
	}
}

// find looks for the pools of a namespace in the labels of all nodes.
func find(nodes []map[string]string, prefix, namespace string) Pools {
	var found Pools
	for _, labels := range nodes {
		if labels[Label(prefix, Namespace)] != namespace {
			continue
		}
		switch labels[Label(prefix, Type)] {
		case General:
			found.General = true
		case Agent:
			found.Agent = true
		}
	}
	return found
}

func TestClaimTruncation(t *testing.T) {
	var nodes []map[string]string
	for i := range 200 {
		nodes = append(nodes, map[string]string{"namespace": fmt.Sprintf("team-%03d", i), "type": General})
	}
	claim, complete := Claim(slices.Values(nodes))
	if complete || len(claim) > maxClaim {
		t.Errorf("%d bytes, complete: %v", len(claim), complete)
	}
	for namespace, want := range map[string]Pools{"team-000": {General: true}, "a": {}, "team-199": {Unlisted: true}, "user": {Unlisted: true}} {
		if got := InClaim(claim, "", namespace); got != want {
			t.Errorf("namespace %s: %+v by the claim %s", namespace, got, claim)
		}
	}
	if claim, complete := Claim(slices.Values([]map[string]string(nil))); claim != "" || !complete {
		t.Errorf("without nodes: %q, %v", claim, complete)
	}
}
