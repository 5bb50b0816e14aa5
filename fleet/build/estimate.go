package build

import (
	"fmt"
	"time"
)

// The processor time of a first build on a 2 GHz Xeon.
const (
	compileTime = 400 * time.Millisecond // per package
	linkTime    = 8 * time.Second        // per program
)

// maxParallel is roughly the parallelism that the import graph allows.
const maxParallel = 8

// estimate returns the duration of a build before it has started.
func estimate(packages, programs, cores int) time.Duration {
	return time.Duration(packages)*compileTime/time.Duration(min(cores, maxParallel)) + time.Duration(programs)*linkTime/time.Duration(min(cores, programs))
}

// remaining corrects an estimate by the observed rate, which includes the speed and the load of this machine. The rate counts more as
// the build proceeds, because the first packages are small.
func remaining(expected, elapsed time.Duration, done, total int) time.Duration {
	share := float64(done) / float64(total)
	weight := min(2*share, 1)
	whole := (1-weight)*float64(expected) + weight*float64(elapsed)/share
	return time.Duration(whole * (1 - share))
}

// about formats a duration as a rough estimate.
func about(duration time.Duration) string {
	switch {
	case duration < time.Minute:
		return "less than a minute"
	case duration < 90*time.Second:
		return "about a minute"
	}
	return fmt.Sprintf("about %d minutes", duration.Round(time.Minute)/time.Minute)
}
