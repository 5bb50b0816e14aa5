package fault

import (
	"sync"
	"time"
)

// heldEvent pauses an event by withholding the response to its notification.
type heldEvent struct {
	env     *testEnv
	arrived chan struct{}
	release chan struct{}
	once    sync.Once
}

// hold pauses the next event. All notifications block until resume.
func (e *testEnv) hold() *heldEvent {
	h := &heldEvent{env: e, arrived: make(chan struct{}), release: make(chan struct{})}
	e.receiver.set(func(respond func()) {
		h.once.Do(func() { close(h.arrived) })
		<-h.release
		respond()
	})
	e.t.Cleanup(h.resume)
	return h
}

func (h *heldEvent) await() {
	h.env.t.Helper()
	select {
	case <-h.arrived:
	case <-time.After(waitTimeout):
		h.env.t.Fatal("timed out waiting for a notification")
	}
}

func (h *heldEvent) resume() {
	select {
	case <-h.release:
	default:
		close(h.release)
	}
	h.env.receiver.set(nil)
}
