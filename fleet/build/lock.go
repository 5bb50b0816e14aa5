package build

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// lockPoll is how often a busy lock is tried again: the kernel has no way to wait for a file
// lock that a context could interrupt.
const lockPoll = 250 * time.Millisecond

// lock acquires the file lock at path, waiting for other processes, and returns a function that releases it. The kernel
// releases it if the process is killed.
func lock(ctx context.Context, path string, out io.Writer) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	defer func() {
		if err != nil {
			file.Close()
		}
	}()
	announced := false
	for {
		err := posix.TryLock(file)
		if err == nil {
			return func() { file.Close() }, nil
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR) {
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		if !announced {
			fmt.Fprintln(out, "Waiting for another process that builds the same thing.")
			announced = true
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the build that holds %s: %w", path, ctx.Err())
		case <-time.After(lockPoll):
		}
	}
}
