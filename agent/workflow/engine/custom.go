package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"strings"

	"cuelang.org/go/cue/cuecontext"
	wfv1alpha1 "github.com/kubevela/workflow/api/v1alpha1"
	"github.com/kubevela/workflow/pkg/cue/model"
	"github.com/kubevela/workflow/pkg/cue/process"
	wferrors "github.com/kubevela/workflow/pkg/errors"
	providertypes "github.com/kubevela/workflow/pkg/providers/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/worker"
)

// runCustom runs a step that has a definition. It alternates between evaluating the template and executing its next
// call.
func (p *pass) runCustom(ctx context.Context, step Step) (stepResult, error) {
	attempt, err := p.newAttempt(ctx, step)
	if err != nil {
		return stepResult{}, err
	}
	defer func() { p.run.Step(step.Name).Notes, p.run.Variables = attempt.Status.Notes, attempt.Variables }()
	ctx, cancel := context.WithTimeout(ctx, p.engine.options.StepBudget)
	defer cancel()
	for {
		result, err := p.engine.options.Evaluator.Attempt(ctx, *attempt)
		switch {
		case errors.Is(err, worker.ErrBusy), errors.Is(err, worker.ErrClosed), errors.Is(err, worker.ErrNoWorker):
			return stepResult{}, &passError{fmt.Errorf("evaluating step %s: %w", step.Name, err)} // not a step failure
		case err != nil:
			return stepResult{}, err
		case result.Call == nil:
			attempt.Status.Notes, attempt.Variables = result.Notes, result.Variables
			return result.Outcome, result.Failure.err()
		}
		_, repeated := attempt.Answers[result.Call.ID]
		if !repeated && ctx.Err() == nil {
			attempt.Answers[result.Call.ID] = (&caller{pass: p, attempt: attempt}).answer(ctx, *result.Call)
		}
		if repeated || ctx.Err() != nil {
			return stepResult{}, fmt.Errorf("the call of %s in its template did not finish: %w", result.Call.Name, cmp.Or(ctx.Err(), errRepeatedCall))
		}
	}
}

var errRepeatedCall = errors.New("it repeats a call that was answered")

func (p *pass) newAttempt(ctx context.Context, step Step) (*Attempt, error) {
	def, err := p.change.Loader.LoadStep(ctx, step.Type)
	if err != nil {
		return nil, fmt.Errorf("loading the definition of step type %s: %w", step.Type, err)
	}
	fields, err := p.context(ctx)
	if err != nil {
		return nil, err
	}
	encoded, err := encode(fields)
	if err != nil {
		return nil, err
	}
	return &Attempt{
		Component: p.change.Component, Definition: def, Step: step, Context: encoded, Status: *p.run.Step(step.Name), Variables: p.run.Variables,
		Now: p.now, Actions: sortedKeys(p.engine.options.Actions), Answers: map[string]Answered{},
	}, nil
}

// caller executes a template's calls with the permissions of the change.
type caller struct {
	pass    *pass
	attempt *Attempt
}

// answer executes a call, and recovers from panics. A non-idempotent call is executed only once across all attempts of
// the step.
func (c *caller) answer(ctx context.Context, call Call) (answer Answered) {
	defer func() {
		if failure := recover(); failure != nil {
			answer = Answered{Failure: &Failure{Text: fmt.Sprintf("it panicked: %v", failure)}}
		}
	}()
	if call.Provider == "" {
		return c.callAction(ctx, call)
	}
	note, once := "once."+call.Path, onceOnly(call)
	if cached := c.attempt.Status.Notes[note]; once && strings.HasPrefix(cached, "{") {
		return Answered{Returns: json.RawMessage(cached)}
	} else if once && cached != "" {
		return Answered{Failure: &Failure{Reason: workflow.ReasonOutput, Text: cached}}
	}
	recorder := &messageRecorder{}
	returns, err := c.call(ctx, call, recorder)
	switch {
	case isActionBreak(err):
		return Answered{Wait: true, Message: recorder.message}
	case err != nil:
		failure := newFailure(withoutPositions(err))
		if once && failure.Reason == workflow.ReasonOutput { // the call took effect, and this attempt may stop before reporting that
			variables{c.attempt}.SetMutableValue(failure.Text, note)
		}
		return Answered{Failure: failure}
	}
	if once {
		variables{c.attempt}.SetMutableValue(noteOf(addedFields(call.Arguments, returns)), note)
	}
	return Answered{Returns: returns}
}

// addedFields returns the fields that a call added or changed. The arguments are in the template, and must not be
// stored because they may contain Secret values.
func addedFields(arguments, returns json.RawMessage) json.RawMessage {
	args, results := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	if json.Unmarshal(arguments, &args) != nil || json.Unmarshal(returns, &results) != nil {
		return returns
	}
	maps.DeleteFunc(results, func(field string, value json.RawMessage) bool {
		return reflect.DeepEqual(plain(value), plain(args[field]))
	})
	fields, _ := encode(results) // it was JSON
	return fields
}

// noteOf returns the note that caches an answer for later attempts: its fields, or an error message if they are too
// large.
func noteOf(fields json.RawMessage) string {
	if len(fields) <= maxNote {
		return string(fields)
	}
	return fmt.Sprintf("it ran in an earlier attempt and is not repeated, and its response of %d bytes is lost: at most %d are kept between attempts",
		len(fields), maxNote)
}

// callAction starts or polls an agent action.
func (c *caller) callAction(ctx context.Context, call Call) Answered {
	parameters, _ := plain(call.Arguments).(map[string]any)
	identity := c.pass.identity(c.attempt.Step.Name)
	identity.Call = call.Path
	outcome, err := c.pass.engine.options.Actions[call.Name](ctx, workflow.Request{
		Identity: identity, Parameters: parameters, Client: c.pass.change.Client, Config: c.pass.change.Config,
		Chart: c.pass.change.Chart, Ignored: c.pass.change.Ignored, Warn: c.pass.change.Warn, HasRetryLimit: c.attempt.Step.Retries != nil,
	})
	if err != nil || !outcome.Done {
		return Answered{Failure: newFailure(err), Wait: true, Message: outcome.Message, Recheck: outcome.RecheckAfter}
	}
	returns, err := encode(map[string]any{"$returns": orEmpty(outcome.Returns)})
	if err != nil {
		return Answered{Failure: &Failure{Reason: workflow.ReasonOutput, Text: fmt.Sprintf("its return values cannot be encoded: %v", err)}}
	}
	return Answered{Returns: returns, Message: outcome.Message}
}

// call invokes a provider function with concrete arguments.
func (c *caller) call(ctx context.Context, call Call, recorder *messageRecorder) (json.RawMessage, error) {
	if call.Name == changeObject {
		return patchObject(ctx, c.cluster(), call.Arguments)
	}
	expression, err := cue.ExtractJSON(call.Arguments)
	if err != nil {
		return nil, err
	}
	value, err := functionOf(call.Provider, call.Name).Call(c.runtime(ctx, recorder), cuecontext.New().BuildExpr(expression))
	if err != nil {
		return nil, err
	}
	return value.MarshalJSON()
}

// runtime returns the context for provider functions, with the write handlers and the change's client. Without it, they
// would use the process-wide client.
func (c *caller) runtime(ctx context.Context, recorder *messageRecorder) context.Context {
	component := c.attempt.Component
	data := process.NewContext(process.ContextData{Name: component.Name, Namespace: component.Namespace})
	data.PushData(model.ContextStepSessionID, c.attempt.Status.ID)
	ctx = providertypes.WithRuntimeParams(ctx, providertypes.RuntimeParams{
		WorkflowContext: variables{c.attempt}, ProcessContext: data, Action: recorder,
	})
	ctx = context.WithValue(ctx, providertypes.KubeClientKey, c.cluster())
	return context.WithValue(ctx, providertypes.KubeHandlersKey, &providertypes.KubeHandlers{Apply: c.apply, Delete: remove})
}

func (c *caller) cluster() client.Client {
	if c.pass.change.Client == nil {
		return refusingClient{}
	}
	return c.pass.change.Client
}

// messageRecorder captures the status message of a provider function.
type messageRecorder struct{ message string }

func (m *messageRecorder) Wait(message string)            { m.message = message }
func (m *messageRecorder) Message(message string)         { m.message = message }
func (*messageRecorder) Suspend(string)                   {}
func (*messageRecorder) Resume(string)                    {}
func (*messageRecorder) Terminate(string)                 {}
func (*messageRecorder) Fail(string)                      {}
func (*messageRecorder) GetStatus() wfv1alpha1.StepStatus { return wfv1alpha1.StepStatus{} }

// onceOnly reports whether call is not idempotent.
func onceOnly(call Call) bool {
	switch call.Name {
	case "send":
		return true
	case "do":
		var args struct {
			Method string `json:"method"`
			Params struct {
				Method string `json:"method"`
			} `json:"$params"`
		}
		_ = json.Unmarshal(call.Arguments, &args) // it came from CUE
		return !isRepeatable(args.Method + args.Params.Method)
	}
	return false
}

// isActionBreak reports whether err is kubevela/workflow's signal to stop evaluating, rather than a real error.
func isActionBreak(err error) bool {
	expected := wferrors.GenericActionError("")
	return errors.As(err, &expected)
}
