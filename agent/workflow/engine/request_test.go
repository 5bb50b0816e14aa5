package engine_test

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// requestTemplates has an HTTP step for each provider package. #HTTPDo of vela/op cannot be evaluated.
var requestTemplates = map[string]string{
	"http":    "import \"vela/http\"\nparameter: url: string\ncall: http.#HTTPDo & {$params: {method: \"GET\", url: parameter.url, request: timeout: \"1h\"}}",
	"op":      "parameter: url: string\ncall: {#do: \"do\", #provider: \"op\", method: \"GET\", url: parameter.url, request: timeout: \"1h\"}",
	"metrics": "import \"vela/metrics\"\nparameter: url: string\ncall: metrics.#PromCheck & {$params: {query: \"up\", metricEndpoint: parameter.url, condition: \">0\"}}",
}

// Requests run inside a reconcile, so a server must not be able to block the agent or exhaust its memory.
func TestStepRequestLimits(t *testing.T) {
	for name, tc := range map[string]struct {
		handler http.HandlerFunc
		url     string
		want    string
	}{
		"no answer":       {handler: silent, want: "did not finish"},
		"an endless body": {handler: endless, want: "too large"},
		"link-local":      {url: "http://169.254.169.254/latest/meta-data", want: "link-local"},
	} {
		for format, template := range requestTemplates {
			t.Run(name+" by "+format, func(t *testing.T) {
				server := httptest.NewServer(tc.handler)
				defer server.Close()
				f := newFlow(t, block(fmt.Sprintf(`{type: "call", retries: 0, properties: url: %q}`, cmp.Or(tc.url, server.URL))))
				f.steps["call"] = template
				result, err := f.engineWith(f.workers, 2*time.Second).Run(t.Context(), f.change)
				if err != nil {
					t.Fatal(err)
				}
				wantPhase(t, result.Run, workflow.PhaseFailed)
				wantMessage(t, result.Run.Message, tc.want)
			})
		}
	}
}

func silent(_ http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // the server detects a closed connection only after reading the body
	<-r.Context().Done()
}

func endless(w http.ResponseWriter, _ *http.Request) {
	for chunk := strings.Repeat("x", 64<<10); ; {
		if _, err := io.WriteString(w, chunk); err != nil {
			return
		}
	}
}
