package drift

import (
	"testing"
	"time"
)

// corrections counts the corrections during a period, if another writer reverts each one after the given delay.
func corrections(within, after time.Duration) int {
	now := time.Unix(0, 0)
	end, count := now.Add(within), 0
	for backoff := (Backoff{}); now.Before(end); count++ {
		backoff = backoff.Next(now)
		now = now.Add(max(after, backoff.Pause()))
	}
	return count
}

func TestBackoffSlowsOnlyFrequentDrift(t *testing.T) {
	for name, test := range map[string]struct {
		within, after   time.Duration
		atLeast, atMost int
	}{
		"immediately, for seconds":   {10 * time.Second, time.Millisecond, promptCorrections, promptCorrections + 5},
		"immediately, for a day":     {24 * time.Hour, time.Millisecond, 280, 310},
		"every 15 seconds, a day":    {24 * time.Hour, 15 * time.Second, 280, 320},
		"every two minutes, an hour": {time.Hour, 2 * time.Minute, 30, 30},
	} {
		if got := corrections(test.within, test.after); got < test.atLeast || got > test.atMost {
			t.Errorf("%s: %d corrections, want %d to %d", name, got, test.atLeast, test.atMost)
		}
	}
}
