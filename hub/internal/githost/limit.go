package githost

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// GitHub allows 80 requests a minute that create content, which is the lowest limit of the three providers.
	requestsPerSecond = 1
	requestBurst      = 20
	// defaultWait is what GitHub asks for if a response names no time, and maxWait bounds the time that a response can name.
	defaultWait = time.Minute
	maxWait     = time.Hour
	// unreachableFor is how long requests fail fast after one got no response, so that a silent server does not occupy all workers.
	unreachableFor = 15 * time.Second
)

// RateLimitError means that the server accepts no request until a time.
type RateLimitError struct {
	Host  string
	Until time.Time
}

func (e *RateLimitError) Error() string {
	return fmt.Sprintf("the rate limit of %s is exhausted until %s", e.Host, e.Until.UTC().Format(time.RFC3339))
}

// limit paces the requests of one account on one server. It is safe for concurrent use.
type limit struct {
	pace *rate.Limiter
	now  func() time.Time

	mutex sync.Mutex
	// cause is the error returned while requests are blocked.
	cause error
	until time.Time
}

func newLimit() *limit {
	return &limit{pace: rate.NewLimiter(requestsPerSecond, requestBurst), now: time.Now}
}

// wait blocks until a request may be sent, or returns an error if requests are blocked.
func (l *limit) wait(ctx context.Context) error {
	if err := l.blocked(); err != nil {
		return err
	}
	if err := l.pace.Wait(ctx); err != nil {
		return err
	}
	return l.blocked()
}

func (l *limit) blocked() error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.now().Before(l.until) {
		return l.cause
	}
	return nil
}

func (l *limit) block(until time.Time, cause error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if until.After(l.until) {
		l.until, l.cause = until, cause
	}
}

func (l *limit) markUnreachable(cause error) { l.block(l.now().Add(unreachableFor), cause) }

// observeResponse returns an error if a response, even a successful one, says that the limit is exhausted. failure is nil for a success.
func (l *limit) observeResponse(host string, header http.Header, failure *responseError) *RateLimitError {
	wait, isLimited := waitOf(header, failure, l.now())
	if !isLimited {
		return nil
	}
	limited := &RateLimitError{Host: host, Until: l.now().Add(min(max(wait, time.Second), maxWait))}
	l.block(limited.Until, limited)
	return limited
}

// waitOf reads Retry-After, GitHub's X-RateLimit headers and GitLab's RateLimit headers.
func waitOf(header http.Header, failure *responseError, now time.Time) (wait time.Duration, isLimited bool) {
	if date, err := http.ParseTime(header.Get("Date")); err == nil { // use the server's clock
		now = date
	}
	if after := header.Get("Retry-After"); after != "" && failure != nil {
		if seconds, err := strconv.ParseUint(after, 10, 31); err == nil {
			return time.Duration(seconds) * time.Second, true
		}
		if date, err := http.ParseTime(after); err == nil {
			return date.Sub(now), true
		}
		return defaultWait, true
	}
	if cmp.Or(header.Get("X-RateLimit-Remaining"), header.Get("RateLimit-Remaining")) == "0" {
		if reset, err := strconv.ParseInt(cmp.Or(header.Get("X-RateLimit-Reset"), header.Get("RateLimit-Reset")), 10, 64); err == nil {
			return time.Unix(reset, 0).Sub(now), true
		}
		return defaultWait, true
	}
	if failure == nil {
		return 0, false
	}
	// Only the message distinguishes GitHub's secondary limits from a missing permission.
	isSecondary := failure.code == http.StatusForbidden && strings.Contains(strings.ToLower(failure.message), "rate limit")
	return defaultWait, isSecondary || failure.code == http.StatusTooManyRequests
}
