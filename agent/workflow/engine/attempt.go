package engine

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"time"

	cuelang "cuelang.org/go/cue"
	wferrors "github.com/kubevela/workflow/pkg/errors"
	providertypes "github.com/kubevela/workflow/pkg/providers/types"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Attempt is one evaluation of a custom step's template, with all that it sees. The template calls nothing by itself: where it needs to know
// what a call gives, the evaluation ends with the question, and is made again with the answer. So it can run in a process without any
// rights, which can be ended.
type Attempt struct {
	Component  workflow.Component
	Definition definition.Definition
	Step       Step
	// Context is `context`, as JSON.
	Context json.RawMessage
	// Status is the step's own, and Variables are those of the run.
	Status    workflow.StepStatus
	Variables map[string]apiextensionsv1.JSON
	Now       metav1.Time
	// Actions are the names that a `#do` without a #provider can have.
	Actions []string
	// Answers are what calls have given, by their IDs.
	Answers map[string]Answered
}

// Call is what a template asks for.
type Call struct {
	// ID tells the call from all others in the template. It is made where that is evaluated, since JSON does not stay as it is on its way.
	ID string
	// Path of the call in the template.
	Path string
	// Provider is that of the engine whose function is called, or empty for an action of the agent.
	Provider string
	Name     string
	// Arguments are a JSON object.
	Arguments json.RawMessage
}

// Answered is what a call has given.
type Answered struct {
	// Returns is a JSON object that is laid over the call.
	Returns json.RawMessage
	// Wait is set where the call is to be made again in a later try, after Recheck if that is not 0.
	Wait    bool
	Recheck time.Duration
	Message string
	Failure *Failure
}

// Failure is an error that travels between processes.
type Failure struct {
	Text string
	// Reason is set where trying again would not help.
	Reason string
	// RetryAfter is set for a *workflow.RetryError.
	RetryAfter time.Duration
}

func newFailure(err error) *Failure {
	if err == nil {
		return nil
	}
	made := &Failure{Text: err.Error()}
	if permanent := (*workflow.FailureError)(nil); errors.As(err, &permanent) {
		made.Reason = permanent.Reason
		if made.Reason == "" {
			made.Reason = workflow.ReasonAction
		}
	}
	if retry := (*workflow.RetryError)(nil); errors.As(err, &retry) {
		made.RetryAfter = retry.After
	}
	return made
}

func (f *Failure) err() error {
	switch {
	case f == nil:
		return nil
	case f.RetryAfter > 0:
		return &workflow.RetryError{Err: errors.New(f.Text), After: f.RetryAfter}
	case f.Reason == "":
		return errors.New(f.Text)
	}
	return &workflow.FailureError{Reason: f.Reason, Err: errors.New(f.Text)}
}

// Attempted is what an evaluation came to.
type Attempted struct {
	// Call is set where the template needs an answer first. The rest then means nothing.
	Call *Call
	// Outcome of the step, and why it failed.
	Outcome outcome
	Failure *Failure
	// Notes are the step's, and Variables are the run's, as they are now.
	Notes     map[string]string
	Variables map[string]apiextensionsv1.JSON
}

// evaluation is an Attempt under way.
type evaluation struct {
	*Attempt
	// asked is the first call that there is no answer to.
	asked *Call
	// err is why a function failed, in its own words. The engine's words hold all that the function was given.
	err error
	// waits is set when an action is not done yet; recheck is then its own.
	waits   bool
	recheck time.Duration
}

// Attempt evaluates in this process.
func (inProcess) Attempt(ctx context.Context, attempt Attempt) (Attempted, error) {
	fence()
	attempt.Variables, attempt.Status.Notes = maps.Clone(attempt.Variables), maps.Clone(attempt.Status.Notes)
	e := &evaluation{Attempt: &attempt}
	result, err := e.run(ctx)
	return Attempted{
		Call: e.asked, Outcome: result, Failure: newFailure(err), Notes: attempt.Status.Notes, Variables: attempt.Variables,
	}, nil
}

// run evaluates the template on the engine, unless something is wrong with it.
func (e *evaluation) run(ctx context.Context) (result outcome, err error) {
	defer cue.Guard(e.Step.Type, &err)
	task, err := e.prepare()
	if wrong := (*cue.Error)(nil); errors.As(err, &wrong) {
		return outcome{}, failed(workflow.ReasonRendering, "its definition %s cannot be used with these properties: %w", e.Step.Type, err)
	}
	if err != nil {
		return outcome{}, err
	}
	return task.run(ctx)
}

// prepare finds everything that is wrong with the definition before the engine sees it.
func (e *evaluation) prepare() (*task, error) {
	template, err := readTemplate(e.Definition)
	if err != nil {
		return nil, err
	}
	available := newProviders(e.Actions)
	if err := available.check(template); err != nil {
		return nil, err
	}
	parameters := json.RawMessage("{}")
	if len(e.Step.Properties) > 0 { // nil would be null
		if parameters, err = encode(e.Step.Properties); err != nil {
			return nil, err
		}
	}
	compiler, err := available.compiler(template.imports)
	if err != nil {
		return nil, err
	}
	// The check builds its own copies of the imports, since building writes into them.
	checker, err := available.compiler(template.imports)
	if err != nil {
		return nil, err
	}
	if err := template.check(checker.GetImports(), e.Context, parameters); err != nil {
		return nil, err
	}
	if err := available.checkProperties(template, e.Step.Properties); err != nil {
		return nil, err
	}
	return &task{evaluation: e, template: template, compiler: compiler, parameters: parameters}, nil
}

type evaluationKey struct{}

func withEvaluation(ctx context.Context, e *evaluation) context.Context {
	return context.WithValue(ctx, evaluationKey{}, e)
}

func evaluationFrom(ctx context.Context) *evaluation { return ctx.Value(evaluationKey{}).(*evaluation) }

// ask lays over value what a call has given.
func (e *evaluation) ask(ctx context.Context, value cuelang.Value, call Call) (cuelang.Value, error) {
	returns, err := e.answer(ctx, call)
	if err != nil {
		return value, err
	}
	return fill(value, "", returns)
}

// answer is what a call has given. Where that is not known yet, the evaluation ends.
func (e *evaluation) answer(ctx context.Context, call Call) (json.RawMessage, error) {
	action := providertypes.RuntimeParamsFrom(ctx).Action
	call.ID = fmt.Sprintf("%x", sha256.Sum256([]byte(call.Path+" "+call.Provider+"."+call.Name+string(call.Arguments))))
	answer, known := e.Answers[call.ID]
	switch {
	case !known && e.asked == nil:
		e.asked = &call
	case answer.Failure != nil:
		return nil, answer.Failure.err()
	case known && !answer.Wait:
		action.Message(answer.Message)
		return answer.Returns, nil
	}
	if call.Provider == "" {
		e.waits, e.recheck = true, answer.Recheck
	}
	action.Wait(answer.Message)
	return nil, wferrors.GenericActionError(wferrors.ActionWait)
}

// fill puts JSON into a field of value, or over all of it.
func fill(value cuelang.Value, field string, encoded []byte) (cuelang.Value, error) {
	expression, err := cue.ExtractJSON(encoded)
	if err != nil {
		return value, err
	}
	return value.FillPath(cuelang.ParsePath(field), value.Context().BuildExpr(expression)), nil
}

// asking is a client for functions of the engine that do more than call the cluster. They read one object, and write it.
type asking struct {
	refusingClient
	evaluation *evaluation
	path       string
}

func (a asking) Get(ctx context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	wanted := &unstructured.Unstructured{}
	wanted.SetGroupVersionKind(object.GetObjectKind().GroupVersionKind())
	wanted.SetNamespace(key.Namespace)
	wanted.SetName(key.Name)
	arguments, err := encode(map[string]any{"$params": map[string]any{"value": wanted.Object}})
	if err != nil {
		return err
	}
	returns, err := a.evaluation.answer(ctx, Call{Path: a.path, Provider: "kube", Name: "read", Arguments: arguments})
	if err != nil {
		return err
	}
	var read struct {
		Returns struct {
			Value json.RawMessage `json:"value"`
			Err   string          `json:"err"`
		} `json:"$returns"`
	}
	if err := json.Unmarshal(returns, &read); err != nil {
		return err
	}
	if read.Returns.Err != "" {
		return errors.New(read.Returns.Err)
	}
	return json.Unmarshal(read.Returns.Value, object)
}

func (a asking) write(ctx context.Context, _ client.Client, _, _ string, objects ...*unstructured.Unstructured) error {
	for _, object := range objects {
		arguments, err := object.MarshalJSON()
		if err != nil {
			return err
		}
		returns, err := a.evaluation.answer(ctx, Call{Path: a.path, Provider: "kube", Name: changeObject, Arguments: arguments})
		if err != nil {
			return err
		}
		if err := object.UnmarshalJSON(returns); err != nil {
			return err
		}
	}
	return nil
}
