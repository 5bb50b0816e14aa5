package apply

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/shared/cue"
)

// liveObject returns an object as the watch cache holds it.
func liveObject(uid types.UID, generation int64, version string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: map[string]any{}}
	object.SetUID(uid)
	object.SetGeneration(generation)
	object.SetResourceVersion(version)
	object.SetLabels(map[string]string{"app": "x", "foreign": "y"})
	return object
}

func TestDecide(t *testing.T) {
	workload := applied{hash: "h", uid: "u", generation: 5, resourceVersion: "100"}
	config := applied{hash: "h", uid: "u", resourceVersion: "100"}
	unlabelled := liveObject("u", 5, "101")
	unlabelled.SetLabels(nil)
	cases := map[string]struct {
		last  applied
		live  *unstructured.Unstructured
		stale bool
		want  decision
	}{
		"as applied":                            {workload, liveObject("u", 5, "100"), false, keep},
		"status changed":                        {workload, liveObject("u", 5, "140"), false, keep},
		"rendering changed":                     {applied{hash: "old", uid: "u", generation: 5, resourceVersion: "100"}, liveObject("u", 5, "100"), false, write},
		"rendering changed, watch behind":       {applied{hash: "old", uid: "u", generation: 5, resourceVersion: "100"}, liveObject("u", 4, "90"), true, write},
		"spec changed externally":               {workload, liveObject("u", 6, "120"), false, write},
		"rendered label removed":                {workload, unlabelled, false, write},
		"deleted externally":                    {workload, nil, false, write},
		"deleted and recreated externally":      {workload, liveObject("v", 1, "120"), false, write},
		"older than the apply, watch behind":    {workload, liveObject("u", 4, "90"), true, await},
		"older than the apply, from a backup":   {workload, liveObject("u", 4, "90"), false, write},
		"created, watch behind":                 {workload, nil, true, await},
		"recreated, watch shows the old object": {workload, liveObject("v", 9, "90"), true, await},
		"no generation, as applied":             {config, liveObject("u", 0, "100"), false, keep},
		"no generation, changed externally":     {config, liveObject("u", 0, "101"), false, write},
		"no generation, older, watch behind":    {config, liveObject("u", 0, "99"), true, await},
		"non-numeric versions are unordered":    {applied{hash: "h", uid: "u", resourceVersion: "b"}, liveObject("u", 0, "a"), false, write},
	}
	desired := Object{Hash: "h", Output: cue.Output{Object: &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
	}}}}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := decide(desired, tc.last, tc.live, tc.stale); got != tc.want {
				t.Errorf("got %d, want %d", got, tc.want)
			}
		})
	}
}
