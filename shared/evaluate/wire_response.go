package evaluate

import (
	"encoding/json"
	"errors"
	"fmt"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/render"
)

// response is the message returned by a worker. It has either Fault or the fields for the request's operation.
type response struct {
	Fault *wireError

	Objects                           []object
	Properties, Dispatcher            []byte
	HasHealth, ReadsOutputs, HasAfter bool
	Warnings                          []string
	Pending                           []cue.Output
	Reads                             render.Reads

	Judgements []wireHealth

	// Other is the response to a request of another package.
	Other []byte
}

// maxResponseBytes limits the size of a result, because the parent process decodes and retains it and must not run out
// of memory.
const maxResponseBytes = 16 << 20

func (r response) checkSize() error {
	size := len(r.Properties) + len(r.Dispatcher) + len(r.Other)
	for _, item := range r.Objects {
		size += len(item.Content)
	}
	for _, item := range r.Judgements {
		size += len(item.Message) + len(item.Exports)
		for name, detail := range item.Details {
			size += len(name) + len(detail)
		}
	}
	if size <= maxResponseBytes {
		return nil
	}
	return cue.NewError([]cue.Problem{{Message: fmt.Sprintf("the result of the evaluation has %d MiB; at most %d MiB are allowed", size>>20, maxResponseBytes>>20)}})
}

type wireHealth struct {
	// Trait is the trait type, or "" for the component.
	Trait        string
	Healthy      bool
	Message      string
	Details      map[string]string
	Exports      []byte
	ExportsFault *wireError
}

// wireError is a serialized error. Each wrapper type that callers match with errors.As has a field.
type wireError struct {
	Definitions []wireDefinitionError
	Properties  bool
	// Trait identifies the trait that the problems belong to.
	Trait    string
	Problems []cue.Problem
	// Text is the message of an error that is not caused by a definition or its input.
	Text string
}

type wireDefinitionError struct {
	Kind, Name string
	Fault      wireError
}

func encodeError(err error) *wireError {
	if err == nil {
		return nil
	}
	encoded := &wireError{}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, cause := range joined.Unwrap() {
			encoded.Definitions = append(encoded.Definitions, encodeError(cause).Definitions...)
		}
		return encoded
	}
	if definitionErr := (*DefinitionError)(nil); errors.As(err, &definitionErr) {
		encoded.Definitions = []wireDefinitionError{{Kind: definitionErr.Kind, Name: definitionErr.Name, Fault: *encodeError(definitionErr.Err)}}
		return encoded
	}
	if propertiesErr := (*PropertiesError)(nil); errors.As(err, &propertiesErr) {
		encoded.Properties = true
	}
	if trait := (*render.Error)(nil); errors.As(err, &trait) {
		encoded.Trait = trait.Trait
	}
	if problems := (*cue.Error)(nil); errors.As(err, &problems) {
		encoded.Problems = problems.Problems
	} else {
		encoded.Text = err.Error()
	}
	return encoded
}

func (e *wireError) err() error {
	if e == nil {
		return nil
	}
	if len(e.Definitions) > 0 {
		var errs []error
		for _, def := range e.Definitions {
			errs = append(errs, &DefinitionError{Kind: def.Kind, Name: def.Name, Err: def.Fault.err()})
		}
		if len(errs) == 1 {
			return errs[0]
		}
		return errors.Join(errs...)
	}
	var err error = &cue.Error{Problems: e.Problems}
	if e.Text != "" {
		err = errors.New(e.Text)
	}
	if e.Trait != "" {
		err = &render.Error{Trait: e.Trait, Err: err}
	}
	if e.Properties {
		err = &PropertiesError{Err: err}
	}
	return err
}

func (r response) err() error { return r.Fault.err() }

func (r response) rendering() (*Rendering, error) {
	objects, err := decodeObjects(r.Objects)
	if err != nil {
		return nil, err
	}
	return &Rendering{
		Objects: objects, Properties: r.Properties, Dispatcher: r.Dispatcher, Warnings: r.Warnings, Pending: r.Pending, Reads: r.Reads,
		HasHealth: r.HasHealth, ReadsOutputs: r.ReadsOutputs, HasAfter: r.HasAfter,
	}, nil
}

func healthResponse(result cue.Judgement) (response, error) {
	encoded := wireHealth{Healthy: result.Healthy, Message: result.Message, Details: result.Details, ExportsFault: encodeError(result.ExportsError)}
	if result.Exports != nil {
		var err error
		if encoded.Exports, err = json.Marshal(result.Exports); err != nil {
			return response{}, fmt.Errorf("encoding the exports: %w", err)
		}
	}
	return response{Judgements: []wireHealth{encoded}}, nil
}

func (r response) health() (cue.Judgement, error) {
	if len(r.Judgements) != 1 {
		return cue.Judgement{}, fmt.Errorf("a worker process returned %d health results, want 1", len(r.Judgements))
	}
	encoded := r.Judgements[0]
	result := cue.Judgement{Healthy: encoded.Healthy, Message: encoded.Message, Details: encoded.Details, ExportsError: encoded.ExportsFault.err()}
	if encoded.Exports != nil {
		if err := utiljson.Unmarshal(encoded.Exports, &result.Exports); err != nil {
			return cue.Judgement{}, fmt.Errorf("decoding the exports: %w", err)
		}
	}
	return result, nil
}

func traitHealthResponse(result []render.TraitJudgement) response {
	var encoded response
	for _, item := range result {
		encoded.Judgements = append(encoded.Judgements, wireHealth{Trait: item.Type, Healthy: item.Healthy, Message: item.Message, Details: item.Details})
	}
	return encoded
}

func (r response) traitHealth() ([]render.TraitJudgement, error) {
	var result []render.TraitJudgement
	for _, encoded := range r.Judgements {
		result = append(result, render.TraitJudgement{Type: encoded.Trait, Judgement: cue.Judgement{Healthy: encoded.Healthy, Message: encoded.Message, Details: encoded.Details}})
	}
	return result, nil
}
