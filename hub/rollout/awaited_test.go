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

// answering has clusters of which some have answered lately, and the others do so at once when they are asked, each in an event of its own.
type answering struct {
	clusters []string
	others   []string
	fresh    map[string]bool
	answer   func(cluster string)
	answered sync.Map
	events   sync.WaitGroup
}

func (a *answering) engine() *Engine {
	by := courier.New()
	by.OnConfirm = func(types.UID) (healthy, others []string) { return slices.Clone(a.clusters), slices.Clone(a.others) }
	by.OnAnswers = func(cluster string) bool {
		if _, answered := a.answered.Load(cluster); answered || a.fresh[cluster] {
			return true
		}
		a.events.Go(func() {
			a.answered.Store(cluster, true)
			a.answer(cluster)
		})
		return false
	}
	return New(by, Options{})
}

// Whoever waits for many clusters is woken by the last answer and by no other, and goes on at once where all have answered before it has asked
// the last one.
func TestOneWaitsForTheLastAnswer(t *testing.T) {
	asker := types.NamespacedName{Namespace: "shop", Name: "order"}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 2000 {
		by := &answering{fresh: map[string]bool{}}
		for i := range 1 + random.IntN(20) {
			name := fmt.Sprint("cluster-", i)
			by.clusters, by.fresh[name] = append(by.clusters, name), random.IntN(2) == 0
		}
		engine := by.engine()
		var mutex sync.Mutex
		woken := 0
		by.answer = func(cluster string) {
			requests := engine.Awaiting(&workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: cluster}})
			mutex.Lock()
			defer mutex.Unlock()
			woken += len(requests)
		}
		missing, err := engine.Confirm(t.Context(), asker, "owner", by.clusters)
		if err != nil {
			t.Fatal(err)
		}
		by.events.Wait()
		if woken > 1 || (missing == 0) == (woken == 1) && !(missing == 0 && allSilent(by)) {
			t.Fatalf("round %d: %d clusters are missing, and the owner is woken %d times", round, missing, woken)
		}
	}
}

// A dead cluster keeps its works when it is taken out of the selection, and nobody waits for it any more.
func TestOnlySelectedClustersConfirm(t *testing.T) {
	by := &answering{clusters: []string{"a", "b"}, others: []string{"dead"}, fresh: map[string]bool{"a": true, "b": true}}
	for want, selected := range [][]string{{"a", "b"}, {"a", "dead"}} {
		missing, err := by.engine().Confirm(t.Context(), types.NamespacedName{}, "owner", selected)
		if err != nil || missing != want {
			t.Errorf("of %v, %d are missing: %v", selected, missing, err)
		}
	}
}

// allSilent: the last event can come before the count, so that the owner goes on and is woken as well.
func allSilent(by *answering) bool {
	for _, fresh := range by.fresh {
		if fresh {
			return false
		}
	}
	return true
}
