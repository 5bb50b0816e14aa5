package build

import (
	"testing"
	"time"
)

func TestEstimateScalesWithPackagesAndCores(t *testing.T) {
	for _, c := range []struct {
		packages, cores int
		want            string
	}{{2000, 1, "about 14 minutes"}, {2000, 2, "about 7 minutes"}, {2000, 64, "about 2 minutes"}, {300, 2, "about a minute"}} {
		if got := about(estimate(c.packages, 3, c.cores)); got != c.want {
			t.Errorf("%d packages on %d cores: got %s, want %s", c.packages, c.cores, got, c.want)
		}
	}
}

func TestRemainingUsesObservedRate(t *testing.T) {
	for _, c := range []struct {
		elapsed time.Duration
		done    int
		want    string
	}{
		{time.Millisecond, 1, "about 6 minutes"},
		{3 * time.Minute, 1000, "about 3 minutes"},
		{10 * time.Minute, 1000, "about 10 minutes"},
		{30 * time.Second, 1000, "less than a minute"},
	} {
		if got := about(remaining(6*time.Minute, c.elapsed, c.done, 2000)); got != c.want {
			t.Errorf("%d packages in %s: got %s, want %s", c.done, c.elapsed, got, c.want)
		}
	}
}
