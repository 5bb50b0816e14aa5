// Package outbound makes the HTTP requests that a workflow asks the agent for. Their addresses come from whoever writes a
// Component, so they are bounded in where they go and in what they bring back.
package outbound

import (
	"io"
	"net/http"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

// ErrTooLarge says that an answer has more bytes than are allowed.
var ErrTooLarge = outbound.ErrTooLarge

// Options of a client.
type Options = outbound.Options

// NewClient makes a client that keeps no connections open. An error says that CA holds no certificate.
func NewClient(options Options) (*http.Client, error) { return outbound.NewClient(options) }

// ReadAll reads at most limit bytes; ErrTooLarge says that there are more.
func ReadAll(body io.Reader, limit int64) ([]byte, error) { return outbound.ReadAll(body, limit) }
