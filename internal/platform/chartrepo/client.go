package chartrepo

import (
	"fmt"
	"net/http"
)

// OCIPrefix starts the reference of a chart in a registry.
const OCIPrefix = "oci://"

// Client downloads from one repository or registry. The context of each call bounds its duration.
type Client struct {
	HTTP *http.Client
	// Username and Password are sent only to the host of the repository or registry.
	Username, Password string
	// PlainHTTP reports whether a registry is contacted without TLS.
	PlainHTTP func(host string) bool
	// MaxChartSize bounds an archive, in bytes.
	MaxChartSize int64
}

// InvalidError reports an invalid chart reference. Retrying does not help.
type InvalidError struct{ Err error }

func (e InvalidError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e InvalidError) Unwrap() error { return e.Err }

func invalid(format string, args ...any) error { return InvalidError{fmt.Errorf(format, args...)} }
