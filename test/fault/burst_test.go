package fault

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/test/gate"
)

const (
	// burstLength consecutive requests fail, and then burstGap requests succeed.
	burstLength = 3
	burstGap    = 5
	// maxFaults is the number of failed requests per event. The agent backs off exponentially, so many more would take
	// too long.
	maxFaults = 9
	// maxRequests limits the requests of an event with faults. A retry loop without backoff makes thousands.
	maxRequests = 500
)

// bursts injects fault in bursts, up to maxFaults times.
func bursts(fault gate.Fault) gate.Fault {
	var mutex sync.Mutex
	seen, injected := 0, 0
	return func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		mutex.Lock()
		inject := injected < maxFaults && seen%(burstLength+burstGap) < burstLength
		seen++
		if inject {
			injected++
		}
		mutex.Unlock()
		if inject {
			fault(w, r, forward)
			return
		}
		forward.ServeHTTP(w, r)
	}
}

// respondWithStatus returns a fault that responds with an API error.
func respondWithStatus(code int, reason metav1.StatusReason, retryAfter int) gate.Fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.Header().Set("Content-Type", "application/json")
		if retryAfter > 0 {
			w.Header().Set("Retry-After", strconv.Itoa(retryAfter))
		}
		w.WriteHeader(code)
		status := metav1.Status{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure,
			Code: int32(code), Reason: reason, Message: "injected fault",
		}
		_ = json.NewEncoder(w).Encode(status) // the agent may be gone
	}
}

func drop(http.ResponseWriter, *http.Request, http.Handler) { gate.Drop() }

// truncateResponse forwards a request, and drops the connection halfway through the response.
func truncateResponse(w http.ResponseWriter, r *http.Request, forward http.Handler) {
	if gate.IsWatch(r) {
		gate.Drop()
	}
	recorder := httptest.NewRecorder()
	forward.ServeHTTP(recorder, r)
	for name, values := range recorder.Header() {
		w.Header()[name] = values
	}
	body := recorder.Body.Bytes()
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(recorder.Code)
	_, _ = w.Write(body[:len(body)/2])
	_ = http.NewResponseController(w).Flush()
	gate.Drop()
}

func TestAPIErrorBursts(t *testing.T) {
	for _, tc := range []struct {
		name  string
		fault gate.Fault
	}{
		{"403", respondWithStatus(http.StatusForbidden, metav1.StatusReasonForbidden, 0)},
		{"409", respondWithStatus(http.StatusConflict, metav1.StatusReasonConflict, 0)},
		{"429", respondWithStatus(http.StatusTooManyRequests, metav1.StatusReasonTooManyRequests, 1)},
		{"500", respondWithStatus(http.StatusInternalServerError, metav1.StatusReasonInternalError, 0)},
		{"dropped", drop},
		{"truncated", truncateResponse},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			e := newTestEnv(t)
			e.start()
			e.runWithBursts("create", tc.fault, func() { e.create(e.fullComponent("db", "r1", "a")) }, func() { e.awaitHealthy("db", "r1") })
			e.runWithBursts("upgrade", tc.fault, func() { e.dispatch("db", "r2", e.fullProperties("b")) }, func() { e.awaitHealthy("db", "r2") })
			e.runWithBursts("delete", tc.fault, func() { e.delete("db") }, func() { e.awaitGone("db") })
		})
	}
}

// runWithBursts runs one event with bursts of fault, and checks its effects.
func (e *testEnv) runWithBursts(event string, fault gate.Fault, begin, await func()) {
	e.t.Helper()
	before, _ := e.gate.Counts()
	e.gate.Set(bursts(fault))
	begin()
	await()
	e.gate.Set(nil)
	after, _ := e.gate.Counts()
	e.wantEffects("db", event, "bursts")
	e.wantNotified("db", event, "bursts", 2)
	e.t.Logf("%s: %d requests", event, after-before)
	if requests := after - before; requests > maxRequests {
		e.t.Errorf("the %s event took %d requests, want at most %d: %s", event, requests, maxRequests, e.mostFrequent())
	}
}

// mostFrequent describes the most frequent write.
func (e *testEnv) mostFrequent() string {
	_, writes := e.gate.Counts()
	count, top := map[string]int{}, ""
	for _, write := range writes {
		count[write]++
		if count[write] > count[top] {
			top = write
		}
	}
	return fmt.Sprintf("%d times %s", count[top], top)
}
