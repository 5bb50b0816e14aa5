package offline

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/worker"
)

// kindReader is the kind of the workers that analyze definition sources.
const kindReader = "read-definitions"

// workerRequest asks a worker to vet one definition of a folder, or to describe its parameters.
type workerRequest struct {
	Definitions string
	// Look identifies one scan of the folder. A new value invalidates the worker's cache.
	Look int64
	// Number is the 1-based index of the definition to vet.
	Number int
	// OnlyBroken restricts vetting to problems that prevent rendering.
	OnlyBroken bool
	// Schema asks for parameters.
	Schema *SchemaOptions
}

// workerResponse is the result of a workerRequest.
type workerResponse struct {
	Problems   []cue.Problem
	Parameters Parameters
	// Fault holds the problems of a *cue.Error, and FaultText the message of any error.
	Fault     []cue.Problem
	FaultText string
}

// workerHandler serves requests in a worker. It caches the parsed folder for one scan.
type workerHandler struct {
	dir    string
	scan   int64
	vetter *vetter
}

func (h *workerHandler) handle(req workerRequest) workerResponse {
	if req.Schema != nil {
		return schemaResponse(parametersOf(*req.Schema))
	}
	if h.vetter == nil || h.dir != req.Definitions || h.scan != req.Look {
		vetter, _, err := readFolder(req.Definitions)
		if err != nil {
			return workerResponse{FaultText: err.Error()}
		}
		h.dir, h.scan, h.vetter = req.Definitions, req.Look, vetter
	}
	if req.Number < 1 || req.Number > len(h.vetter.definitions) {
		return workerResponse{FaultText: "the folder of definitions changed while it was being read: try again"}
	}
	def := h.vetter.definitions[req.Number-1]
	if req.OnlyBroken {
		return workerResponse{Problems: def.location.inFolder(h.vetter.blockingProblems(def))}
	}
	return workerResponse{Problems: def.location.inFolder(h.vetter.vet(def))}
}

func schemaResponse(schema *Schema, err error) workerResponse {
	cueErr := (*cue.Error)(nil)
	switch {
	case errors.As(err, &cueErr):
		return workerResponse{Fault: cueErr.Problems, FaultText: err.Error()}
	case err != nil:
		return workerResponse{FaultText: err.Error()}
	}
	var table, encoded strings.Builder
	encoder := json.NewEncoder(&encoded)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if err := errors.Join(schema.Print(&table), encoder.Encode(schema)); err != nil {
		return workerResponse{FaultText: fmt.Sprintf("writing the schema: %v", err)}
	}
	return workerResponse{Parameters: Parameters{Table: table.String(), JSONSchema: encoded.String()}}
}

// messageError wraps an error and replaces its message.
type messageError struct {
	text string
	err  error
}

func (e *messageError) Error() string { return e.text }

func (e *messageError) Unwrap() error { return e.err }

func (r workerResponse) err() error {
	switch {
	case len(r.Fault) > 0:
		return &messageError{text: r.FaultText, err: &cue.Error{Problems: r.Fault}}
	case r.FaultText != "":
		return errors.New(r.FaultText)
	}
	return nil
}

// callWorker sends a request to a worker. name identifies the subject if a limit is exceeded.
func (b *Workbench) callWorker(ctx context.Context, name string, req workerRequest) (workerResponse, error) {
	resp, err := b.readers.Call(ctx, name, req)
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return workerResponse{}, &cue.Error{Problems: []cue.Problem{{Message: fmt.Sprintf("the evaluation of %s %s and was ended", name, exceeded)}}}
	}
	if err != nil {
		return workerResponse{}, err
	}
	return resp, resp.err()
}
