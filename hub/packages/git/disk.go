package git

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

const (
	// maxTotalSize bounds the disk usage of all clones, and maxCloneSize that of one, in bytes. They are checked
	// periodically during a fetch, and the volume has headroom for the overshoot.
	maxTotalSize = 1536 << 20
	maxCloneSize = 768 << 20
)

// ErrTooLarge means that a repository exceeds the hub's disk or memory limit.
var ErrTooLarge = fmt.Errorf("has more than %d MiB with its history, or takes more than %d MiB of memory, which is too much for the hub: "+
	"put the packages into a repository of their own", maxCloneSize>>20, maxMemory>>20)

var errNoSpace = errors.New("does not fit on disk during other fetches: it is retried")

// limitSize returns a context that is cancelled when a fetch exceeds the disk limits.
func (r *Remote) limitSize(ctx context.Context, dir string) (limited context.Context, stop func()) {
	limited, cancel := context.WithCancelCause(ctx)
	check := func() {
		if sizeOf(dir) > r.pool.maxCloneSize {
			cancel(ErrTooLarge)
		} else if !r.pool.ensureSpace(dir) {
			cancel(errNoSpace)
		}
	}
	check()
	done := make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for {
			select {
			case <-limited.Done():
				return
			case <-ticker.C:
				check()
			}
		}
	}()
	return limited, func() {
		if sizeOf(dir) > r.pool.maxCloneSize { // the fetch may have finished between two checks
			cancel(ErrTooLarge)
		}
		cancel(nil)
		<-done
	}
}

// sizeOf returns the total size of the files in a directory. It ignores files that are deleted concurrently.
func sizeOf(dir string) int64 {
	size := int64(0)
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	})
	return size
}

// ensureSpace evicts unused clones if the total size is over the limit, and reports whether the clone in dir may grow.
// If the total is still too high, the largest clone may not.
func (r *Remotes) ensureSpace(dir string) bool {
	if sizeOf(r.dir) <= r.maxTotalSize {
		return true
	}
	r.mutex.Lock()
	r.opened.Clear() // clones are fetched again on demand
	r.mutex.Unlock()
	clones, err := os.ReadDir(r.dir)
	own, largest, total := int64(0), int64(0), int64(0)
	for _, entry := range clones {
		path := filepath.Join(r.dir, entry.Name())
		size := sizeOf(path)
		if total += size; path == dir {
			own = size
		} else {
			largest = max(largest, size)
		}
	}
	return err == nil && (total <= r.maxTotalSize || own < largest)
}
