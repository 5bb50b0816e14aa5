package evaluate

import (
	"context"
	"errors"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/render"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Options limits evaluations. The zero value is valid, and New sets Kind.
type Options = worker.Options

// kind of the workers.
const kind = "evaluate"

// Evaluator evaluates in worker processes. It is safe for concurrent use.
type Evaluator struct {
	pool *worker.Pool[request, response]
}

// New returns an Evaluator. The program must call ServeIfWorker at the start of main.
func New(options Options) *Evaluator {
	options.Kind = kind
	return &Evaluator{pool: worker.NewPool[request, response](options)}
}

func init() { workers.Register(kind, func() { worker.Serve(kind, newHandler(nil).handle) }) }

// ServeIfWorker serves requests and exits if this process was started as a worker. Otherwise it returns immediately. It
// serves all packages of this module that the program links.
func ServeIfWorker() { workers.Serve() }

// ServeIfWorkerWith is like ServeIfWorker, but serves only the Evaluator and passes the requests of Ask to other. It
// must be called before ServeIfWorker.
func ServeIfWorkerWith(other func(req []byte) []byte) {
	worker.Serve(kind, newHandler(other).handle)
}

// Start blocks until ctx is canceled, and then stops the workers.
func (e *Evaluator) Start(ctx context.Context) error {
	<-ctx.Done()
	e.pool.Close()
	return nil
}

// NeedLeaderElection returns false, because standby replicas also validate.
func (e *Evaluator) NeedLeaderElection() bool { return false }

// Close stops the workers after their running evaluations finish.
func (e *Evaluator) Close() { e.pool.Close() }

// Definitions validates the definitions of a work, ignoring properties. It returns joined *DefinitionErrors, or a
// *LimitError.
func (e *Evaluator) Definitions(ctx context.Context, work Work) error {
	_, err := e.evaluate(ctx, request{Operation: opCheckDefinitions}, work)
	return err
}

// Check reports the errors that Render would return on any cluster, without a spoke's context. The error is a
// *DefinitionError, a *PropertiesError or a *LimitError.
func (e *Evaluator) Check(ctx context.Context, work Work) error {
	if work.renderPlain() != nil {
		return nil
	}
	_, err := e.evaluate(ctx, request{Operation: opCheck}, work)
	return err
}

// Prepare returns the component's properties after its pre traits, without rendering. It returns the same errors as
// Render.
func (e *Evaluator) Prepare(ctx context.Context, work Work) ([]byte, error) {
	resp, err := e.evaluate(ctx, request{Operation: opPrepare}, work)
	if err != nil {
		return nil, err
	}
	return resp.Properties, nil
}

// Render renders all outputs that are not Pending, or none. Except for internal errors, the error is a
// *DefinitionError, a *PropertiesError or a *LimitError, or matches *cue.Error.
func (e *Evaluator) Render(ctx context.Context, work Work) (*Rendering, error) {
	if rendering := work.renderPlain(); rendering != nil {
		return rendering, nil
	}
	resp, err := e.evaluate(ctx, request{Operation: opRender}, work)
	if err != nil {
		return nil, err
	}
	return resp.rendering()
}

// Judge evaluates health, message and exports against the live Status and Outputs in the context. rendering must come
// from Render for the same work.
func (e *Evaluator) Judge(ctx context.Context, work Work, rendering *Rendering) (cue.Judgement, error) {
	if work.isPlain() { // it has no health expression: the caller assesses each object by its kind
		return cue.Judgement{Healthy: true}, nil
	}
	resp, err := e.evaluate(ctx, request{Operation: opHealth, Rendered: renderedOf(rendering)}, work)
	if err != nil {
		return cue.Judgement{}, err
	}
	return resp.health()
}

// JudgeTraits evaluates the status of each trait that defines one.
func (e *Evaluator) JudgeTraits(ctx context.Context, work Work, rendering *Rendering) ([]render.TraitJudgement, error) {
	resp, err := e.evaluate(ctx, request{Operation: opTraitHealth, Rendered: renderedOf(rendering)}, work)
	if err != nil {
		return nil, err
	}
	return resp.traitHealth()
}

// After runs the post traits once the component is healthy. It returns only the added outputs.
func (e *Evaluator) After(ctx context.Context, work Work, rendering *Rendering) ([]cue.Output, error) {
	resp, err := e.evaluate(ctx, request{Operation: opPostTraits, Rendered: renderedOf(rendering)}, work)
	if err != nil {
		return nil, err
	}
	return decodeObjects(resp.Objects)
}

// evaluate sends a request to a worker. Exceeded limits are tracked by component and definition, so that an expensive
// component does not block others.
func (e *Evaluator) evaluate(ctx context.Context, req request, work Work) (response, error) {
	var err error
	if req.Work, err = encodeWork(work); err != nil {
		return response{}, err
	}
	key := strings.Join([]string{work.Context.Namespace, work.Context.Name, work.Definition.Hash()}, "/")
	resp, err := e.call(ctx, key, namesOf(work), req)
	if err != nil {
		return response{}, err
	}
	return resp, resp.err()
}

// Ask sends another package's request to a worker, so that all evaluations share one pool. key identifies the caller,
// and name appears in errors. An evaluation that exceeds a limit returns a *LimitError, and delays only requests with
// the same key.
func (e *Evaluator) Ask(ctx context.Context, key, name string, req []byte) ([]byte, error) {
	resp, err := e.call(ctx, key, name, request{Operation: opOther, Other: req})
	if err == nil {
		err = resp.err()
	}
	return resp.Other, err
}

func (e *Evaluator) call(ctx context.Context, key, name string, req request) (response, error) {
	resp, err := e.pool.Call(ctx, key, req)
	if exceeded := (*worker.Exceeded)(nil); errors.As(err, &exceeded) {
		return response{}, &LimitError{Name: name, Err: exceeded}
	}
	return resp, err
}

// namesOf describes all definitions of a work, since any of them may have exceeded a limit.
func namesOf(work Work) string {
	name := "definition " + work.Definition.Name
	for i, trait := range work.Traits {
		if i == 0 {
			name += " with the traits "
		} else {
			name += ", "
		}
		name += trait.Type
	}
	return name
}

// Component returns a Work with only a definition.
func Component(def definition.Definition) Work {
	return Work{Type: def.Name, Definition: def}
}
