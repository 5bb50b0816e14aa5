package webhook

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/time/rate"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	// Path is where the receiver listens.
	Path = "/push"
	// maxBody bounds a request, and maxConcurrent the requests whose bodies are in memory.
	maxBody       = 5 << 20
	maxConcurrent = 16
	// timeout bounds reading a request, and marking its Spaces. The hosts give up after about ten seconds.
	timeout = 10 * time.Second
)

// Setup serves the receiver at an address. Each file in the directory secrets has one secret that is accepted.
func Setup(mgr ctrl.Manager, address, secrets string) error {
	keys := &keyring{dir: secrets, now: time.Now}
	if _, err := keys.current(); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("POST "+Path, newReceiver(keys, marker{hubClient: mgr.GetClient()}.mark))
	server := &http.Server{Addr: address, Handler: mux, ReadTimeout: timeout, WriteTimeout: 3 * timeout, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10}
	shutdown := timeout
	if err := mgr.Add(&manager.Server{Name: "webhook", Server: server, ShutdownTimeout: &shutdown}); err != nil {
		return fmt.Errorf("adding the webhook receiver: %w", err)
	}
	return nil
}

type receiver struct {
	keys *keyring
	// mark returns how many Spaces follow what was pushed.
	mark  func(context.Context, push) (int, error)
	slots chan struct{}
	// Requests without a valid signature count only toward the higher limit.
	requests, pushes *rate.Limiter
}

func newReceiver(keys *keyring, mark func(context.Context, push) (int, error)) *receiver {
	return &receiver{keys: keys, mark: mark, slots: make(chan struct{}, maxConcurrent), requests: rate.NewLimiter(100, 200), pushes: rate.NewLimiter(5, 50)}
}

// ServeHTTP answers in plain text, which the hosts show in their logs of deliveries.
func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	code, text := r.handle(w, request)
	if code == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "1")
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(code)
	_, _ = fmt.Fprintln(w, text)
}

func (r *receiver) handle(w http.ResponseWriter, request *http.Request) (code int, text string) {
	const tooMany, tooLarge = "too many requests: the next poll finds the push", "the request is larger than 5 MiB: the next poll finds the push"
	ctx, cancel := context.WithTimeout(request.Context(), timeout)
	defer cancel()
	log := ctrl.LoggerFrom(ctx).WithName("webhook")
	// 1. Bound the request.
	if request.ContentLength > maxBody {
		return http.StatusRequestEntityTooLarge, tooLarge
	}
	if !r.requests.Allow() {
		return http.StatusTooManyRequests, tooMany
	}
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	default:
		return http.StatusTooManyRequests, tooMany
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, request.Body, maxBody))
	if errors.As(err, new(*http.MaxBytesError)) {
		return http.StatusRequestEntityTooLarge, tooLarge
	} else if err != nil {
		return http.StatusBadRequest, "the request is incomplete"
	}
	// 2. Verify it before anything is decoded.
	secrets, err := r.keys.current()
	if err != nil {
		log.Error(err, "Cannot verify a webhook")
		return http.StatusInternalServerError, "the hub cannot read its secrets: see its log"
	}
	if !isAuthentic(request.Header, body, secrets, r.keys.now()) {
		return http.StatusUnauthorized, "the signature is missing or wrong: set the webhook's secret to one of the hub's"
	}
	if !isPush(request.Header) {
		return http.StatusOK, "ignored: only push events cause a fetch"
	}
	if !r.pushes.Allow() {
		return http.StatusTooManyRequests, tooMany
	}
	pushed, err := decode(request.Header, body)
	if err != nil {
		return http.StatusBadRequest, err.Error()
	}
	// 3. Notify the leader.
	count, err := r.mark(ctx, pushed)
	switch {
	case err != nil:
		log.Error(err, "Cannot announce a push")
		return http.StatusServiceUnavailable, "the hub cannot announce the push: see its log"
	case count == 0:
		return http.StatusOK, "ignored: no Space follows this branch or tag of the repository"
	}
	return http.StatusAccepted, "the hub fetches the repository"
}
