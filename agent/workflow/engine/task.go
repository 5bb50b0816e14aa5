package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	cuelang "cuelang.org/go/cue"
	oamv1alpha1 "github.com/kubevela/pkg/apis/oam/v1alpha1"
	"github.com/kubevela/pkg/cue/cuex"
	monitor "github.com/kubevela/pkg/monitor/context"
	wfv1alpha1 "github.com/kubevela/workflow/api/v1alpha1"
	wfcontext "github.com/kubevela/workflow/pkg/context"
	"github.com/kubevela/workflow/pkg/cue/model/value"
	"github.com/kubevela/workflow/pkg/cue/process"
	wfbuiltin "github.com/kubevela/workflow/pkg/providers/builtin"
	"github.com/kubevela/workflow/pkg/tasks/custom"
	wftypes "github.com/kubevela/workflow/pkg/types"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// task is a validated custom step.
type task struct {
	*evaluation
	template   *template
	compiler   *cuex.Compiler
	parameters json.RawMessage
}

// run executes the step on kubevela/workflow's task runner, without its default hooks. This package handles inputs,
// outputs, `if` and timeouts.
func (t *task) run(ctx context.Context) (stepResult, error) {
	fields, _ := plain(t.Context).(map[string]any)
	processContext := process.NewContext(process.ContextData{Name: t.Component.Name, Namespace: t.Component.Namespace, CustomData: fields})
	const quiet = 9
	load := func(context.Context, string) (string, error) { return t.template.text, nil }
	generate, err := custom.NewTaskLoader(load, quiet, processContext, t.compiler).GetTaskGenerator(ctx, t.Step.Type)
	if err != nil {
		return stepResult{}, fmt.Errorf("the engine cannot load it: %w", err)
	}
	runner, err := generate(oamv1alpha1.WorkflowStep{WorkflowStepBase: oamv1alpha1.WorkflowStepBase{
		Name: t.Step.Name, Type: t.Step.Type, Properties: &runtime.RawExtension{Raw: t.parameters},
	}}, &wftypes.TaskGeneratorOptions{ID: t.Status.ID})
	if err != nil {
		return stepResult{}, fmt.Errorf("the engine cannot load it: %w", err)
	}
	var result cuelang.Value
	capture := func(_ wfcontext.Context, value cuelang.Value, _ oamv1alpha1.WorkflowStep,
		_ wfv1alpha1.StepStatus, _ map[string]wfv1alpha1.StepStatus) error {
		result = value
		return nil
	}
	passThrough := func(_ wfcontext.Context, value cuelang.Value, _ oamv1alpha1.WorkflowStep) (cuelang.Value, error) {
		return value, nil
	}
	stepContext := &tracer{Context: withEvaluation(ctx, t.evaluation), id: t.Status.ID}
	reported, operation, err := runner.Run(variables{t.Attempt}, &wftypes.TaskRunOptions{
		GetTracer:     func(string, oamv1alpha1.WorkflowStep) monitor.Context { return stepContext },
		StepStatus:    map[string]wfv1alpha1.StepStatus{t.Step.Name: {Phase: wfv1alpha1.WorkflowStepPhase(t.Status.Phase)}},
		PreStartHooks: []wftypes.TaskPreStartHook{passThrough},
		PostStopHooks: []wftypes.TaskPostStopHook{capture},
	})
	if err != nil {
		return stepResult{}, fmt.Errorf("the engine cannot run it: %w", err)
	}
	return t.toResult(reported, operation, result)
}

// toResult converts the runner's status. For a step that has not succeeded, it includes the available outputs.
func (t *task) toResult(status wfv1alpha1.StepStatus, operation *wftypes.Operation, result cuelang.Value) (stepResult, error) {
	decided, err := t.decide(status, operation, result)
	if (err != nil || decided.Phase != workflow.StepSucceeded) && result.Exists() {
		_ = t.collect(result, &decided)
	}
	return decided, err
}

// decide accepts a reported success only if the template has no errors.
func (t *task) decide(status wfv1alpha1.StepStatus, operation *wftypes.Operation, result cuelang.Value) (stepResult, error) {
	if t.err != nil {
		return stepResult{}, t.err
	}
	switch {
	case status.Phase == wfv1alpha1.WorkflowStepPhaseFailed && status.Reason == wftypes.StatusReasonExecute:
		return stepResult{}, errors.New(status.Message)
	case status.Phase == wfv1alpha1.WorkflowStepPhaseFailed:
		return stepResult{}, failed(status.Reason, "%s", status.Message)
	case status.Phase == wfv1alpha1.WorkflowStepPhaseSuspending:
		return stepResult{Phase: workflow.StepSuspending, Reason: workflow.ReasonSuspend, Message: status.Message, Recheck: t.resumesIn(status.ID)}, nil
	case status.Phase == wfv1alpha1.WorkflowStepPhaseRunning:
		return stepResult{
			Phase: workflow.StepRunning, Reason: workflow.ReasonWait, Message: status.Message, UnderWay: t.waits, Recheck: t.recheckIn(),
		}, nil
	case status.Phase != wfv1alpha1.WorkflowStepPhaseSucceeded:
		return stepResult{}, fmt.Errorf("the engine ended it in phase %q", status.Phase)
	}
	succeeded := stepResult{Phase: workflow.StepSucceeded, Message: status.Message, Terminate: operation.Terminated}
	if succeeded.Terminate {
		return succeeded, nil // the rest of the template was not evaluated
	}
	if err := result.Validate(); err != nil {
		return stepResult{}, failed(workflow.ReasonRendering, "its definition conflicts with what its actions returned: %s", reasonOf(err))
	}
	if err := checkResolved(result); err != nil {
		return stepResult{}, err
	}
	return succeeded, t.collect(result, &succeeded)
}

// collect reads the template's $returns and the step's outputs. It returns the first error, but collects the rest.
func (t *task) collect(result cuelang.Value, into *stepResult) (firstErr error) {
	if returns := result.LookupPath(cuelang.ParsePath("$returns")); returns.Exists() {
		encoded, err := returns.MarshalJSON()
		if err == nil {
			err = json.Unmarshal(encoded, &into.Returns)
		}
		if err != nil {
			firstErr = failed(workflow.ReasonOutput, "its return values cannot be read: %s", reasonOf(err))
		}
	}
	into.Outputs = map[string]json.RawMessage{}
	for _, output := range t.Step.Outputs {
		found, err := find(result, output.ValueFrom)
		if err != nil {
			firstErr = cmp.Or(firstErr, failed(workflow.ReasonOutput, "output %s: there is no %s: %s", output.Name, output.ValueFrom, reasonOf(err)))
			continue
		}
		encoded, err := found.MarshalJSON()
		if err != nil {
			firstErr = cmp.Or(firstErr, failed(workflow.ReasonOutput, "output %s: %s is not known: %s", output.Name, output.ValueFrom, reasonOf(err)))
			continue
		}
		into.Outputs[output.Name] = encoded
	}
	return firstErr
}

// find evaluates from as a path in the template, a path in $returns, or an expression.
func find(result cuelang.Value, from string) (cuelang.Value, error) {
	for _, text := range []string{from, "$returns." + from} {
		if path := cuelang.ParsePath(text); path.Err() == nil {
			if found := result.LookupPath(path); found.Exists() {
				return found, nil
			}
		}
	}
	found, err := value.LookupValueByScript(result, from)
	if (err != nil || found.Err() != nil) && !strings.Contains(from, "$returns") {
		// KubeVela workflows refer to output.value of read-object, which KubeVela resolves in output.$returns.
		if inner, lookupErr := value.LookupValueByScript(result, strings.ReplaceAll(from, "output.", "output.$returns.")); lookupErr == nil && inner.Err() == nil {
			return inner, nil
		}
	}
	return found, err
}

// recheckIn returns the action's polling interval, or a growing delay if the template waits for something else.
func (t *task) recheckIn() time.Duration {
	if t.waits {
		return t.recheck
	}
	return pollDelay(t.Now.Sub(t.Status.StartedAt.Time))
}

// resumesIn returns the time until a timed suspend action resumes, or 0.
func (t *task) resumesIn(id string) time.Duration {
	resume, err := time.Parse(time.RFC3339, variables{t.Attempt}.GetMutableValue(id, wfbuiltin.ResumeTimeStamp))
	if err != nil {
		return 0
	}
	return max(resume.Sub(t.Now.Time), minDelay)
}

// tracer is a monitor.Context that discards logs, which would include step arguments and Secret values. Errors are
// reported in the step's status.
type tracer struct {
	context.Context
	id string
}

var _ monitor.Context = &tracer{}

func (t *tracer) GetContext() context.Context                      { return t.Context }
func (t *tracer) SetContext(ctx context.Context)                   { t.Context = ctx }
func (t *tracer) AddTag(...any) monitor.Context                    { return t }
func (t *tracer) GetID() string                                    { return t.id }
func (t *tracer) Fork(string, ...monitor.Exporter) monitor.Context { return &tracer{t.Context, t.id} }
func (*tracer) Commit(string)                                      {}
func (*tracer) Info(string, ...any)                                {}
func (*tracer) InfoDepth(int, string, ...any)                      {}
func (*tracer) Error(error, string, ...any)                        {}
func (*tracer) ErrorDepth(int, error, string, ...any)              {}
func (*tracer) Printf(string, ...any)                              {}
func (*tracer) V(int)                                              {}
