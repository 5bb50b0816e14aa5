package rollout

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// answerWaiters tracks the owners that wait for clusters to answer. It is not persisted, because a waiting owner
// queries again in its first reconcile after a restart.
type answerWaiters struct {
	mutex     sync.Mutex
	byCluster map[string]map[types.NamespacedName]*wait
}

// wait counts outstanding answers. The owner is enqueued only after the last one, which avoids n reconciles of n
// clusters.
type wait struct{ missing int }

func (a *answerWaiters) begin(owner types.NamespacedName, clusters []string) *wait {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.byCluster == nil {
		a.byCluster = map[string]map[types.NamespacedName]*wait{}
	}
	w := &wait{missing: len(clusters)}
	for _, cluster := range clusters {
		if a.byCluster[cluster] == nil {
			a.byCluster[cluster] = map[types.NamespacedName]*wait{}
		}
		a.byCluster[cluster][owner] = w
	}
	return w
}

// drop removes clusters from a wait, and returns how many remain.
func (a *answerWaiters) drop(w *wait, owner types.NamespacedName, clusters []string) int {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, cluster := range clusters {
		if a.byCluster[cluster][owner] == w {
			delete(a.byCluster[cluster], owner)
			w.missing--
		}
	}
	return w.missing
}

// complete records a cluster's answer, and returns the owners that have no more outstanding answers.
func (a *answerWaiters) complete(cluster string) []reconcile.Request {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	var requests []reconcile.Request
	for owner, w := range a.byCluster[cluster] {
		if w.missing--; w.missing == 0 {
			requests = append(requests, reconcile.Request{NamespacedName: owner})
		}
	}
	delete(a.byCluster, cluster)
	return requests
}

// Awaiting returns the owners whose wait is completed by work, if it is a heartbeat answer.
func (e *Engine) Awaiting(work client.Object) []reconcile.Request {
	answer, isWork := work.(*workv1.ManifestWork)
	if !isWork || !e.dispatcher.IsAnswer(answer) {
		return nil
	}
	requests := e.waiters.complete(work.GetNamespace())
	e.changes.recordAnswer(requests, work.GetNamespace())
	return requests
}

// silent queries and returns the clusters that have no answer that the gate accepts. Awaiting returns the requester
// once all have answered.
func (e *Engine) silent(ctx context.Context, requester types.NamespacedName, gate dispatch.Gate, clusters ...string) ([]string, error) {
	for {
		w := e.waiters.begin(requester, clusters) // register first, so that a fast answer is not missed
		answers := make([]bool, len(clusters))
		err := InParallel(len(clusters), func(i int) (err error) {
			answers[i], err = e.hasAnswered(ctx, clusters[i], gate)
			return err
		})
		var answered, silent []string
		for i, cluster := range clusters {
			if answers[i] {
				answered = append(answered, cluster)
			} else {
				silent = append(silent, cluster)
			}
		}
		if e.waiters.drop(w, requester, answered) > 0 || len(silent) == 0 || err != nil {
			return silent, err
		}
		clusters = silent // all have answered meanwhile, but the query may be too old for the gate
	}
}

func (e *Engine) hasAnswered(ctx context.Context, cluster string, gate dispatch.Gate) (bool, error) {
	if dispatcher, ok := e.dispatcher.(dispatch.GateDispatcher); ok {
		return dispatcher.AnswersFor(ctx, cluster, gate)
	}
	return e.dispatcher.Answers(ctx, cluster)
}
