package terminal

import (
	"io"
	"time"
)

// slowAfter is the delay before progress is shown.
const slowAfter = 2 * time.Second

// WhileSlow calls run, and shows progress on out if it takes more than two seconds.
func WhileSlow(out io.Writer, name string, run func() error) error {
	return whileSlow(out, slowAfter, name, run)
}

func whileSlow(out io.Writer, after time.Duration, name string, run func() error) error {
	result := make(chan error, 1)
	go func() { result <- run() }()
	timer := time.NewTimer(after)
	defer timer.Stop()
	select {
	case err := <-result:
		return err
	case <-timer.C:
	}
	steps := NewSteps(out)
	defer steps.Close()
	done := steps.Begin(name)
	err := <-result
	done(err)
	return err
}
