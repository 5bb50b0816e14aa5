package hub

import (
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/gate"
)

// parallel is how many works of an Application a manager writes at a time.
const parallel = 16

// startTwo starts a leader and a standby manager.
func startTwo(t *testing.T) (leader, next *manager) {
	t.Helper()
	leader = startManager(t, "leader")
	leader.awaitLog(t, "successfully acquired lease")
	next = startManager(t, "next")
	next.awaitLog(t, "attempting to acquire leader lease")
	return leader, next
}

func createsWork(r *http.Request) bool {
	return r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/manifestworks")
}

// The leader's last write succeeds, but it dies before the response.
func TestLeaderKilledDuringDispatch(t *testing.T) {
	leader, next := startTwo(t)
	var created atomic.Int32
	leader.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if createsWork(r) && created.Add(1) == clusters/2 {
			gate.ForwardUnseen(r, forward)
			if err := leader.Kill(); err != nil {
				t.Error(err)
			}
			gate.Drop()
		}
		forward.ServeHTTP(w, r)
	})
	app := create(t, "killed", reachableClusters(), "web")
	select {
	case <-leader.Done():
	case <-time.After(waitTimeout):
		t.Fatalf("the leader created only %d works, too few to trigger the kill", created.Load())
	}
	killed := time.Now()
	if written := next.worksWritten(); len(written) > 0 {
		t.Errorf("a manager without the lease wrote: %q", written)
	}
	awaitReady(t, app)
	t.Logf("the next manager took %s to take over, and to finish", time.Since(killed).Round(time.Second))
	works := worksOf(t, app)
	if len(works) != clusters-unreachable {
		t.Errorf("there are works for %d clusters, want %d", len(works), clusters-unreachable)
	}
	for cluster, work := range works {
		if work.Generation != 1 {
			t.Errorf("the work of cluster %s was written %d times", cluster, work.Generation)
		}
	}
}

// The leader is frozen while it creates works. It resumes after the next leader has created and updated them.
func TestFrozenLeaderStopsWriting(t *testing.T) {
	leader, next := startTwo(t)
	var created atomic.Int32
	arrived, release := make(chan struct{}), make(chan struct{})
	leader.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if createsWork(r) {
			switch n := created.Add(1); {
			case n == clusters/2+parallel:
				close(arrived)
				fallthrough
			case n > clusters/2:
				<-release
			}
		}
		forward.ServeHTTP(w, r)
	})
	app := create(t, "stopped", reachableClusters(), "web")
	select {
	case <-arrived:
	case <-time.After(waitTimeout):
		t.Fatalf("the leader created only %d works, too few to trigger the freeze", created.Load())
	}
	testkit.Must(t, syscall.Kill(leader.Pid(), syscall.SIGSTOP))
	before := len(leader.worksWritten())
	awaitReady(t, app)
	app.Spec.Components[0].Properties = image("web:2")
	testkit.Must(t, shared.client.Update(t.Context(), app))
	awaitReady(t, app)
	revisions := revisionsOf(t, app)

	testkit.Must(t, syscall.Kill(leader.Pid(), syscall.SIGCONT))
	close(release)
	select {
	case <-leader.Done():
	case <-time.After(waitTimeout):
		t.Error("a manager that has lost its lease keeps running")
	}
	if written := leader.worksWritten()[before:]; len(written) > 0 {
		t.Errorf("a manager that has lost its lease wrote: %q", written)
	}
	for cluster, revision := range revisionsOf(t, app) {
		if revisions[cluster] != revision {
			t.Errorf("the work of cluster %s was written after the leader came back", cluster)
		}
	}
	if len(next.worksWritten()) == 0 {
		t.Error("the next manager wrote nothing")
	}
}

func revisionsOf(t *testing.T, app *corev1alpha1.Application) map[string]string {
	t.Helper()
	revisions := map[string]string{}
	for cluster, work := range worksOf(t, app) {
		revisions[cluster] = dispatch.Revision(&work)
	}
	return revisions
}
