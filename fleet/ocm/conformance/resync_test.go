package conformance

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestResync covers the periodic reapplying of unchanged works.
func TestResync(t *testing.T) {
	t.Run("drift is reverted", driftIsReverted)
	t.Run("deleted object is recreated", deletedObjectIsRecreated)
}

func driftIsReverted(t *testing.T) {
	f := isolated(t, agentOptions{resync: time.Second})
	f.startAgent()
	gadget := f.gadget("gadget", map[string]any{"size": "small"})
	w := manifestWork{name: f.namespace, manifests: []object{gadget}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.fence()
	seen := f.workHistory(f.namespace)

	f.edit(gadget, map[string]any{"spec": map[string]any{"size": "large"}})
	if !canResync() {
		f.fence()
		f.must(field("large", "spec", "size")(f.mustLive(gadget)))
		w.labels = map[string]string{"an": "apply"}
		f.update(w)
	}
	f.awaitLive(gadget, field("small", "spec", "size"))
	f.fence()
	for _, version := range seen.all() {
		if !meta.IsStatusConditionTrue(version.Status.Conditions, "Applied") {
			t.Errorf("version %s is not Applied: %v", version.ResourceVersion, version.Status.Conditions)
		}
	}
}

func deletedObjectIsRecreated(t *testing.T) {
	f := isolated(t, agentOptions{resync: hour}) // a resync could recreate the object before a poll reports its loss
	f.startAgent()
	gadget := f.gadget("gadget", nil)
	w := manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{healthOf(gadget)}}
	f.create(w)
	f.awaitLive(gadget)
	f.report(gadget, map[string]any{"isHealthy": true})
	f.awaitWork(f.namespace, values(0, map[string]any{"isHealthy": true}))

	f.fence()
	seen := f.workHistory(f.namespace)
	f.must(spoke.Delete(f.Context(), gadget.DeepCopy()))
	awaitVersion(f, seen, "the loss is reported with the previous value",
		manifestAvailable(0, metav1.ConditionFalse, "ResourceNotAvailable"), values(0, map[string]any{"isHealthy": true}))
	f.fence()
	f.mustNotLive(gadget)
	w.labels = map[string]string{"an": "apply"}
	f.update(w)
	f.awaitLive(gadget)
	f.awaitWork(f.namespace, available(metav1.ConditionTrue), values(0, map[string]any{}))

	if canResync() {
		f.options.resync = time.Second
		f.restartAgent()
		for range 2 { // the restart itself can account for the first
			f.must(spoke.Delete(f.Context(), gadget.DeepCopy()))
			f.awaitLive(gadget)
		}
	}
}
