package outbound

import (
	"context"
	"net/http"
	"net/url"
)

type checkKey struct{}

// WithCheck returns a context whose requests must pass a check. It serves libraries that share one transport among all callers.
func WithCheck(ctx context.Context, check func(*url.URL) error) context.Context {
	return context.WithValue(ctx, checkKey{}, check)
}

// Check applies the check in the context of a request, if there is one. A transport calls it, so that it also sees redirects.
func Check(request *http.Request) error {
	if check, ok := request.Context().Value(checkKey{}).(func(*url.URL) error); ok {
		return check(request.URL)
	}
	return nil
}
