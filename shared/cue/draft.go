package cue

import (
	"encoding/json"
	"fmt"
	"strings"

	"cuelang.org/go/cue"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/shared/patch"
)

// Draft holds a component's outputs while traits are applied. The objects remain CUE values until Finish, so that
// traits can override defaults. The first output is the main object, which KubeVela v1 patches target. A Draft is not
// safe for concurrent use.
type Draft struct {
	Parts []OpenOutput

	held []func()
}

// Hold registers release to be called by Close, for resources that the parts depend on.
func (d *Draft) Hold(release func()) { d.held = append(d.held, release) }

// Close releases the held resources. The parts must not be used afterwards.
func (d *Draft) Close() {
	for _, release := range d.held {
		release()
	}
	d.held = nil
}

// Finish resolves defaults and returns the outputs in order. Objects may still lack a name and namespace. It returns an
// *Error that lists all non-concrete values.
func (d *Draft) Finish() ([]Output, error) {
	var outputs []Output
	var problems []Problem
	for i, part := range d.Parts {
		output := part.Output
		var partProblems []Problem
		output.Object, partProblems = finish(part.Content)
		for _, problem := range partProblems {
			problems = append(problems, d.locate(i, problem))
		}
		outputs = append(outputs, output)
	}
	if err := NewError(problems); err != nil {
		return nil, err
	}
	return outputs, nil
}

// Check verifies that the draft can be passed to a trait. It returns an *Error that lists non-concrete values.
func (d *Draft) Check() error {
	for i := range d.Parts {
		if d.Parts[i].Content.IsPlain() {
			continue
		}
		if _, err := d.Seen(i); err != nil {
			return err
		}
	}
	return nil
}

// Seen returns the current JSON of the object at index, or an *Error if it is not concrete.
func (d *Draft) Seen(index int) (json.RawMessage, error) {
	content := &d.Parts[index].Content
	encoded, err := content.JSON()
	if err == nil {
		return encoded, nil
	}
	value := content.Value()
	problems := problemsIn(value)
	if len(problems) == 0 {
		problems = []Problem{ProblemAt(value, fmt.Sprintf("the object cannot be passed to a trait: %v", err))}
	}
	for i := range problems {
		problems[i] = d.locate(index, problems[i])
	}
	return nil, NewError(problems)
}

// locate attributes a problem to its object or trait if patching has lost the original position.
func (d *Draft) locate(index int, problem Problem) Problem {
	if strings.HasPrefix(problem.Position, "-:") { // a position in the result of a JSON patch
		problem.Position = d.Parts[index].From
	}
	if problem.Position == "" && problem.Path == "" {
		problem.Path = d.Parts[index].Name
	}
	return problem
}

func finish(object patch.Object) (*unstructured.Unstructured, []Problem) {
	if plain, ok := object.Plain(); ok {
		if content, ok := plainObject(plain); ok {
			return &unstructured.Unstructured{Object: content}, nil
		}
	}
	value := object.Value()
	if problems := problemsIn(value); len(problems) > 0 {
		return nil, problems
	}
	if err := value.Validate(cue.Concrete(true), cue.Final()); err != nil {
		return nil, ProblemsOf(err)
	}
	content, problems := decodeObject(value)
	if len(problems) > 0 {
		return nil, problems
	}
	return &unstructured.Unstructured{Object: content}, nil
}
