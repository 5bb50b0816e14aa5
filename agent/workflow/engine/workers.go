package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Workers is an Evaluator that uses worker processes, which can be killed if a definition exceeds its time or memory
// limit.
type Workers struct {
	// Processes sends requests to workers, which handle them with Answer.
	Processes interface {
		Ask(ctx context.Context, key, name string, payload []byte) ([]byte, error)
	}
}

var _ Evaluator = Workers{}

// workerRequest holds a Query, an Attempt or a condition.
type workerRequest struct {
	Query      *Query   `json:",omitempty"`
	Attempt    *Attempt `json:",omitempty"`
	Expression string   `json:",omitempty"`
	Scope      Scope    `json:",omitempty"`
}

type workerResponse struct {
	Element   Element
	Attempted Attempted
	Holds     bool
	// Problems holds a *cue.Error, and Failure any other error.
	Problems []cue.Problem
	Failure  string
}

// Element implements Evaluator. It returns an *evaluate.LimitError if a limit is exceeded.
func (w Workers) Element(ctx context.Context, query Query) (Element, error) {
	name := "workflow." + query.Block + " of definition " + query.Definition.Name
	resp, err := w.roundTrip(ctx, keyOf(query.Component, query.Definition.Hash()), name, workerRequest{Query: &query})
	return resp.Element, err
}

// Condition implements Evaluator. It returns an *evaluate.LimitError if a limit is exceeded.
func (w Workers) Condition(ctx context.Context, component types.UID, expression string, scope Scope) (bool, error) {
	resp, err := w.roundTrip(ctx, keyOf(component, expression), "the condition "+expression, workerRequest{Expression: expression, Scope: scope})
	return resp.Holds, err
}

// Attempt implements Evaluator. It returns an *evaluate.LimitError if a limit is exceeded.
func (w Workers) Attempt(ctx context.Context, attempt Attempt) (Attempted, error) {
	resp, err := w.roundTrip(ctx, keyOf(attempt.Component.UID, attempt.Definition.Hash()), "definition "+attempt.Definition.Name, workerRequest{Attempt: &attempt})
	return resp.Attempted, err
}

// keyOf returns the scheduling key. It includes the Component, so that one slow Component does not delay others.
func keyOf(component types.UID, evaluated string) string { return string(component) + " " + evaluated }

func (w Workers) roundTrip(ctx context.Context, key, name string, req workerRequest) (workerResponse, error) {
	encoded, err := encode(req)
	if err != nil {
		return workerResponse{}, fmt.Errorf("encoding the input of %s: %w", name, err)
	}
	raw, err := w.Processes.Ask(ctx, key, name, encoded)
	if err != nil {
		return workerResponse{}, err
	}
	var resp workerResponse
	if err := json.Unmarshal(raw, &resp); err != nil {
		return workerResponse{}, fmt.Errorf("decoding the result of %s: %w", name, err)
	}
	switch {
	case len(resp.Problems) > 0:
		return resp, cue.NewError(resp.Problems)
	case resp.Failure != "":
		return resp, errors.New(resp.Failure)
	}
	return resp, nil
}

func init() { workers.RegisterHandler("{", Answer) } // requests are JSON objects

// Answer handles a request from Workers inside a worker process.
func Answer(encoded []byte) []byte {
	resp, err := handleRequest(encoded)
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		resp.Problems = cueErr.Problems
	} else if err != nil {
		resp.Failure = err.Error()
	}
	raw, err := encode(resp)
	if err != nil {
		raw, _ = encode(workerResponse{Failure: fmt.Sprintf("encoding an answer: %v", err)})
	}
	return raw
}

func handleRequest(encoded []byte) (resp workerResponse, err error) {
	ctx := context.Background() // the parent enforces timeouts by killing the worker
	var req workerRequest
	if err := json.Unmarshal(encoded, &req); err != nil {
		return workerResponse{}, err
	}
	switch {
	case req.Query != nil:
		resp.Element, err = inProcess{}.Element(ctx, *req.Query) // Elements is valid even on error
	case req.Attempt != nil:
		resp.Attempted, err = inProcess{}.Attempt(ctx, *req.Attempt)
	default:
		resp.Holds, err = inProcess{}.Condition(ctx, "", req.Expression, req.Scope)
	}
	return resp, err
}
