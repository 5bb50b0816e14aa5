package merge_test

import (
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// For any input, a merge returns a package, conflicts or an error, and takes a one-sided change verbatim.
func FuzzUpgrade(f *testing.F) {
	f.Add(deployment, deployment, deployment)
	f.Add(localKptfile, upstreamKptfile, localKptfile)
	f.Add("a: &a [*a]", "a: 1\n---\nb: 2", "")
	f.Fuzz(func(t *testing.T, base, ours, theirs string) {
		side := func(text string) content.Files { return content.Files{"a.yaml": text} }
		for _, action := range []v1alpha1.ConflictAction{v1alpha1.ConflictFail, v1alpha1.ConflictTheirs} {
			merged, conflicts, err := merge.Upgrade(merge.Sides{Base: side(base), Ours: side(ours), Theirs: side(theirs)}, merge.Options{Conflict: action})
			if err == nil && merged == nil && len(conflicts) == 0 {
				t.Error("got no package, conflicts or error")
			}
		}
		merged, conflicts, err := merge.Upgrade(merge.Sides{Base: side(base), Ours: side(base), Theirs: side(theirs)}, merge.Options{})
		if err != nil || len(conflicts) > 0 || merged["a.yaml"] != theirs {
			t.Errorf("upstream-only change: %q, %v, %v", merged["a.yaml"], conflicts, err)
		}
	})
}
