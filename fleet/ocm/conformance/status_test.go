package conformance

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestStatus covers the work-level status.
func TestStatus(t *testing.T) {
	t.Run("nothing before applied", nothingBeforeApplied)
	t.Run("incomplete manifest", incompleteManifest)
	t.Run("no manifests left", noManifestsLeft)
	t.Run("no change no patch", noChangeNoPatch)
	t.Run("concurrent writers", concurrentWriters)
}

func nothingBeforeApplied(t *testing.T) {
	f := unpolled(t)
	seen := f.workHistory(f.namespace)
	f.create(manifestWork{name: f.namespace, manifests: []object{f.gadget("gadget", nil)}})
	f.awaitWork(f.namespace, available(metav1.ConditionTrue))
	awaitVersion(f, seen, "the report", available(metav1.ConditionTrue))
	for _, version := range seen.all() {
		hasApplied := meta.FindStatusCondition(version.Status.Conditions, "Applied") != nil
		if hasApplied != (len(version.Status.ResourceStatus.Manifests) > 0) {
			t.Errorf("version %s has a manifest status but no Applied condition", version.ResourceVersion)
		}
		if !hasApplied && meta.FindStatusCondition(version.Status.Conditions, "Available") != nil {
			t.Errorf("version %s is reported on before it is applied", version.ResourceVersion)
		}
	}
}

func incompleteManifest(t *testing.T) {
	f := unpolled(t)
	unknown := newObject("unknown.example.com/v1", "Unknown", f.namespace, "unknown", nil)
	w := manifestWork{name: f.namespace, manifests: []object{unknown, f.configMap("cm", "")}}
	f.create(w)
	f.awaitWork(f.namespace, has(condition{
		kind: "Available", status: metav1.ConditionUnknown, reason: "ResourcesStatusUnknown", message: "1 of 2 resources have unknown status",
	}))

	misplaced := f.configMap("homeless", "")
	misplaced.SetNamespace(f.namespace + "-missing")
	w.manifests = append(w.manifests, misplaced)
	f.update(w)
	f.awaitWork(f.namespace, has(condition{
		kind: "Available", status: metav1.ConditionFalse, reason: "ResourcesNotAvailable", message: "1 of 3 resources are not available",
	}))
}

func noManifestsLeft(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("cm", "")
	w := manifestWork{name: f.namespace, manifests: []object{cm}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("cm"))

	w.manifests = nil
	f.update(w)
	f.awaitWork(f.namespace,
		has(condition{
			kind: "Available", status: metav1.ConditionUnknown, reason: "ResourcesStatusUnknown", message: "cannot get any available resource",
		}),
		has(condition{kind: "Applied", status: metav1.ConditionTrue, generation: 1})) // from the previous generation
	f.awaitLiveGone(cm)
}

func noChangeNoPatch(t *testing.T) {
	f := polled(t)
	quiet, busy := f.gadget("quiet", nil), f.gadget("busy", nil)
	f.create(manifestWork{name: f.namespace + "-quiet", manifests: []object{quiet}, configs: []config{healthOf(quiet)}})
	f.create(manifestWork{name: f.namespace + "-busy", manifests: []object{busy}, configs: []config{healthOf(busy)}})
	f.awaitWork(f.namespace+"-busy", available(metav1.ConditionTrue))
	before := f.awaitWork(f.namespace+"-quiet", available(metav1.ConditionTrue))
	record := f.awaitRecord(f.namespace+"-quiet", recorded("quiet"))

	// A poll interval is 1 to 1.9 seconds, so three polled changes of one work leave time for a poll of the other.
	for _, healthy := range []bool{true, false, true} {
		f.report(busy, map[string]any{"isHealthy": healthy})
		f.awaitWork(f.namespace+"-busy", values(0, map[string]any{"isHealthy": healthy}))
	}
	if after := f.mustWork(f.namespace + "-quiet"); after.ResourceVersion != before.ResourceVersion {
		t.Errorf("the work has been written: version %s, want %s\n%s", after.ResourceVersion, before.ResourceVersion, f.dump())
	}
	if after := f.mustRecord(f.namespace + "-quiet"); after.ResourceVersion != record.ResourceVersion {
		t.Errorf("its record has been written: version %s, want %s\n%s", after.ResourceVersion, record.ResourceVersion, f.dump())
	}
}

func concurrentWriters(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	w := manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{healthOf(gadget).watched()}}
	f.create(w)
	f.awaitLive(gadget)

	const rounds = 20
	for i := range rounds {
		// Each of these triggers a status write that races with ours.
		w.manifests = []object{f.gadget("gadget", map[string]any{"round": i})}
		f.update(w)
		f.report(gadget, map[string]any{"isHealthy": i%2 == 0})
		f.addCondition(f.namespace, fmt.Sprintf("Round%d", i))
	}
	want := []workCheck{applied(metav1.ConditionTrue), available(metav1.ConditionTrue), values(0, map[string]any{"isHealthy": false})}
	for i := range rounds {
		want = append(want, has(condition{kind: fmt.Sprintf("Round%d", i), status: metav1.ConditionTrue}))
	}
	f.awaitWork(f.namespace, want...)
}
