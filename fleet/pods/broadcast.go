package pods

import "sync"

// broadcast notifies all waiters of a change.
type broadcast struct {
	mu      sync.Mutex
	changed chan struct{}
}

// next returns a channel that is closed on the next change. Call it before reading the state to avoid missing a change.
func (b *broadcast) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed == nil {
		b.changed = make(chan struct{})
	}
	return b.changed
}

func (b *broadcast) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}
