package engine_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Redacting Secret values in the stored note must not repeat the request.
func TestRequestWithSecretIsSentOnce(t *testing.T) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "ticket-%d", requests.Add(1)) }))
	defer server.Close()
	f := newFlow(t, block(`{type: "call", properties: token: "abc"}`))
	f.steps["call"] = fmt.Sprintf(`
		import "vela/http"
		parameter: token: string
		post: http.#HTTPDo & {$params: {method: "POST", url: %q, request: header: Authorization: "Bearer \(parameter.token)"}}
		wait: {#do: "refresh"}
		$returns: ticket: post.$returns.body
	`, server.URL)
	f.stubs["refresh"] = doneAfter(3, nil)
	for range 3 {
		f.pass()
		for key, note := range f.change.Run.Steps[0].Notes {
			f.change.Run.Steps[0].Notes[key] = strings.ReplaceAll(note, "abc", "[redacted]")
		}
	}
	wantPhase(t, *f.change.Run, workflow.PhaseSucceeded)
	if ticket := string(f.change.Run.Steps[0].Returns["ticket"].Raw); requests.Load() != 1 || ticket != `"ticket-1"` {
		t.Errorf("the ticket is %s after %d requests", ticket, requests.Load())
	}
}

// A response that is too large to cache must not cause a second request.
func TestRequestWithLargeResponseIsSentOnce(t *testing.T) {
	for wait, want := range map[string]workflow.Phase{"": workflow.PhaseSucceeded, `wait: {#do: "refresh"}`: workflow.PhaseFailed} {
		var requests atomic.Int64
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			fmt.Fprint(w, strings.Repeat("x", 20<<10))
		}))
		f := newFlow(t, block(`{type: "call"}`))
		f.steps["call"] = fmt.Sprintf("import \"vela/http\"\npost: http.#HTTPDo & {$params: {method: \"POST\", url: %q}}\n%s", server.URL, wait)
		f.stubs["refresh"] = doneAfter(3, nil)
		result := f.finish()
		wantPhase(t, result.Run, want)
		if want == workflow.PhaseFailed {
			wantMessage(t, result.Run.Message, "at most 16384 are kept")
		}
		if requests.Load() != 1 {
			t.Errorf("%d requests were made", requests.Load())
		}
		server.Close()
	}
}

// A request may take effect even if its response is lost.
func TestRequestWithoutResponseIsSentOnce(t *testing.T) {
	late := func(_ http.ResponseWriter, request *http.Request) { <-request.Context().Done() }
	broken := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	for name, test := range map[string]struct {
		method  string
		handler http.HandlerFunc
		want    int64
	}{
		"timeout":                     {"POST", late, 1},
		"the connection breaks":       {"POST", broken, 1},
		"the request may be repeated": {"GET", broken, 3},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
				requests.Add(1)
				test.handler(w, request)
			}))
			defer server.Close()
			f := newFlow(t, block(`{type: "call", retries: 2}`))
			f.steps["call"] = fmt.Sprintf(
				"import \"vela/http\"\ncall: http.#HTTPDo & {$params: {method: %q, url: %q, request: timeout: \"2s\"}}", test.method, server.URL)
			wantPhase(t, f.finish().Run, workflow.PhaseFailed)
			if requests.Load() != test.want {
				t.Errorf("%d requests were made, want %d", requests.Load(), test.want)
			}
		})
	}
}
