//go:build !linux || race

package worker

// limitData is a no-op, which leaves the limit to exitAbove. Only Linux accounts for all writable memory, and the race
// detector needs far more of it than the program.
func limitData(uint64) {}
