package fault

import (
	"net/http"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

// The API server restarts during each event. The test is serial, because the other tests share that server.
func TestAPIServerRestart(t *testing.T) {
	e := newTestEnv(t)
	e.start()
	interruptEvent := func(begin func(), await func()) {
		t.Helper()
		held := e.hold()
		begin()
		held.await()
		testkit.Must(e.t, shared.controlPlane.StopAPIServer(t.Context()))
		held.resume()
		testkit.Must(e.t, shared.controlPlane.StartAPIServer(t.Context()))
		await()
	}
	interruptEvent(func() { e.create(e.fullComponent("db", "r1", "a")) }, func() { e.awaitHealthy("db", "r1") })
	e.wantEffects("db", "create", "API server restarted")
	e.wantNotified("db", "create", "API server restarted", 1)
	interruptEvent(func() { e.dispatch("db", "r2", e.fullProperties("b")) }, func() { e.awaitHealthy("db", "r2") })
	e.wantEffects("db", "upgrade", "API server restarted")
	e.wantNotified("db", "upgrade", "API server restarted", 1)
	interruptEvent(func() { e.delete("db") }, func() { e.awaitGone("db") })
	e.wantEffects("db", "delete", "API server restarted")
	e.wantNotified("db", "delete", "API server restarted", 1)
}

// All connections drop during each event, and new ones fail for five seconds.
func TestNetworkOutage(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	interruptEvent := func(begin func(), await func()) {
		t.Helper()
		held := e.hold()
		begin()
		held.await()
		e.gate.Set(func(http.ResponseWriter, *http.Request, http.Handler) { gate.Drop() })
		e.gate.Cut()
		held.resume()
		before, _ := e.gate.Counts()
		<-time.After(5 * time.Second) // the duration of the outage
		after, _ := e.gate.Counts()
		if tries := after - before; tries > 200 {
			t.Errorf("the agent made %d requests in 5 s without a network", tries)
		}
		e.gate.Set(nil)
		await()
	}
	interruptEvent(func() { e.create(e.fullComponent("db", "r1", "a")) }, func() { e.awaitHealthy("db", "r1") })
	e.wantEffects("db", "create", "network gone")
	e.wantNotified("db", "create", "network gone", 1)
	interruptEvent(func() { e.dispatch("db", "r2", e.fullProperties("b")) }, func() { e.awaitHealthy("db", "r2") })
	e.wantEffects("db", "upgrade", "network gone")
	e.wantNotified("db", "upgrade", "network gone", 1)
	interruptEvent(func() { e.delete("db") }, func() { e.awaitGone("db") })
	e.wantEffects("db", "delete", "network gone")
	e.wantNotified("db", "delete", "network gone", 1)
}
