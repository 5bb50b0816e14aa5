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

// custom runs a step that has a definition: its template is evaluated, and what that asks for is done, in turns.
func (p *pass) custom(ctx context.Context, step Step) (outcome, error) {
	attempt, err := p.newAttempt(ctx, step)
	if err != nil {
		return outcome{}, err
	}
	defer func() { p.run.Step(step.Name).Notes, p.run.Variables = attempt.Status.Notes, attempt.Variables }()
	ctx, cancel := context.WithTimeout(ctx, p.engine.options.StepBudget)
	defer cancel()
	for {
		got, err := p.engine.options.Evaluator.Attempt(ctx, *attempt)
		switch {
		case errors.Is(err, worker.ErrBusy), errors.Is(err, worker.ErrClosed), errors.Is(err, worker.ErrNoWorker):
			return outcome{}, &passError{fmt.Errorf("evaluating step %s: %w", step.Name, err)} // the step is not to blame
		case err != nil:
			return outcome{}, err
		case got.Call == nil:
			attempt.Status.Notes, attempt.Variables = got.Notes, got.Variables
			return got.Outcome, got.Failure.err()
		}
		_, again := attempt.Answers[got.Call.ID]
		if !again && ctx.Err() == nil {
			attempt.Answers[got.Call.ID] = (&caller{pass: p, attempt: attempt}).answer(ctx, *got.Call)
		}
		if again || ctx.Err() != nil {
			return outcome{}, fmt.Errorf("the call of %s in its template did not finish: %w", got.Call.Name, cmp.Or(ctx.Err(), errAsksAgain))
		}
	}
}

var errAsksAgain = errors.New("it repeats a call that was answered")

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

// caller makes the calls of a template, with the rights of the change.
type caller struct {
	pass    *pass
	attempt *Attempt
}

// answer makes a call. One that has an effect each time is made once for all tries at the step. One that panics ends itself and nothing
// else.
func (c *caller) answer(ctx context.Context, call Call) (answer Answered) {
	defer func() {
		if failure := recover(); failure != nil {
			answer = Answered{Failure: &Failure{Text: fmt.Sprintf("it panicked: %v", failure)}}
		}
	}()
	if call.Provider == "" {
		return c.act(ctx, call)
	}
	note, once := "once."+call.Path, onceOnly(call)
	if noted := c.attempt.Status.Notes[note]; once && strings.HasPrefix(noted, "{") {
		return Answered{Returns: json.RawMessage(noted)}
	} else if once && noted != "" {
		return Answered{Failure: &Failure{Reason: workflow.ReasonOutput, Text: noted}}
	}
	given := &messages{}
	returns, err := c.call(ctx, call, given)
	switch {
	case isActionBreak(err):
		return Answered{Wait: true, Message: given.message}
	case err != nil:
		failure := newFailure(inOwnWords(err))
		if once && failure.Reason == workflow.ReasonOutput { // it had its effect, and this try may end before it says so
			variables{c.attempt}.SetMutableValue(failure.Text, note)
		}
		return Answered{Failure: failure}
	}
	if once {
		variables{c.attempt}.SetMutableValue(noteOf(added(call.Arguments, returns)), note)
	}
	return Answered{Returns: returns}
}

// added are the fields that a call has brought. What it was given is in the template, with the values from Secrets that no note keeps.
func added(arguments, returns json.RawMessage) json.RawMessage {
	given, brought := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	if json.Unmarshal(arguments, &given) != nil || json.Unmarshal(returns, &brought) != nil {
		return returns
	}
	maps.DeleteFunc(brought, func(field string, value json.RawMessage) bool {
		return reflect.DeepEqual(plain(value), plain(given[field]))
	})
	fields, _ := encode(brought) // it was JSON
	return fields
}

// noteOf is what is kept of an answer for later tries: its fields, or in words why there are none.
func noteOf(fields json.RawMessage) string {
	if len(fields) <= maxNote {
		return string(fields)
	}
	return fmt.Sprintf("it was made in an earlier try and is not repeated, and its answer of %d bytes is lost: at most %d are kept from try to try",
		len(fields), maxNote)
}

// act asks an action of the agent how far it is.
func (c *caller) act(ctx context.Context, call Call) Answered {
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
		return Answered{Failure: &Failure{Reason: workflow.ReasonOutput, Text: fmt.Sprintf("what it returns cannot be encoded: %v", err)}}
	}
	return Answered{Returns: returns, Message: outcome.Message}
}

// call calls a function of the engine over plain values.
func (c *caller) call(ctx context.Context, call Call, given *messages) (json.RawMessage, error) {
	if call.Name == changeObject {
		return change(ctx, c.cluster(), call.Arguments)
	}
	expression, err := cue.ExtractJSON(call.Arguments)
	if err != nil {
		return nil, err
	}
	value, err := functionOf(call.Provider, call.Name).Call(c.runtime(ctx, given), cuecontext.New().BuildExpr(expression))
	if err != nil {
		return nil, err
	}
	return value.MarshalJSON()
}

// runtime is what functions find in their context: the client of the change, without which they would take that of the process, and how
// objects are written.
func (c *caller) runtime(ctx context.Context, given *messages) context.Context {
	component := c.attempt.Component
	data := process.NewContext(process.ContextData{Name: component.Name, Namespace: component.Namespace})
	data.PushData(model.ContextStepSessionID, c.attempt.Status.ID)
	ctx = providertypes.WithRuntimeParams(ctx, providertypes.RuntimeParams{
		WorkflowContext: variables{c.attempt}, ProcessContext: data, Action: given,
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

// messages is what the engine's functions say of themselves.
type messages struct{ message string }

func (m *messages) Wait(message string)            { m.message = message }
func (m *messages) Message(message string)         { m.message = message }
func (*messages) Suspend(string)                   {}
func (*messages) Resume(string)                    {}
func (*messages) Terminate(string)                 {}
func (*messages) Fail(string)                      {}
func (*messages) GetStatus() wfv1alpha1.StepStatus { return wfv1alpha1.StepStatus{} }

// onceOnly tells what has an effect each time that it is called.
func onceOnly(call Call) bool {
	switch call.Name {
	case "send":
		return true
	case "do":
		var given struct {
			Method string `json:"method"`
			Params struct {
				Method string `json:"method"`
			} `json:"$params"`
		}
		_ = json.Unmarshal(call.Arguments, &given) // it came from CUE
		return !isRepeatable(given.Method + given.Params.Method)
	}
	return false
}

// isActionBreak tells the engine's way to end an evaluation from errors.
func isActionBreak(err error) bool {
	expected := wferrors.GenericActionError("")
	return errors.As(err, &expected)
}
