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

// Attempt is the input for one evaluation of a custom step's template. Evaluation has no side effects: it stops at the
// first unanswered call, and is repeated with the answer. This lets it run in an unprivileged worker that can be
// killed.
type Attempt struct {
	Component  workflow.Component
	Definition definition.Definition
	Step       Step
	// Context is `context`, as JSON.
	Context json.RawMessage
	// Status belongs to the step, and Variables to the run.
	Status    workflow.StepStatus
	Variables map[string]apiextensionsv1.JSON
	Now       metav1.Time
	// Actions lists the valid names for a `#do` without a #provider.
	Actions []string
	// Answers holds the results of earlier calls, by call ID.
	Answers map[string]Answered
}

// Call is a provider function or action that a template invokes.
type Call struct {
	// ID identifies the call within the template. The worker computes it, because JSON is not byte-stable across
	// processes.
	ID string
	// Path of the call in the template.
	Path string
	// Provider names a kubevela/workflow provider. It is empty for an agent action.
	Provider string
	Name     string
	// Arguments are a JSON object.
	Arguments json.RawMessage
}

// Answered is the result of a Call.
type Answered struct {
	// Returns is a JSON object that is unified with the call.
	Returns json.RawMessage
	// Wait is set if the call must be repeated in a later attempt, after Recheck if that is nonzero.
	Wait    bool
	Recheck time.Duration
	Message string
	Failure *Failure
}

// Failure is an error serialized for another process.
type Failure struct {
	Text string
	// Reason is set for permanent failures.
	Reason string
	// RetryAfter is set for a *workflow.RetryError.
	RetryAfter time.Duration
}

func newFailure(err error) *Failure {
	if err == nil {
		return nil
	}
	failure := &Failure{Text: err.Error()}
	if permanent := (*workflow.FailureError)(nil); errors.As(err, &permanent) {
		failure.Reason = permanent.Reason
		if failure.Reason == "" {
			failure.Reason = workflow.ReasonAction
		}
	}
	if retry := (*workflow.RetryError)(nil); errors.As(err, &retry) {
		failure.RetryAfter = retry.After
	}
	return failure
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

// Attempted is the result of an Attempt.
type Attempted struct {
	// Call is set if the template needs an answer first. The other fields are then meaningless.
	Call *Call
	// Outcome of the step, and why it failed.
	Outcome stepResult
	Failure *Failure
	// Notes and Variables are the updated state of the step and the run.
	Notes     map[string]string
	Variables map[string]apiextensionsv1.JSON
}

// evaluation holds the working state of an Attempt.
type evaluation struct {
	*Attempt
	// pendingCall is the first unanswered call.
	pendingCall *Call
	// err is the function's own error. kubevela/workflow's version of it would include all arguments.
	err error
	// waits is set if an action is not done yet. recheck is then its polling interval.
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
		Call: e.pendingCall, Outcome: result, Failure: newFailure(err), Notes: attempt.Status.Notes, Variables: attempt.Variables,
	}, nil
}

// run validates the template and evaluates it with kubevela/workflow.
func (e *evaluation) run(ctx context.Context) (result stepResult, err error) {
	defer cue.Guard(e.Step.Type, &err)
	task, err := e.prepare()
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		return stepResult{}, failed(workflow.ReasonRendering, "its definition %s cannot be used with these properties: %w", e.Step.Type, err)
	}
	if err != nil {
		return stepResult{}, err
	}
	return task.run(ctx)
}

// prepare validates the definition before kubevela/workflow sees it.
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

// resolve unifies value with the result of call.
func (e *evaluation) resolve(ctx context.Context, value cuelang.Value, call Call) (cuelang.Value, error) {
	returns, err := e.answer(ctx, call)
	if err != nil {
		return value, err
	}
	return fill(value, "", returns)
}

// answer returns the result of call. If there is none yet, it stops the evaluation.
func (e *evaluation) answer(ctx context.Context, call Call) (json.RawMessage, error) {
	action := providertypes.RuntimeParamsFrom(ctx).Action
	call.ID = fmt.Sprintf("%x", sha256.Sum256([]byte(call.Path+" "+call.Provider+"."+call.Name+string(call.Arguments))))
	answer, known := e.Answers[call.ID]
	switch {
	case !known && e.pendingCall == nil:
		e.pendingCall = &call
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

// fill unifies JSON with a field of value, or with value itself if field is empty.
func fill(value cuelang.Value, field string, encoded []byte) (cuelang.Value, error) {
	expression, err := cue.ExtractJSON(encoded)
	if err != nil {
		return value, err
	}
	return value.FillPath(cuelang.ParsePath(field), value.Context().BuildExpr(expression)), nil
}

// proxyClient forwards reads and writes to the agent as Calls. It serves provider functions that read, modify and write
// one object in the worker.
type proxyClient struct {
	refusingClient
	evaluation *evaluation
	path       string
}

func (c proxyClient) Get(ctx context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	wanted := &unstructured.Unstructured{}
	wanted.SetGroupVersionKind(object.GetObjectKind().GroupVersionKind())
	wanted.SetNamespace(key.Namespace)
	wanted.SetName(key.Name)
	arguments, err := encode(map[string]any{"$params": map[string]any{"value": wanted.Object}})
	if err != nil {
		return err
	}
	returns, err := c.evaluation.answer(ctx, Call{Path: c.path, Provider: "kube", Name: "read", Arguments: arguments})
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

func (c proxyClient) write(ctx context.Context, _ client.Client, _, _ string, objects ...*unstructured.Unstructured) error {
	for _, object := range objects {
		arguments, err := object.MarshalJSON()
		if err != nil {
			return err
		}
		returns, err := c.evaluation.answer(ctx, Call{Path: c.path, Provider: "kube", Name: changeObject, Arguments: arguments})
		if err != nil {
			return err
		}
		if err := object.UnmarshalJSON(returns); err != nil {
			return err
		}
	}
	return nil
}
