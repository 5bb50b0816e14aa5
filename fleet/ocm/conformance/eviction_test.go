package conformance

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/work"
)

// TestEviction covers records whose work has vanished, and agents that move to another hub.
func TestEviction(t *testing.T) {
	t.Run("work lost", workLost)
	t.Run("work restored in time", workRestoredInTime)
	t.Run("eviction disabled", evictionDisabled)
	t.Run("other hub", otherHub)
	t.Run("other hub and agent", otherHubAndAgent)
	t.Run("record without work", recordWithoutWork)
}

// lose applies a work, stops the agent, and force-deletes the work.
func (f *fixture) lose(w manifestWork) {
	f.Helper()
	f.startAgent()
	f.create(w)
	f.awaitWork(w.name, applied(metav1.ConditionTrue))
	f.awaitRecord(w.name, recorded(w.manifests[0].GetName()))
	f.stopAgent()
	f.forceDelete(w.name)
}

func workLost(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	f.lose(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.startAgent()

	record := f.awaitRecord(f.namespace, evicting(true))
	f.mustLive(cm)
	f.options.evictionGrace = 3 * time.Second
	f.restartAgent()
	f.awaitRecordGone(f.namespace)
	f.awaitLiveGone(cm)
	if waited := time.Since(record.Status.EvictionStartTime.Time); waited < f.options.evictionGrace {
		t.Errorf("evicted after %v, want no sooner than %v", waited, f.options.evictionGrace)
	}
}

func workRestoredInTime(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	w := manifestWork{name: f.namespace, manifests: []object{cm}}
	f.lose(w)
	f.startAgent()
	record := f.awaitRecord(f.namespace, evicting(true))
	before := f.mustLive(cm)

	f.create(w)
	f.awaitRecord(f.namespace, evicting(false))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitLive(cm, sameUID(before), ownedBy(record))
}

func evictionDisabled(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	f.lose(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.startAgent()
	f.awaitRecord(f.namespace, evicting(true))
	f.stopAgent()

	f.options.evictionGrace = work.NeverEvict
	f.startAgent()
	f.awaitRecord(f.namespace, evicting(false))
	f.fence()
	f.must(evicting(false)(f.mustRecord(f.namespace)))
	f.mustLive(cm)
}

// move applies a work from the first hub, and then a copy from the second hub.
func (f *fixture) move(w manifestWork, agentID string) (before *workv1.AppliedManifestWork) {
	f.Helper()
	f.startAgent()
	f.create(w)
	f.awaitWork(w.name, applied(metav1.ConditionTrue))
	before = f.awaitRecord(w.name, recorded(w.manifests[0].GetName()))
	f.stopAgent()

	f.use(secondHub)
	f.agentID = agentID
	f.create(w)
	f.startAgent()
	f.awaitWork(w.name, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
	f.awaitRecord(w.name, recorded(w.manifests[0].GetName()))
	return before
}

func otherHub(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	seen := f.liveHistory(cm)
	previous := f.move(manifestWork{name: f.namespace, manifests: []object{cm}}, f.agentID)

	f.options.evictionGrace = 3 * time.Second
	f.restartAgent()
	f.await("the former record", func() error {
		record := &workv1.AppliedManifestWork{}
		return gone(previous, spoke.Get(f.Context(), keyOf(previous), record))
	})
	f.awaitLive(cm, ownedBy(f.mustRecord(f.namespace)))
	for _, version := range seen.all() {
		if version.GetUID() != seen.all()[0].GetUID() || version.GetDeletionTimestamp() != nil {
			t.Errorf("the object has been deleted: %v", version.GetUID())
		}
	}
}

func otherHubAndAgent(t *testing.T) {
	f := isolated(t, agentOptions{evictionGrace: time.Second})
	cm := f.configMap("cm", "")
	previous := f.move(manifestWork{name: f.namespace, manifests: []object{cm}}, "another-"+f.agentID)

	// Evicting one of this agent's own records proves that the grace period has passed.
	orphan := f.orphanRecord(f.namespace + "-orphan")
	f.await("an own record", func() error {
		record := &workv1.AppliedManifestWork{}
		return gone(orphan, spoke.Get(f.Context(), keyOf(orphan), record))
	})
	f.must(spoke.Get(f.Context(), keyOf(previous), previous))
	f.must(evicting(false)(previous))
	f.awaitLive(cm, ownedBy(previous, f.mustRecord(f.namespace)))
}

func recordWithoutWork(t *testing.T) {
	f := isolated(t, agentOptions{evictionGrace: time.Second})
	f.orphanRecord(f.namespace)
	f.startAgent()
	f.awaitRecordGone(f.namespace)
}

// orphanRecord creates a record of this hub and agent for a work that does not exist.
func (f *fixture) orphanRecord(name string) *workv1.AppliedManifestWork {
	f.Helper()
	record := &workv1.AppliedManifestWork{
		ObjectMeta: metav1.ObjectMeta{Name: f.recordName(name), Finalizers: []string{workv1.AppliedManifestWorkFinalizer}},
		Spec:       workv1.AppliedManifestWorkSpec{HubHash: work.HubHash(f.hubURL), AgentID: f.agentID, ManifestWorkName: name},
	}
	f.must(spoke.Create(f.Context(), record))
	return record
}
