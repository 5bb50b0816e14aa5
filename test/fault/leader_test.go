package fault

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

const elect = "--leader-elect"

// writesOf returns an agent's writes, excluding its lease.
func writesOf(g *gate.Gate) []string {
	_, writes := g.Counts()
	return writes
}

// A standby agent writes nothing until the leader is killed, and then takes over.
func TestLeaderFailover(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	first := e.startBehind(e.gate, elect)
	e.create(e.fullComponent("db", "r1", "a"))
	e.awaitHealthy("db", "r1")
	secondGate := e.newGate()
	e.agent = e.startBehind(secondGate, elect)
	e.awaitLog("attempting to acquire leader lease")
	held := e.hold()
	e.dispatch("db", "r2", e.fullProperties("b"))
	held.await()
	if writes := writesOf(secondGate); len(writes) > 0 {
		t.Errorf("an agent without the lease wrote: %q", writes)
	}
	killed := time.Now()
	testkit.Must(e.t, first.Kill())
	held.resume()
	e.awaitHealthy("db", "r2")
	t.Logf("the next agent took %s to take over from one that was killed, and to finish", time.Since(killed).Round(time.Second))
	e.wantEffects("db", "upgrade", "leader killed")
	e.wantNotified("db", "upgrade", "leader killed", 2)
}

// The leader is frozen during an apply, which lands after the next leader has applied a newer revision. That write must
// be repaired, and the old leader must write nothing else when it resumes.
func TestFrozenLeaderStopsWriting(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	leaderGate := e.newGate()
	leader := e.startBehind(leaderGate, elect)
	e.pauseLeader(leader, leaderGate)
}

func (e *testEnv) pauseLeader(leader *process.Process, leaderGate *gate.Gate) {
	e.t.Helper()
	e.create(e.component("web", "r1", plainDefinition, text("a")))
	e.awaitHealthy("web", "r1")
	arrived, release := make(chan struct{}), make(chan struct{})
	done := make(chan struct{})
	leaderGate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/configmaps/web-config") || r.Method != http.MethodPatch {
			forward.ServeHTTP(w, r)
			return
		}
		body, err := io.ReadAll(r.Body)
		e.check(err)
		r.Body = io.NopCloser(bytes.NewReader(body))
		close(arrived)
		<-release
		gate.ForwardUnseen(r, forward)
		close(done)
		gate.Drop()
	})
	e.dispatch("web", "r2", text("b"))
	<-arrived
	testkit.Must(e.t, syscall.Kill(leader.Pid(), syscall.SIGSTOP))
	leaderGate.Set(nil)
	nextGate := e.newGate()
	e.agent = e.startBehind(nextGate, elect)
	e.dispatch("web", "r3", text("c"))
	e.awaitHealthy("web", "r3")
	before := len(writesOf(leaderGate))
	testkit.Must(e.t, syscall.Kill(leader.Pid(), syscall.SIGCONT))
	close(release)
	<-done
	select {
	case <-leader.Done():
	case <-time.After(waitTimeout):
		e.t.Error("an agent that has lost its lease keeps running")
	}
	if writes := writesOf(leaderGate)[before:]; len(writes) > 0 {
		e.t.Errorf("an agent that has lost its lease wrote: %q", writes)
	}
	e.eventually("the stale write is repaired", func() string {
		if config := e.config("web-config"); config == nil || config.Data["text"] != "c" {
			return pretty(config)
		}
		return ""
	})
	e.wantPlain("web", "c", "after a stopped leader")
}

// maxNotificationsWithTwoAgents allows each agent to repeat its notification after a conflict with the other.
const maxNotificationsWithTwoAgents = 4

// Running two agents without leader election causes extra writes and notifications, but they must converge on the same
// result.
func TestTwoAgentsWithoutLeaderElection(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	otherGate := e.newGate()
	e.startBehind(otherGate)
	e.awaitLog("Starting workers")
	for _, name := range []string{"one", "two", "three"} {
		e.create(e.fullComponent(name, "r1", "a"))
		e.awaitHealthy(name, "r1")
		e.wantEffects(name, "create", "two agents")
		e.wantNotified(name, "create", "two agents", maxNotificationsWithTwoAgents)
		e.dispatch(name, "r2", e.fullProperties("b"))
		e.awaitHealthy(name, "r2")
		e.wantEffects(name, "upgrade", "two agents")
		e.wantNotified(name, "upgrade", "two agents", maxNotificationsWithTwoAgents)
	}
	e.awaitIdle(e.gate, otherGate)
	for _, name := range []string{"one", "two", "three"} {
		e.delete(name)
		e.awaitGone(name)
		e.wantEffects(name, "delete", "two agents")
		e.wantNotified(name, "delete", "two agents", maxNotificationsWithTwoAgents)
	}
}

// awaitIdle waits until no agent has written for three seconds.
func (e *testEnv) awaitIdle(gates ...*gate.Gate) {
	e.t.Helper()
	last, since := -1, time.Now()
	e.eventually("the agents are idle for 3 s", func() string {
		writes := 0
		for _, g := range gates {
			writes += len(writesOf(g))
		}
		if writes != last {
			last, since = writes, time.Now()
		}
		if time.Since(since) < 3*time.Second {
			return e.mostFrequent()
		}
		return ""
	})
}
