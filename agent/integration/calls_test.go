package integration_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync"
)

// denied is how an API server refuses a request for lack of a right.
const denied = `{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "Forbidden", "code": 403, "message": "it is forbidden: User \"agent\" cannot do it"}`

// callLog counts the agent's writing API calls, events left out: they are made behind its back, and lost when there are too many.
type callLog struct {
	mutex sync.Mutex
	calls []string
	// cut is set where the agent is cut off after so many writes more.
	cut  bool
	left int
	// refuse, if any, tells the requests that fail without being made.
	refuse func(*http.Request) bool
	// answer, if any, gives the status that a request is answered with in place of the API server, or 0.
	answer func(*http.Request) int
	// watches end those that were begun.
	watches []context.CancelFunc
}

// cutWatches ends all watches, as a connection that breaks does.
func (c *callLog) cutWatches() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, end := range c.watches {
		end()
	}
	c.watches = nil
}

// breakable is request, so that cutWatches ends it if it is a watch.
func (c *callLog) breakable(request *http.Request) *http.Request {
	if !request.URL.Query().Has("watch") {
		return request
	}
	ctx, end := context.WithCancel(request.Context())
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.watches = append(c.watches, end)
	return request.WithContext(ctx)
}

// answerSome answers the requests for which some gives an HTTP status.
func (c *callLog) answerSome(some func(*http.Request) int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.answer = some
}

func (c *callLog) answered(request *http.Request) int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.answer == nil {
		return 0
	}
	return c.answer(request)
}

// refuseSome lets the requests fail that some tells.
func (c *callLog) refuseSome(some func(*http.Request) bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.refuse = some
}

func (c *callLog) isRefused(request *http.Request) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.refuse != nil && c.refuse(request)
}

func (c *callLog) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if c.isCut() { // a process that has ended makes no calls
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
		if status := c.answered(request); status != 0 {
			response := &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody, Request: request}
			if status == http.StatusForbidden {
				response.Header.Set("Content-Type", "application/json")
				response.Body = io.NopCloser(strings.NewReader(denied))
			}
			return response, nil
		}
		response, err := next.RoundTrip(c.breakable(request))
		if err != nil || !isWrite(request) || !c.countDown() {
			return response, err
		}
		_, _ = io.Copy(io.Discard, response.Body)
		_ = response.Body.Close()
		return nil, errCut
	})
}

func isWrite(request *http.Request) bool {
	ofEvents := strings.HasSuffix(request.URL.Path, "/events") || strings.Contains(request.URL.Path, "/events/")
	return request.Method != http.MethodGet && !ofEvents
}

// take gives the calls since the last take.
func (c *callLog) take() []string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	taken := c.calls
	c.calls = nil
	return taken
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
