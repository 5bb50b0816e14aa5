package pods

import "time"

// Restarts follow the kubelet's policy: the first is immediate, later ones back off exponentially, and a long enough
// run resets the backoff. The delays are shorter than the kubelet's to keep tests and demos fast.
const (
	initialBackoff    = time.Second
	maxBackoff        = 30 * time.Second
	backoffResetAfter = 30 * time.Second
)

// backoff computes the restart delays of one pod.
type backoff struct{ delay time.Duration }

// next returns how long to wait after a run of the given length.
func (b *backoff) next(uptime time.Duration) time.Duration {
	if uptime >= backoffResetAfter {
		b.delay = 0
	}
	wait := b.delay
	b.delay = min(maxBackoff, max(initialBackoff, 2*b.delay))
	return wait
}
