package integration_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync"
)

// denied is the API server's response to an RBAC denial.
const denied = `{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "Forbidden", "code": 403, "message": "it is forbidden: User \"agent\" cannot do it"}`

// callLog records the agent's API writes and injects faults. Events are excluded, because they are sent asynchronously
// and may be dropped.
type callLog struct {
	mutex sync.Mutex
	calls []string
	// cut is set if the agent is cut off after writesLeft more writes.
	cut        bool
	writesLeft int
	// refuse, if set, selects requests that fail without being sent.
	refuse func(*http.Request) bool
	// stub, if set, returns the HTTP status of a fake response, or 0 to send the request.
	stub func(*http.Request) int
	// watches cancel the started watch requests.
	watches []context.CancelFunc
}

// cutWatches cancels all watches, as a broken connection does.
func (c *callLog) cutWatches() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, cancel := range c.watches {
		cancel()
	}
	c.watches = nil
}

// trackWatch makes a watch request cancelable by cutWatches.
func (c *callLog) trackWatch(request *http.Request) *http.Request {
	if !request.URL.Query().Has("watch") {
		return request
	}
	ctx, cancel := context.WithCancel(request.Context())
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.watches = append(c.watches, cancel)
	return request.WithContext(ctx)
}

// stubResponses fakes the response to each request for which statusOf returns a nonzero HTTP status.
func (c *callLog) stubResponses(statusOf func(*http.Request) int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.stub = statusOf
}

func (c *callLog) stubbedStatus(request *http.Request) int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.stub == nil {
		return 0
	}
	return c.stub(request)
}

// failRequests makes the matching requests fail.
func (c *callLog) failRequests(match func(*http.Request) bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.refuse = match
}

func (c *callLog) isRefused(request *http.Request) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.refuse != nil && c.refuse(request)
}

func (c *callLog) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if c.isCut() { // a dead process makes no calls
			return nil, errCut
		}
		if isWrite(request) {
			c.mutex.Lock()
			c.calls = append(c.calls, request.Method+" "+request.URL.Path)
			c.mutex.Unlock()
		}
		if c.isRefused(request) {
			return nil, errCut
		}
		if status := c.stubbedStatus(request); status != 0 {
			response := &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody, Request: request}
			if status == http.StatusForbidden {
				response.Header.Set("Content-Type", "application/json")
				response.Body = io.NopCloser(strings.NewReader(denied))
			}
			return response, nil
		}
		response, err := next.RoundTrip(c.trackWatch(request))
		if err != nil || !isWrite(request) || !c.countDown() {
			return response, err
		}
		_, _ = io.Copy(io.Discard, response.Body)
		_ = response.Body.Close()
		return nil, errCut
	})
}

func isWrite(request *http.Request) bool {
	isEvent := strings.HasSuffix(request.URL.Path, "/events") || strings.Contains(request.URL.Path, "/events/")
	return request.Method != http.MethodGet && !isEvent
}

// take returns and clears the recorded calls.
func (c *callLog) take() []string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	taken := c.calls
	c.calls = nil
	return taken
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
