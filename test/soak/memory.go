package main

import (
	"os"
	"time"

	"wheelwright.dev/wheelwright/test/resident"
)

// memory holds the peak resident memory of each half, in bytes.
type memory struct{ first, second uint64 }

// during runs work, and records the peak resident memory in peak unless it is nil.
func (*memory) during(peak *uint64, work func() error) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-ticker.C:
			current, err := resident.WithChildren(os.Getpid())
			if err != nil {
				return err
			}
			if peak != nil {
				*peak = max(*peak, current)
			}
		}
	}
}
