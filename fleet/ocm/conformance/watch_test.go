package conformance

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestPollOnly checks that the stand-in can emulate an agent that predates feedbackScrapeType.
func TestPollOnly(t *testing.T) {
	if agentBinary() != "" {
		t.Skip("stand-in only")
	}
	f := isolated(t, agentOptions{pollOnly: true, statusInterval: hour})
	f.startAgent()
	gadget := f.gadget("gadget", nil)
	w := manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{healthOf(gadget).watched()}}
	f.create(w)
	f.awaitWork(w.name, available(metav1.ConditionTrue), values(0, map[string]any{}))
	f.fence() // the agent's own status write triggers one more reconcile
	f.report(gadget, map[string]any{"isHealthy": true})
	f.fence()
	f.must(values(0, map[string]any{})(f.mustWork(w.name)))

	w.annotations = map[string]string{"any": "event"} // triggers a reconcile
	f.update(w)
	f.awaitWork(w.name, values(0, map[string]any{"isHealthy": true}))
}

// TestWatch covers watch-based feedback.
func TestWatch(t *testing.T) {
	t.Run("deletion is not watched", deletionIsNotWatched)
	t.Run("watch limit", watchLimit)
	t.Run("cluster scoped object", clusterScopedObject)
}

func deletionIsNotWatched(t *testing.T) {
	f := unpolled(t)
	doomed, other := f.gadget("doomed", nil), f.gadget("other", nil)
	w := manifestWork{name: f.namespace, manifests: []object{doomed}, configs: []config{healthOf(doomed).watched()}}
	f.create(w)
	f.create(manifestWork{name: f.namespace + "-other", manifests: []object{other}, configs: []config{healthOf(other).watched()}})
	for name, gadget := range map[string]object{f.namespace: doomed, f.namespace + "-other": other} {
		f.awaitLive(gadget)
		f.report(gadget, map[string]any{"isHealthy": true})
		f.awaitWork(name, values(0, map[string]any{"isHealthy": true}))
	}

	f.fence()
	f.must(spoke.Delete(f.Context(), doomed.DeepCopy()))
	f.report(other, map[string]any{"isHealthy": false}) // arrives later on the same watch
	f.awaitWork(f.namespace+"-other", values(0, map[string]any{"isHealthy": false}))
	f.fence()
	f.must(available(metav1.ConditionTrue)(f.mustWork(f.namespace)))

	w.annotations = map[string]string{"any": "event"} // triggers a reconcile
	f.update(w)
	f.awaitWork(f.namespace, manifestAvailable(0, metav1.ConditionFalse, "ResourceNotAvailable"), values(0, map[string]any{"isHealthy": true}))
}

func watchLimit(t *testing.T) {
	f := isolated(t, agentOptions{maxWatches: 1})
	f.startAgent()
	gadget, gizmo := f.gadget("gadget", nil), f.gizmo()
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget, gizmo},
		configs: []config{healthOf(gadget).watched(), healthOf(gizmo).watched()}})
	for ordinal, manifest := range []object{gadget, gizmo} {
		f.awaitLive(manifest)
		f.report(manifest, map[string]any{"isHealthy": true})
		f.awaitWork(f.namespace, values(ordinal, map[string]any{"isHealthy": true}),
			feedbackSynced(ordinal, metav1.ConditionTrue, "StatusFeedbackSynced"))
	}
}

func clusterScopedObject(t *testing.T) {
	f := unpolled(t)
	gizmo := f.gizmo()
	f.create(manifestWork{name: f.namespace, manifests: []object{gizmo}, configs: []config{healthOf(gizmo).watched()}})
	f.awaitWork(f.namespace, available(metav1.ConditionTrue))
	for _, healthy := range []bool{true, false} {
		f.report(gizmo, map[string]any{"isHealthy": healthy})
		f.awaitWork(f.namespace, values(0, map[string]any{"isHealthy": healthy}))
	}
}
