package leader

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestGuard(t *testing.T) {
	now := time.Unix(1000, 0)
	status := http.StatusOK
	guard := NewGuard("agent", 10*time.Second)
	guard.now = func() time.Time { return now }
	transport := guard.Wrap(roundTripper(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(""))}, nil
	}))
	do := func(method, path string) error {
		response, err := transport.RoundTrip(httptest.NewRequest(method, "https://spoke"+path, nil))
		if response != nil {
			_ = response.Body.Close()
		}
		return err
	}
	const lease, other = "/apis/coordination.k8s.io/v1/namespaces/system/leases/agent", "/api/v1/namespaces/shop/configmaps/web"
	for _, step := range []struct {
		name         string
		after        time.Duration
		method, path string
		status       int
		refused      bool
	}{
		{"before any lease", 0, "PATCH", other, 200, false},
		{"lease created", 0, "POST", strings.TrimSuffix(lease, "/agent"), 201, false},
		{"write while held", 9 * time.Second, "PATCH", other, 200, false},
		{"lease renewed", 0, "PUT", lease, 200, false},
		{"write after renewal", 9 * time.Second, "DELETE", other, 200, false},
		{"renewal rejected", 0, "PUT", lease, 409, false},
		{"write after expiry", time.Second, "PATCH", other, 200, true},
		{"read after expiry", 0, "GET", other, 200, false},
		{"write long after expiry", time.Hour, "POST", other, 200, true},
		{"lease reacquired", 0, "PUT", lease, 200, false},
		{"write after reacquiring", time.Second, "POST", other, 200, false},
	} {
		now, status = now.Add(step.after), step.status
		if err := do(step.method, step.path); errors.Is(err, errNotLeading) != step.refused {
			t.Errorf("%s: got %v, want refused=%v", step.name, err, step.refused)
		}
	}
}
