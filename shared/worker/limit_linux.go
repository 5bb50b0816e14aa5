//go:build linux && !race

package worker

import (
	"os"

	"golang.org/x/sys/unix"
)

// dataReserve allows for memory that the Go runtime maps but does not use.
const dataReserve = 512 << 20

// limitData makes the kernel reject huge allocations that would occur between two polls of exitAbove. It is best
// effort.
func limitData(memory uint64) {
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0) // make the OOM killer prefer workers
	bound := memory + dataReserve
	_ = unix.Setrlimit(unix.RLIMIT_DATA, &unix.Rlimit{Cur: bound, Max: bound})
}
