package merge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func copyOf(name, color, size string) content.Files {
	return content.Files{
		"Kptfile":           "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: " + name + "\n",
		content.ContextFile: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: kptfile.kpt.dev\ndata:\n  name: " + name + "\n",
		"a.yaml":            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  color: " + color + "\n  size: " + size + "\n",
	}
}

// Many copies that were changed in the same way are merged once, and each keeps its own name.
func TestEqualUpgradesAreMergedOnce(t *testing.T) {
	cache := NewCache()
	for n := range 1000 {
		name := fmt.Sprintf("shop-%d", n)
		sides := Sides{Base: copyOf("web", "red", "1"), Ours: copyOf(name, "blue", "1"), Theirs: copyOf("web", "red", "2")}
		merged, conflicts, err := Upgrade(sides, Options{Cache: cache})
		if err != nil || len(conflicts) > 0 {
			t.Fatal(conflicts, err)
		}
		if diff := cmp.Diff(copyOf(name, "blue", "2"), merged); diff != "" {
			t.Fatalf("%s (-want +got):\n%s", name, diff)
		}
	}
	if got := cache.merges.Len(); got != 1 {
		t.Errorf("got %d merges, want 1", got)
	}
	sides := Sides{Base: copyOf("web", "red", "1"), Ours: copyOf("shop", "blue", "1"), Theirs: copyOf("web", "green", "1")}
	for _, action := range []v1alpha1.ConflictAction{"", "", v1alpha1.ConflictTheirs, v1alpha1.ConflictOurs} {
		merged, conflicts, err := Upgrade(sides, Options{Conflict: action, Cache: cache})
		color := map[v1alpha1.ConflictAction]string{v1alpha1.ConflictTheirs: "green", v1alpha1.ConflictOurs: "blue"}[action]
		if err != nil || (action == "") != (len(conflicts) == 1) || !strings.Contains(merged["a.yaml"], color) {
			t.Errorf("%q: got %v, conflicts %v: %v", action, merged, conflicts, err)
		}
	}
}
