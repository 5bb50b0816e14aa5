package commands

// Exit codes of commands with a yes-or-no result, such as `wheel def diff` (which follows diff), `wheel why`, `wheel
// health` and `wheel rollout status`.
const (
	exitDifferent  = 1
	exitNotHealthy = 1
	exitUnknown    = 2
	exitOffline    = 3
)

// exitError is an error with a specific exit code.
type exitError struct {
	code int
	// err is nil if the command has already printed its result.
	err error
}

// Error returns the message to print, or "".
func (e *exitError) Error() string {
	if e.err == nil {
		return ""
	}
	return e.err.Error()
}

// Unwrap returns the underlying error.
func (e *exitError) Unwrap() error { return e.err }
