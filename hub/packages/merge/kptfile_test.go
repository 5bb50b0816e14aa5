package merge_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const upstreamKptfile = `apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: blueprint
info:
  description: A web server
pipeline:
  mutators:
  - image: set-labels:v1
    configMap:
      app: web
`

const localKptfile = `apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: shop
upstream:
  type: git
  git:
    repo: https://example.com/blueprints.git
    directory: web
    ref: web/v1
info:
  description: A web server
pipeline:
  mutators:
  - image: set-labels:v1
    configMap:
      app: web
  - image: set-namespace:v1
    configMap:
      namespace: shop
`

func TestAllStrategiesKeepKptfileIdentity(t *testing.T) {
	theirs := edit(t, upstreamKptfile, "A web server", "A fast web server", "set-labels:v1", "set-labels:v1 # newest", "name: blueprint", "name: renamed")
	want := edit(t, localKptfile, "A web server", "A fast web server", "set-labels:v1", "set-labels:v1 # newest")
	for _, strategy := range []v1alpha1.MergeStrategy{v1alpha1.ResourceMerge, v1alpha1.ForceDeleteReplace, v1alpha1.CopyMerge} {
		t.Run(string(strategy), func(t *testing.T) {
			merged, conflicts, err := merge.Upgrade(merge.Sides{
				Base:   content.Files{"Kptfile": upstreamKptfile, "gone": "1", "both": "1"},
				Ours:   content.Files{"Kptfile": localKptfile, "gone": "1", "both": "1", "local": "1"},
				Theirs: content.Files{"Kptfile": theirs, "both": "2"},
			}, merge.Options{Strategy: strategy})
			if err != nil || len(conflicts) > 0 {
				t.Fatal(err, conflicts)
			}
			expected := content.Files{"Kptfile": want, "both": "2", "local": "1"}
			if strategy == v1alpha1.ForceDeleteReplace {
				delete(expected, "local")
			}
			if diff := cmp.Diff(expected, merged); diff != "" {
				t.Errorf("merged (-want +got):\n%s", diff)
			}
		})
	}
}

func TestFastForwardRefusesLocalChanges(t *testing.T) {
	sides := merge.Sides{
		Base:   content.Files{"Kptfile": upstreamKptfile, "a": "1"},
		Ours:   content.Files{"Kptfile": edit(t, upstreamKptfile, "name: blueprint", "name: shop") + "status:\n  conditions: []\n", "a": "1"},
		Theirs: content.Files{"Kptfile": edit(t, upstreamKptfile, "web server", "server"), "a": "2"},
	}
	merged, _, err := merge.Upgrade(sides, merge.Options{Strategy: v1alpha1.FastForward})
	if err != nil || merged["a"] != "2" || !strings.Contains(merged["Kptfile"], "name: shop") || !strings.Contains(merged["Kptfile"], "A server") {
		t.Errorf("only the name and the status differ: %v, %v", merged, err)
	}
	sides.Ours["a"], sides.Ours["b"] = "3", "new"
	if _, _, err := merge.Upgrade(sides, merge.Options{Strategy: v1alpha1.FastForward}); err == nil || !strings.Contains(err.Error(), "local changes in a, b") {
		t.Error(err)
	}
}

func TestIndependentSubpackagesAreSkipped(t *testing.T) {
	for samePackage, want := range map[bool]string{false: "1", true: "3"} { // theirs is the upstream, or another revision of the same package
		merged, conflicts, err := merge.Upgrade(merge.Sides{
			Base:   content.Files{"db/Kptfile": upstreamKptfile, "db/a": "1", "db/b": "1"},
			Ours:   content.Files{"db/Kptfile": localKptfile, "db/a": "1", "db/b": "2"},
			Theirs: content.Files{"db/Kptfile": upstreamKptfile, "db/a": "3", "db/b": "1"},
		}, merge.Options{SamePackage: samePackage})
		if err != nil || len(conflicts) > 0 || merged["db/a"] != want || merged["db/b"] != "2" {
			t.Errorf("merged: %v, conflicts: %v, error: %v", merged, conflicts, err)
		}
	}
}
