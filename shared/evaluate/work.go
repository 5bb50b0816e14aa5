package evaluate

import (
	"errors"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/render"
)

// Work is a component to evaluate: its uncompiled definition and traits, and their input.
type Work struct {
	// Type of the component, as the user wrote it.
	Type       string
	Definition definition.Definition
	// Properties is JSON, or nil. It must not contain from* directives.
	Properties []byte
	Traits     []Trait
	Context    cue.Context
}

// Trait is a trait of a component, with its properties.
type Trait struct {
	// Type as the user wrote it.
	Type       string
	Definition definition.Trait
	Properties []byte
}

// Rendering is the result of rendering a component.
type Rendering struct {
	// Objects holds the outputs in render order. Their names are unique.
	Objects []cue.Output
	// Properties holds the component's properties after its pre traits.
	Properties []byte
	// Dispatcher is the JSON of the dispatcher set by a pre trait, or nil.
	Dispatcher []byte
	// Pending are the outputs that wait for the live objects of others. They are not among the Objects.
	Pending []cue.Output
	// Reads lists the outputs whose live objects the rendering depends on.
	Reads render.Reads
	// HasHealth is set if the definition has a health expression.
	HasHealth bool
	// ReadsOutputs is set if health evaluation needs context.Outputs.
	ReadsOutputs bool
	// HasAfter is set if there are post traits.
	HasAfter bool
	// Warnings describes parameters that are accepted but have no effect.
	Warnings []string
}

// DefinitionError reports a definition that is invalid regardless of its input.
type DefinitionError struct {
	// Kind is ComponentDefinition or TraitDefinition.
	Kind string
	Name string
	// Err is a *cue.Error.
	Err error
}

// Error names the definition before its problems.
func (e *DefinitionError) Error() string {
	return e.Kind + " " + e.Name + " is broken: " + e.Err.Error()
}

// Unwrap returns the *cue.Error.
func (e *DefinitionError) Unwrap() error { return e.Err }

// DefinitionErrors returns all *DefinitionErrors in err.
func DefinitionErrors(err error) []*DefinitionError {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var errs []*DefinitionError
		for _, cause := range joined.Unwrap() {
			errs = append(errs, DefinitionErrors(cause)...)
		}
		return errs
	}
	cause := (*DefinitionError)(nil)
	if errors.As(err, &cause) {
		return []*DefinitionError{cause}
	}
	return nil
}

// PropertiesError reports invalid properties.
type PropertiesError struct {
	// Err is or wraps a *cue.Error.
	Err error
}

// Error returns the message of Err.
func (e *PropertiesError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *PropertiesError) Unwrap() error { return e.Err }

// LimitError reports an evaluation that was killed for exceeding its time or memory limit.
type LimitError struct {
	// Name of the definition.
	Name string
	// Err describes the exceeded limit.
	Err error
}

// Error names the definition and the limit, and suggests likely causes.
func (e *LimitError) Error() string {
	return "the evaluation of " + e.Name + " " + e.Err.Error() +
		" and was stopped: look for a list or string whose size depends on a parameter, a comprehension within a comprehension, or a disjunction of many structs"
}

// Unwrap returns Err.
func (e *LimitError) Unwrap() error { return e.Err }
