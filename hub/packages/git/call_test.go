package git

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-git/go-git/v5/plumbing/storer"
)

func TestLimiterTimesOutOnlyWhenStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimiter(1)
		if err := l.acquire(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := make(chan error, 1)
		go func() { got <- l.acquire(t.Context()) }()
		for range 5 {
			time.Sleep(stallTimeout / 2)
			l.markProgress()
		}
		l.release()
		if err := <-got; err != nil {
			t.Errorf("with progress: %v", err)
		}
		if err := l.acquire(t.Context()); err != ErrBusy {
			t.Errorf("when stalled: got %v, want %v", err, ErrBusy)
		}
	})
}

// A slow transfer does not time out while enough data keeps arriving.
func TestReceivedDataExtendsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		remote, err := newRemotes(t).Get("http://example.com/a", Credentials{})
		if err != nil {
			t.Fatal(err)
		}
		for size, want := range map[int]error{1: context.DeadlineExceeded, 20 << 20: nil} {
			_, err := call(t.Context(), remote, func(ctx context.Context) (any, error) {
				if err := remote.open(); err != nil {
					return nil, err
				}
				writer, err := remote.clone.Storer.(storer.PackfileWriter).PackfileWriter()
				for range 5 {
					_, writeErr := writer.Write(make([]byte, size))
					err = errors.Join(err, writeErr)
					time.Sleep(time.Minute)
				}
				return nil, errors.Join(err, ctx.Err())
			})
			if !errors.Is(err, want) {
				t.Errorf("with %d bytes each minute: got %v, want %v", size, err, want)
			}
			time.Sleep(time.Hour) // outlast timeoutBackoff
		}
	})
}
