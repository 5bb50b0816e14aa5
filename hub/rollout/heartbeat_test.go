package rollout

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/test/courier"
)

// heartbeatFleet simulates clusters. Fresh ones have a recent answer. The others answer a query immediately, each in a
// separate event.
type heartbeatFleet struct {
	clusters []string
	others   []string
	fresh    map[string]bool
	answer   func(cluster string)
	answered sync.Map
	events   sync.WaitGroup
}

func (f *heartbeatFleet) engine() *Engine {
	dispatcher := courier.New()
	dispatcher.OnConfirm = func(types.UID) (healthy, others []string) { return slices.Clone(f.clusters), slices.Clone(f.others) }
	dispatcher.OnAnswers = func(cluster string) bool {
		if _, answered := f.answered.Load(cluster); answered || f.fresh[cluster] {
			return true
		}
		f.events.Go(func() {
			f.answered.Store(cluster, true)
			f.answer(cluster)
		})
		return false
	}
	return New(dispatcher, Options{})
}

// Only the last answer enqueues a waiting owner. If all answers arrive before Confirm returns, the owner proceeds
// immediately.
func TestOnlyLastAnswerEnqueues(t *testing.T) {
	requester := types.NamespacedName{Namespace: "shop", Name: "order"}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 2000 {
		fleet := &heartbeatFleet{fresh: map[string]bool{}}
		for i := range 1 + random.IntN(20) {
			name := fmt.Sprint("cluster-", i)
			fleet.clusters, fleet.fresh[name] = append(fleet.clusters, name), random.IntN(2) == 0
		}
		engine := fleet.engine()
		var mutex sync.Mutex
		enqueued := 0
		fleet.answer = func(cluster string) {
			requests := engine.Awaiting(&workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: cluster}})
			mutex.Lock()
			defer mutex.Unlock()
			enqueued += len(requests)
		}
		missing, err := engine.Confirm(t.Context(), requester, "owner", fleet.clusters)
		if err != nil {
			t.Fatal(err)
		}
		fleet.events.Wait()
		if enqueued > 1 || (missing == 0) == (enqueued == 1) && !(missing == 0 && allSilent(fleet)) {
			t.Fatalf("round %d: %d clusters are missing, and the owner is woken %d times", round, missing, enqueued)
		}
	}
}

// A dead cluster keeps its works when it is deselected, but no longer blocks gates.
func TestOnlySelectedClustersConfirm(t *testing.T) {
	fleet := &heartbeatFleet{clusters: []string{"a", "b"}, others: []string{"dead"}, fresh: map[string]bool{"a": true, "b": true}}
	for want, selected := range [][]string{{"a", "b"}, {"a", "dead"}} {
		missing, err := fleet.engine().Confirm(t.Context(), types.NamespacedName{}, "owner", selected)
		if err != nil || missing != want {
			t.Errorf("of %v, %d are missing: %v", selected, missing, err)
		}
	}
}

// allSilent reports whether no cluster is fresh. The last answer can then precede the count, so that the owner both
// proceeds and is enqueued.
func allSilent(fleet *heartbeatFleet) bool {
	for _, fresh := range fleet.fresh {
		if fresh {
			return false
		}
	}
	return true
}
