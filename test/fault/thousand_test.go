package fault

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// The test is serial, because it reports timings.
func TestThousandComponents(t *testing.T) {
	count := 1000
	if testing.Short() {
		count = 50
	}
	e := newTestEnv(t)
	e.start()
	timed := func(phase string, do func(name string), missing func() int) {
		started := time.Now()
		forEach(count, do)
		submitted := time.Since(started)
		e.eventually(fmt.Sprintf("%d Components are %s", count, phase), func() string {
			if left := missing(); left > 0 {
				<-time.After(200 * time.Millisecond) // keep the polling load low
				return fmt.Sprintf("%d are not", left)
			}
			return ""
		})
		requests, writes := e.gate.Counts()
		t.Logf("%d Components %s in %s (submitted in %s), %d requests of the agent so far, %d of them writes",
			count, phase, time.Since(started).Round(100*time.Millisecond), submitted.Round(100*time.Millisecond), requests, len(writes))
	}
	timed("created", func(name string) { e.create(e.component(name, "r1", plainDefinition, text("a"))) }, e.unhealthyAt("r1", count))
	timed("upgraded", func(name string) { e.dispatch(name, "r2", text("b")) }, e.unhealthyAt("r2", count))
	// Unlike health, pruning waits until all Components of the namespace have rendered, since one of them may want the
	// object.
	timed("pruned", func(string) {}, func() int {
		list := &corev1.ConfigMapList{}
		testkit.Must(e.t, shared.client.List(context.Background(), list, client.InNamespace(e.ns), client.HasLabels{"core.wheelwright.dev/output"}))
		if len(list.Items) < 2*count {
			t.Fatalf("there are %d objects, want %d", len(list.Items), 2*count)
		}
		return len(list.Items) - 2*count
	})
	timed("deleted", e.delete, func() int { return len(e.components()) })
}

func (e *testEnv) unhealthyAt(revision string, count int) func() int {
	return func() int {
		healthy := 0
		for _, component := range e.components() {
			if health := component.Status.Health; len(health) == 1 && health[0].Revision == revision && health[0].IsHealthy {
				healthy++
			}
		}
		return count - healthy
	}
}

func forEach(count int, do func(name string)) {
	const workers = 8
	var group sync.WaitGroup
	for worker := range workers {
		group.Go(func() {
			for i := worker; i < count; i += workers {
				do(fmt.Sprintf("web-%d", i))
			}
		})
	}
	group.Wait()
}
