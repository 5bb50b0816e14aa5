package evaluate

import (
	"errors"

	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/render"
)

// operation identifies the type of a request.
type operation int

const (
	opCheckDefinitions operation = iota + 1
	opCheck
	opRender
	opHealth
	opTraitHealth
	opPostTraits
	opPrepare
	opOther
)

// handler serves requests in a worker process.
type handler struct {
	compiler *render.Compiler
	// other serves the requests of other packages. If it is nil, the registered handlers do.
	other func([]byte) []byte
}

func newHandler(other func([]byte) []byte) *handler {
	return &handler{compiler: render.NewCompiler(), other: other}
}

func (h *handler) handle(req request) response {
	resp, err := h.evaluate(req)
	if err == nil {
		err = resp.checkSize()
	}
	if err != nil {
		return response{Fault: encodeError(err)}
	}
	return resp
}

func (h *handler) evaluate(req request) (response, error) {
	if req.Operation == opOther && h.other == nil {
		handled, err := workers.Handle(req.Other)
		return response{Other: handled}, err
	}
	if req.Operation == opOther {
		return response{Other: h.other(req.Other)}, nil
	}
	renderReq, err := h.compile(req.Work)
	if err != nil || req.Operation == opCheckDefinitions {
		return response{}, err
	}
	switch req.Operation {
	case opCheck:
		return response{}, asPropertiesError(render.Check(renderReq))
	case opPrepare:
		prepared, err := render.Prepare(renderReq)
		if err != nil {
			return response{}, asPropertiesError(err)
		}
		return response{Properties: prepared.Properties()}, nil
	case opRender:
		return renderWork(renderReq)
	}
	objects, err := decodeObjects(req.Rendered.Objects)
	if err != nil {
		return response{}, err
	}
	rendering := render.Resume(renderReq, req.Rendered.Properties, objects)
	switch req.Operation {
	case opHealth:
		health, err := rendering.Judge(renderReq.Context)
		if err != nil {
			return response{}, err
		}
		return healthResponse(health)
	case opTraitHealth:
		results, err := rendering.JudgeTraits(renderReq.Context)
		return traitHealthResponse(results), err
	case opPostTraits:
		return postTraitsResponse(rendering.After(renderReq.Context))
	}
	return response{}, errors.New("the worker process does not know the request: its version differs from that of the program")
}

// compile compiles the definitions of a work into a render request. It reports all invalid definitions.
func (h *handler) compile(input work) (render.Request, error) {
	context, err := input.Context.decode()
	if err != nil {
		return render.Request{}, err
	}
	renderReq := render.Request{Type: input.Type, Properties: input.Properties, Context: context}
	var errs []error
	if len(input.Definition.Files) == 0 && len(input.Traits) > 0 {
		// the request has only traits
	} else if renderReq.Component, err = h.compiler.Component(input.Definition); err != nil {
		errs = append(errs, &DefinitionError{Kind: "ComponentDefinition", Name: input.Definition.Name, Err: err})
	}
	for _, trait := range input.Traits {
		compiled, err := h.compiler.Trait(trait.Definition)
		if err != nil {
			errs = append(errs, &DefinitionError{Kind: "TraitDefinition", Name: trait.Definition.Name, Err: err})
		}
		renderReq.Traits = append(renderReq.Traits, render.AppliedTrait{Type: trait.Type, Definition: compiled, Properties: trait.Properties})
	}
	return renderReq, errors.Join(errs...)
}

func renderWork(renderReq render.Request) (response, error) {
	prepared, err := render.Prepare(renderReq)
	if err != nil {
		return response{}, asPropertiesError(err)
	}
	rendering, err := prepared.Render()
	if err != nil {
		return response{}, err
	}
	objects, err := encodeObjects(rendering.Objects)
	if err != nil {
		return response{}, err
	}
	return response{
		Objects: objects, Properties: rendering.Properties, Dispatcher: rendering.Dispatcher, Warnings: rendering.Warnings(), Pending: rendering.Pending, Reads: rendering.Reads,
		HasHealth: rendering.HasHealth(), ReadsOutputs: rendering.ReadsOutputs(), HasAfter: rendering.HasAfter(),
	}, nil
}

func postTraitsResponse(objects []cue.Output, err error) (response, error) {
	if err != nil {
		return response{}, err
	}
	encoded, err := encodeObjects(objects)
	return response{Objects: encoded}, err
}

func asPropertiesError(err error) error {
	if err == nil {
		return nil
	}
	return &PropertiesError{Err: err}
}
