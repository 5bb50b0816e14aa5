package merge_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
)

// edits of the deployment that touch different lines.
var edits = [][]string{
	{"replicas: 1", "replicas: 3"},
	{"# how many", "# enough"},
	{"image: web:1", "image: web:2"},
	{"[--verbose]", "[--verbose, --json]"},
	{"containerPort: 80", "containerPort: 8080"},
	{"image: log:1", "image: log:2"},
	{"metadata:\n  name: web\n", "metadata:\n  name: web\n  labels:\n    app: web\n"},
	{"spec:\n  replicas", "spec:\n  paused: true\n  replicas"},
	{"        args: [--verbose]\n", ""},
	{"      - name: log\n        image: log:1\n", ""},
	{"  template:\n    spec:\n", "  template:\n    spec:\n      hostNetwork: true\n"},
}

// For every pair of independent edits, the result contains exactly both edits.
func TestIndependentEditsMerge(t *testing.T) {
	overlap := map[[2]int]bool{{3, 8}: true, {5, 9}: true}
	for i, ours := range edits {
		for j, theirs := range edits {
			if overlap[[2]int{min(i, j), max(i, j)}] {
				continue
			}
			t.Run(fmt.Sprint(i, " and ", j), func(t *testing.T) {
				want := edit(t, deployment, ours...)
				if i != j {
					want = edit(t, want, theirs...)
				}
				merged, conflicts, err := merge.Upgrade(merge.Sides{
					Base: content.Files{"a.yaml": deployment}, Ours: content.Files{"a.yaml": edit(t, deployment, ours...)},
					Theirs: content.Files{"a.yaml": edit(t, deployment, theirs...)},
				}, merge.Options{})
				if err != nil || len(conflicts) > 0 {
					t.Fatal(err, conflicts)
				}
				if diff := cmp.Diff(want, merged["a.yaml"]); diff != "" {
					t.Errorf("merged (-want +got):\n%s", diff)
				}
			})
		}
	}
}
