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

// Workers are an Evaluator that evaluates in worker processes: what definitions are given can take any time and any memory, and in a
// process of its own it can be ended.
type Workers struct {
	// Processes answer questions by Answer.
	Processes interface {
		Ask(ctx context.Context, key, name string, question []byte) ([]byte, error)
	}
}

var _ Evaluator = Workers{}

// question has a Query, an Attempt, or a condition.
type question struct {
	Query      *Query   `json:",omitempty"`
	Attempt    *Attempt `json:",omitempty"`
	Expression string   `json:",omitempty"`
	Scope      Scope    `json:",omitempty"`
}

type reply struct {
	Element   Element
	Attempted Attempted
	Holds     bool
	// Problems are those of a *cue.Error, and Failure is any other one.
	Problems []cue.Problem
	Failure  string
}

// Element asks a worker. What took too much is an *evaluate.LimitError.
func (w Workers) Element(ctx context.Context, query Query) (Element, error) {
	name := "workflow." + query.Block + " of definition " + query.Definition.Name
	got, err := w.ask(ctx, keyOf(query.Component, query.Definition.Hash()), name, question{Query: &query})
	return got.Element, err
}

// Condition asks a worker. What took too much is an *evaluate.LimitError.
func (w Workers) Condition(ctx context.Context, component types.UID, expression string, scope Scope) (bool, error) {
	got, err := w.ask(ctx, keyOf(component, expression), "the condition "+expression, question{Expression: expression, Scope: scope})
	return got.Holds, err
}

// Attempt asks a worker. What took too much is an *evaluate.LimitError.
func (w Workers) Attempt(ctx context.Context, attempt Attempt) (Attempted, error) {
	got, err := w.ask(ctx, keyOf(attempt.Component.UID, attempt.Definition.Hash()), "definition "+attempt.Definition.Name, question{Attempt: &attempt})
	return got.Attempted, err
}

// keyOf says who asks, so that what takes long for one Component is in the way of no other.
func keyOf(component types.UID, evaluated string) string { return string(component) + " " + evaluated }

func (w Workers) ask(ctx context.Context, key, name string, asked question) (reply, error) {
	encoded, err := encode(asked)
	if err != nil {
		return reply{}, fmt.Errorf("encoding what %s sees: %w", name, err)
	}
	answered, err := w.Processes.Ask(ctx, key, name, encoded)
	if err != nil {
		return reply{}, err
	}
	var got reply
	if err := json.Unmarshal(answered, &got); err != nil {
		return reply{}, fmt.Errorf("decoding what %s came to: %w", name, err)
	}
	switch {
	case len(got.Problems) > 0:
		return got, cue.NewError(got.Problems)
	case got.Failure != "":
		return got, errors.New(got.Failure)
	}
	return got, nil
}

func init() { workers.RegisterHandler("{", Answer) } // its questions are JSON objects

// Answer answers a question of Workers in a worker process.
func Answer(encoded []byte) []byte {
	got, err := evaluateHere(encoded)
	if wrong := (*cue.Error)(nil); errors.As(err, &wrong) {
		got.Problems = wrong.Problems
	} else if err != nil {
		got.Failure = err.Error()
	}
	answered, err := encode(got)
	if err != nil {
		answered, _ = encode(reply{Failure: fmt.Sprintf("encoding an answer: %v", err)})
	}
	return answered
}

func evaluateHere(encoded []byte) (got reply, err error) {
	ctx := context.Background() // a worker is ended from outside
	var asked question
	if err := json.Unmarshal(encoded, &asked); err != nil {
		return reply{}, err
	}
	switch {
	case asked.Query != nil:
		got.Element, err = inProcess{}.Element(ctx, *asked.Query) // how many elements there are is known though one cannot be evaluated
	case asked.Attempt != nil:
		got.Attempted, err = inProcess{}.Attempt(ctx, *asked.Attempt)
	default:
		got.Holds, err = inProcess{}.Condition(ctx, "", asked.Expression, asked.Scope)
	}
	return got, err
}
