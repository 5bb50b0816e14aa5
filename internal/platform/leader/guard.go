package leader

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"time"
)

// errNotLeading is returned for writes after the lease has expired.
var errNotLeading = errors.New("the lease was not renewed in time, and another replica may be the leader: refusing to write")

// Guard rejects the writes of a replica whose lease has expired. Leader election stops that replica only when it next
// runs. A process that was suspended or starved of CPU would first finish its pending writes, and undo the new leader's
// work.
type Guard struct {
	// lease is the suffix of the lease's URL path.
	lease string
	// valid is how long the lease is trusted after a renewal starts. It must be shorter than the time after which other
	// replicas take over.
	valid time.Duration
	now   func() time.Time

	mutex   sync.Mutex
	renewed time.Time
}

// NewGuard returns a Guard for the named lease. It allows all writes until the lease is first acquired.
func NewGuard(lease string, valid time.Duration) *Guard {
	return &Guard{lease: "/leases/" + lease, valid: valid, now: time.Now}
}

// Wrap guards a transport. Clients that bypass it are not guarded.
func (g *Guard) Wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if request.Method == http.MethodGet {
			return next.RoundTrip(request)
		}
		if !g.isLeaseWrite(request) {
			if g.isExpired() {
				return nil, errNotLeading
			}
			return next.RoundTrip(request)
		}
		start := g.now() // conservative: other replicas count from when the API server stores it
		response, err := next.RoundTrip(request)
		if err == nil && response.StatusCode < http.StatusMultipleChoices {
			g.renew(start)
		}
		return response, err
	})
}

// isLeaseWrite reports whether a request updates or creates the lease.
func (g *Guard) isLeaseWrite(request *http.Request) bool {
	path := request.URL.Path
	return strings.HasSuffix(path, g.lease) || request.Method == http.MethodPost && strings.HasSuffix(path, "/leases")
}

func (g *Guard) isExpired() bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	now := g.now()
	// The monotonic clock stops during suspend, and the wall clock can be adjusted, so use the larger age.
	age := max(now.Sub(g.renewed), now.Round(0).Sub(g.renewed.Round(0)))
	return !g.renewed.IsZero() && age >= g.valid
}

func (g *Guard) renew(start time.Time) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if start.After(g.renewed) {
		g.renewed = start
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
