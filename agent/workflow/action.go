package workflow

import (
	"context"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// Progress is how far an action has come.
type Progress struct {
	Done bool
	// Message says what it waits for.
	Message string
	// RecheckAfter is when to ask again though nothing happens. 0 means that a watch will tell.
	RecheckAfter time.Duration
}

// Request is what an Action is asked for.
type Request struct {
	Identity Identity
	// Parameters are the fields beside #do in the step's template.
	Parameters map[string]any
	// Client acts with the rights that the workflow has.
	Client client.Client
	// Config makes clients of other kinds, with the same rights. It may be nil, and must not be changed.
	Config *rest.Config
	// Chart returns the chart archive that was delivered with the Component. It is nil if there is none.
	Chart func(context.Context) ([]byte, error)
	// Ignored are the fields of objects that actions leave to others.
	Ignored ignore.Fields
	// Warn, if any, publishes a Warning Event about the Component. It may be called after the action has returned.
	Warn func(reason, message string)
	// HasRetryLimit is set if the step has its own retries. The action must then not return a *RetryError.
	HasRetryLimit bool
}

// Outcome is what an Action has come to.
type Outcome struct {
	Progress
	// Returns is what later steps find in context.steps, once it is done.
	Returns map[string]any
}

// Action is what `#do: "name"` without a #provider does. It must not block: what is not done yet is asked for again, with the
// same Identity, and so is what was done just before the process ended. An error is tried again after a while, unless it is
// a *FailureError. It counts toward the step's retries, unless it is a *RetryError.
type Action func(ctx context.Context, request Request) (Outcome, error)

// FailureError ends a step for good: trying again would not help.
type FailureError struct {
	// Reason is one of the reasons of steps. Empty means ReasonAction.
	Reason string
	Err    error
}

func (e *FailureError) Error() string { return e.Err.Error() }

func (e *FailureError) Unwrap() error { return e.Err }

// RetryError is a failure that is retried without a limit. The action sets the pace: it is asked again in each pass, and returns the
// error until its next try is due.
type RetryError struct {
	Err error
	// After is when to ask again though nothing happens. It must be positive.
	After time.Duration
}

func (e *RetryError) Error() string { return e.Err.Error() }

func (e *RetryError) Unwrap() error { return e.Err }
