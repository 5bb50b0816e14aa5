// Package outbound provides the HTTP client for workflow steps. Component authors control the URLs, so destinations and
// response sizes are restricted. Start at NewClient.
package outbound

import (
	"io"
	"net/http"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

// ErrTooLarge is returned if a response exceeds the size limit.
var ErrTooLarge = outbound.ErrTooLarge

// Options configures a client.
type Options = outbound.Options

// NewClient returns a client without keep-alives. It fails if CA contains no certificate.
func NewClient(options Options) (*http.Client, error) { return outbound.NewClient(options) }

// ReadAll reads at most limit bytes, and returns ErrTooLarge if there are more.
func ReadAll(body io.Reader, limit int64) ([]byte, error) { return outbound.ReadAll(body, limit) }
