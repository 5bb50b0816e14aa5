package workflow

import (
	"context"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// Progress is the completion state of an action.
type Progress struct {
	Done bool
	// Message describes what the action is waiting for.
	Message string
	// RecheckAfter is the polling interval. 0 means that a watch event will follow.
	RecheckAfter time.Duration
}

// Request is the input of an Action.
type Request struct {
	Identity Identity
	// Parameters are the sibling fields of #do in the step's template.
	Parameters map[string]any
	// Client has the workflow's permissions.
	Client client.Client
	// Config is for building other clients with the same permissions. It may be nil, and must not be modified.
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

// Outcome is the result of an Action.
type Outcome struct {
	Progress
	// Returns is exposed to later steps in context.steps, once the action is done.
	Returns map[string]any
}

// Action implements `#do: "name"` without a #provider. It must not block. It is called again with the same Identity
// until it is done, and may be repeated after a crash. An error is retried with backoff unless it is a *FailureError,
// and counts toward the step's retries unless it is a *RetryError.
type Action func(ctx context.Context, request Request) (Outcome, error)

// FailureError fails a step permanently, without retries.
type FailureError struct {
	// Reason is a step reason. Empty means ReasonAction.
	Reason string
	Err    error
}

func (e *FailureError) Error() string { return e.Err.Error() }

func (e *FailureError) Unwrap() error { return e.Err }

// RetryError is a failure that is retried without a limit. The action does its own backoff: it is called in each pass,
// and returns the error until its next attempt is due.
type RetryError struct {
	Err error
	// After is the requeue delay. It must be positive.
	After time.Duration
}

func (e *RetryError) Error() string { return e.Err.Error() }

func (e *RetryError) Unwrap() error { return e.Err }
