package render

import (
	"encoding/json"
	"fmt"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Request is the input of Render.
type Request struct {
	// Type of the component, as the user wrote it.
	Type      string
	Component *Component
	// Properties is JSON, or nil. It must not contain from* directives.
	Properties []byte
	// Traits are applied in this order within each phase.
	Traits  []AppliedTrait
	Context cue.Context
}

// Rendering is the result of rendering a component.
type Rendering struct {
	// Objects holds the outputs in render order. Their names are unique.
	Objects []cue.Output
	// Properties holds the component's properties after its pre traits.
	Properties []byte
	// Dispatcher is the JSON of the dispatcher set by a pre trait, or nil.
	Dispatcher []byte
	// Pending are the component's outputs that wait for the live objects of others. They are not among the Objects.
	Pending []cue.Output
	// Reads lists the outputs whose live objects the rendering depends on.
	Reads Reads

	request Request
	// mainWaits is set if the component's first output is Pending.
	mainWaits bool
}

// Reads is the set of outputs whose live objects other outputs read.
type Reads struct {
	Names []string
	// All is set if any output may be read.
	All bool
}

// Has reports whether the live object of the named output is read.
func (r Reads) Has(name string) bool { return r.All || slices.Contains(r.Names, name) }

// None reports whether the rendering is independent of live objects.
func (r Reads) None() bool { return !r.All && len(r.Names) == 0 }

// Error attributes a *cue.Error to a trait.
type Error struct {
	// Trait is the trait's index and type, such as "traits[1] gateway".
	Trait string
	Err   error
}

// Error returns the message of Err, prefixed with Trait.
func (e *Error) Error() string { return e.Trait + ": " + e.Err.Error() }

// Unwrap returns the *cue.Error.
func (e *Error) Unwrap() error { return e.Err }

// Prepared is a request whose properties are final and valid.
type Prepared struct {
	request    Request
	dispatcher []byte
}

// Prepare runs the pre traits and validates the properties of the component and its traits. Except for internal errors,
// the error matches *cue.Error and lists all problems.
func Prepare(request Request) (prepared *Prepared, err error) {
	defer cue.Guard(request.Type, &err)
	errs := []error{checkTraits(request)}
	kep := request.Component.kep
	if kep != nil && !request.hasPhase(definition.PhasePre) {
		errs = append(errs, kep.CheckParameters(request.Properties))
	}
	if err := joinProblems(errs...); err != nil {
		return nil, err
	}
	if prepared, err = applyPreTraits(request); err != nil {
		return nil, err
	}
	if kep != nil && request.hasPhase(definition.PhasePre) {
		return prepared, kep.CheckParameters(prepared.request.Properties)
	}
	return prepared, nil
}

// Properties returns the component's properties after its pre traits.
func (p *Prepared) Properties() []byte { return p.request.Properties }

// Check reports the errors that Prepare would return on any cluster, without a spoke's context. Pre traits need that
// context, so their result is not checked. The error is or wraps a *cue.Error.
func Check(request Request) (err error) {
	defer cue.Guard(request.Type, &err)
	errs := []error{checkTraits(request)}
	for i, trait := range request.Traits {
		if v1 := trait.Definition.v1; v1 != nil {
			errs = append(errs, atTrait(trait.label(i), v1.CheckGiven(trait.Properties)))
		}
	}
	if !request.hasPhase(definition.PhasePre) {
		errs = append(errs, request.Component.CheckParameters(request.Properties))
	}
	return joinProblems(errs...)
}

// Render prepares and renders a request.
func Render(request Request) (*Rendering, error) {
	prepared, err := Prepare(request)
	if err != nil {
		return nil, err
	}
	return prepared.Render()
}

// Render renders all outputs that are not Pending, and stops at the first trait that fails. Except for internal errors,
// the error is or wraps a *cue.Error.
func (p *Prepared) Render() (rendering *Rendering, err error) {
	request := p.request
	defer cue.Guard(request.Type, &err)
	rendering = &Rendering{Properties: request.Properties, Dispatcher: p.dispatcher, request: request}
	if kep := request.Component.kep; kep != nil {
		rendering.Reads.Names, rendering.Reads.All = kep.Reads()
	}
	if request.Component.kep != nil && !request.hasPhase(definition.PhaseDefault) {
		return rendering, renderPlain(request, rendering)
	}
	draft, err := newDraft(request, rendering)
	if err != nil {
		return nil, err
	}
	defer draft.Close()
	if err := applyDefaultTraits(request, draft, rendering); err != nil {
		return nil, err
	}
	if err := finish(request, draft, rendering); err != nil {
		return nil, request.withMissing(err)
	}
	return rendering, checkComponents(rendering.Objects)
}

// checkTraits reports traits that do not apply to the component's type or have invalid properties.
func checkTraits(request Request) error {
	var problems []cue.Problem
	var errs []error
	for i, trait := range request.Traits {
		if !trait.Definition.appliesToType(request.Type) {
			problems = append(problems, cue.Problem{Message: fmt.Sprintf("%s does not apply to components of type %s: it supports %s",
				trait.label(i), request.Type, appliesToText(trait.Definition.appliesTo))})
		}
		if trait.Definition.kep == nil {
			continue // KubeVela v1 traits are checked during evaluation
		}
		errs = append(errs, atTrait(trait.label(i), trait.Definition.kep.CheckParameters(trait.Properties)))
	}
	return joinProblems(append(errs, cue.NewError(problems))...)
}

// renderPlain renders a KEP component that no trait patches.
func renderPlain(request Request, rendering *Rendering) error {
	outputs, err := request.Component.kep.Render(request.Context, request.Properties)
	if err != nil {
		return err
	}
	for _, output := range outputs {
		if len(output.Waits) > 0 {
			rendering.Pending = append(rendering.Pending, output)
			continue
		}
		output.Declared = output.Name
		rendering.Objects = append(rendering.Objects, output)
	}
	return checkComponents(rendering.Objects)
}

// newDraft renders the component without its traits.
func newDraft(request Request, rendering *Rendering) (*cue.Draft, error) {
	if request.Component.v1 != nil {
		return request.Component.v1.Component(request.v1Context(request.Context), request.Properties)
	}
	outputs, err := request.Component.kep.RenderOpen(request.Context, request.Properties)
	if err != nil {
		return nil, err
	}
	var parts []cue.OpenOutput
	for i, output := range outputs {
		if len(output.Waits) > 0 {
			rendering.mainWaits = rendering.mainWaits || i == 0
			rendering.Pending = append(rendering.Pending, output.Output)
			continue
		}
		parts = append(parts, output)
	}
	return &cue.Draft{Parts: parts}, nil
}

// applyPreTraits runs the pre traits in order. Each sees the changes of its predecessors.
func applyPreTraits(request Request) (*Prepared, error) {
	prepared := &Prepared{request: request}
	for i, trait := range request.Traits {
		if trait.Definition.phase != definition.PhasePre {
			continue
		}
		properties := prepared.request.Properties
		result, err := trait.Definition.kep.EvaluateBefore(request.traitContext(properties), trait.Properties)
		if err != nil {
			return nil, &Error{Trait: trait.label(i), Err: err}
		}
		if result.Properties != nil {
			merged, err := jsonpatch.MergePatch(cue.OrEmpty(properties), result.Properties)
			if err != nil {
				return nil, fmt.Errorf("merging the properties of %s into the component's: %w", trait.label(i), err)
			}
			prepared.request.Properties = merged
		}
		if result.Dispatcher != nil {
			prepared.dispatcher = result.Dispatcher
		}
	}
	return prepared, nil
}

func (r Request) hasPhase(phase definition.Phase) bool {
	for _, trait := range r.Traits {
		if trait.Definition.phase == phase {
			return true
		}
	}
	return false
}

// traitContext returns the context for a trait, which includes the component's type and parameters.
func (r Request) traitContext(properties []byte) cue.Context {
	return r.Context.With(map[string]any{"componentType": r.Type, "parameters": json.RawMessage(cue.OrEmpty(properties))})
}

// v1Context adds KubeVela's context.components. A spoke knows only the current component.
func (r Request) v1Context(context cue.Context) cue.Context {
	if _, ok := context.Values["components"]; ok {
		return context
	}
	component := map[string]any{"name": context.Name, "type": r.Type}
	if r.Properties != nil {
		component["properties"] = json.RawMessage(r.Properties)
	}
	return context.With(map[string]any{"components": []any{component}})
}
