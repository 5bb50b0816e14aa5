package hub

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/gate"
)

// wave is how many clusters may be changed at a time.
const wave = 20

// The leader is killed mid-wave, before it sees the response to a write. The next leader must continue within
// maxConcurrency.
func TestLeaderKilledDuringWave(t *testing.T) {
	leader, next := startTwo(t)
	app := create(t, "waves", reachableClusters(), "web")
	awaitReady(t, app)
	writes := &waveWrites{t: t, app: app.DeepCopy()}
	next.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		forward.ServeHTTP(w, r)
		writes.record(r)
	})
	leader.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if writes.record(r) == wave*3/2 {
			gate.ForwardUnseen(r, forward)
			if err := leader.Kill(); err != nil {
				t.Error(err)
			}
			gate.Drop()
		}
		forward.ServeHTTP(w, r)
	})
	before := app.DeepCopy()
	app.Spec.Components[0].Properties = image("web:2")
	app.Spec.Placement.RolloutStrategy = &clusterv1alpha1.RolloutStrategy{
		Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{MaxConcurrency: intstr.FromInt32(wave)},
	}
	testkit.Must(t, shared.client.Patch(t.Context(), app, client.MergeFrom(before)))
	select {
	case <-leader.Done():
	case <-time.After(waitTimeout):
		t.Fatalf("the leader patched only %d works, too few to trigger the kill", writes.count)
	}
	awaitReady(t, app)
	for cluster, work := range worksOf(t, app) {
		if work.Generation != 2 {
			t.Errorf("the work of cluster %s was written %d times", cluster, work.Generation)
		}
	}
	t.Logf("at most %d clusters were in flight at a time", writes.peak)
	if writes.peak == 0 || writes.peak > wave {
		t.Errorf("%d clusters were in flight at a time, want 1 to %d", writes.peak, wave)
	}
}

// waveWrites tracks the managers' patches of an Application's works.
type waveWrites struct {
	t     *testing.T
	app   *corev1alpha1.Application
	mutex sync.Mutex
	count int
	// peak is the highest number of works that were updated but not yet applied.
	peak int
}

// record counts a work patch, updates peak, and returns the count. It returns 0 for other requests.
func (w *waveWrites) record(r *http.Request) int {
	if r.Method != http.MethodPatch || !strings.Contains(r.URL.Path, "/manifestworks/component-waves-web") {
		return 0
	}
	works := &workv1.ManifestWorkList{}
	if err := shared.client.List(w.t.Context(), works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(w.app.UID)}); err != nil {
		w.t.Error(err)
	}
	inFlight := 0
	for _, work := range works.Items {
		if applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied); applied == nil || applied.ObservedGeneration != work.Generation {
			inFlight++
		}
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.count++
	w.peak = max(w.peak, inFlight)
	return w.count
}
