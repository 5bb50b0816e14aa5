package helm

import (
	"context"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"k8s.io/client-go/rest"
)

// AllowNoPreparation lets a test reach the limit of an operation without waiting for minutes.
func (h *Helm) AllowNoPreparation() { h.preparation = 0 }

// RetryEvery replaces the backoff of managed steps with a fixed delay.
func (h *Helm) RetryEvery(delay time.Duration) {
	h.retryDelay = func(int, time.Duration) time.Duration { return delay }
}

var RetryDelay, ParseRetryAfter = retryDelay, parseRetryAfter

// Configuration returns a plain Helm configuration, without this package's adjustments.
func Configuration(ctx context.Context, config *rest.Config, namespace string) (*action.Configuration, error) {
	plain, _, err := newConfiguration(ctx, config, namespace, func(string, ...any) {})
	return plain, err
}
