package drift

import "time"

// Recurring drift is corrected immediately at first, and then with exponential backoff. Two controllers that want
// different values would otherwise overwrite each other in a hot loop.
const (
	promptCorrections = 10
	firstPause        = time.Second
	maxPause          = 5 * time.Minute
	// resetAfter is how long an object must stay intact, beyond the pauses, until corrections are counted from zero.
	resetAfter = time.Minute
)

// Backoff counts the consecutive corrections of one object. The zero value has none.
type Backoff struct {
	corrections int
	last        time.Time
}

// Pause is the minimum time between the last correction and the next one.
func (b Backoff) Pause() time.Duration {
	if b.corrections <= promptCorrections {
		return 0
	}
	return min(firstPause<<min(b.corrections-promptCorrections-1, 10), maxPause)
}

// Remaining is how long the next correction must still wait, or 0.
func (b Backoff) Remaining(now time.Time) time.Duration {
	return max(b.last.Add(b.Pause()).Sub(now), 0)
}

// Next returns the backoff after one more correction.
func (b Backoff) Next(now time.Time) Backoff {
	if now.Sub(b.last) > 2*b.Pause()+resetAfter {
		return Backoff{corrections: 1, last: now}
	}
	return Backoff{corrections: b.corrections + 1, last: now}
}
