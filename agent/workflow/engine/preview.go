package engine

import (
	"context"
	"errors"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Preview evaluates the steps of a change and runs none of them. It needs only Component, Kind, Definition and Context. The list is not
// complete if an element cannot be evaluated before earlier steps have run.
func Preview(ctx context.Context, evaluator Evaluator, change Change) (steps []Step, complete bool, err error) {
	scope, err := (&pass{change: change, run: &workflow.Run{}}).scope(ctx)
	if err != nil {
		return nil, false, err
	}
	complete = true
	for index, elements := 0, 1; index < elements; index++ {
		element, err := evaluator.Element(ctx, Query{
			Component: change.Component.UID, Definition: change.Definition, Block: blockOf(change.Kind), Index: index, Scope: scope,
		})
		if err != nil && (element.Elements == 0 || !errors.As(err, new(*cue.Error))) {
			return nil, false, err
		}
		elements, complete, steps = element.Elements, complete && err == nil, append(steps, element.Steps...)
	}
	return steps, complete, assignNames(steps, map[string]bool{})
}
