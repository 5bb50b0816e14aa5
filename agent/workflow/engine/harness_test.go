package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	testclock "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/shared/definition"
)

// flow is the test harness for one change. It records all actions in calls.
type flow struct {
	t      testing.TB
	change engine.Change
	steps  map[string]string
	clock  *testclock.FakeClock

	mutex sync.Mutex
	calls []string
	// stubs define the results of actions, dispatches and health checks by name. The default is immediate success.
	stubs      map[string]func(n int) (workflow.Outcome, error)
	callCounts map[string]int
	requests   map[string][]workflow.Request
	// dispatched is context.workflow as the last Dispatch saw it.
	dispatched map[string]any
	// created counts action calls by identity.
	created map[string]int
	// canceled lists the identities of abandoned actions.
	canceled []string
	workers  engine.Workers
}

// sameProcess handles worker requests in this process.
type sameProcess struct{}

func (sameProcess) Ask(_ context.Context, _, _ string, payload []byte) ([]byte, error) {
	return engine.Answer(payload), nil
}

var errNoStep = errors.New("no such step definition")

// newFlow returns a create change for a definition with the given workflow block.
func newFlow(t testing.TB, source string) *flow {
	f := &flow{
		t: t, steps: map[string]string{}, clock: testclock.NewFakeClock(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)),
		stubs: map[string]func(int) (workflow.Outcome, error){}, callCounts: map[string]int{}, requests: map[string][]workflow.Request{},
		created: map[string]int{}, workers: engine.Workers{Processes: sameProcess{}},
	}
	f.change = engine.Change{
		Component: workflow.Component{Namespace: "shop", Name: "db", UID: "uid-1"}, ID: "change-1", Kind: workflow.Create,
		Definition: definition.Definition{Name: "database", Files: map[string]string{"workflow.cue": source}},
		Actions:    f, Loader: f,
	}
	for _, name := range []string{"helm-install", "helm-upgrade", "notify", "refresh"} {
		f.steps[name] = fmt.Sprintf("parameters: {...}\n#do: %q\nparams: parameters\n", name)
	}
	f.steps["end"] = "import \"vela/builtin\"\nend: builtin.#Break & {$params: message: \"enough\"}"
	return f
}

// engine returns a new Engine.
func (f *flow) engine() *engine.Engine {
	f.t.Helper()
	actions := map[string]workflow.Action{}
	for _, name := range []string{"helm-install", "helm-upgrade", "notify", "refresh"} {
		actions[name] = f.action(name)
	}
	// The budget is wall-clock time, and a busy machine may exceed the default.
	workflows, err := engine.New(engine.Options{
		Actions: actions, Clock: f.clock, Evaluator: f.workers, StepBudget: time.Minute, GiveUp: f.giveUp,
	})
	if err != nil {
		f.t.Fatal(err)
	}
	return workflows
}

func (f *flow) giveUp(match func(workflow.Identity) bool) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for name, requests := range f.requests {
		for _, request := range requests {
			if match(request.Identity) {
				f.canceled = append(f.canceled, name+"/"+request.Identity.Hash())
			}
		}
	}
}

// pass makes one pass with a new engine, over a run that went through JSON, as after a restart.
func (f *flow) pass() engine.Result {
	f.t.Helper()
	result, err := f.engine().Run(context.Background(), f.change)
	if err != nil {
		f.t.Fatal(err)
	}
	f.change.Run = throughJSON(f.t, result.Run)
	return result
}

func throughJSON(t testing.TB, run workflow.Run) *workflow.Run {
	t.Helper()
	encoded, err := json.Marshal(run)
	if err != nil {
		t.Fatal(err)
	}
	decoded := &workflow.Run{}
	if err := json.Unmarshal(encoded, decoded); err != nil {
		t.Fatal(err)
	}
	return decoded
}

// finish runs passes until the run has finished, and advances the clock by each requeue delay.
func (f *flow) finish() engine.Result {
	f.t.Helper()
	for range 200 {
		result := f.pass()
		if result.Run.Finished() {
			return result
		}
		f.clock.Step(max(result.RecheckAfter, time.Second))
	}
	f.t.Fatalf("the run does not finish: %s", pretty(f.change.Run))
	return engine.Result{}
}

func (f *flow) call(name string) (workflow.Outcome, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.calls = append(f.calls, name)
	f.callCounts[name]++
	if stub := f.stubs[name]; stub != nil {
		return stub(f.callCounts[name])
	}
	return workflow.Outcome{Progress: workflow.Progress{Done: true}}, nil
}

// action returns a stub action that records its requests.
func (f *flow) action(name string) workflow.Action {
	return func(_ context.Context, request workflow.Request) (workflow.Outcome, error) {
		f.mutex.Lock()
		f.requests[name] = append(f.requests[name], request)
		f.created[name+"/"+request.Identity.Hash()]++
		f.mutex.Unlock()
		return f.call(name)
	}
}

func (f *flow) Dispatch(_ context.Context, state map[string]any) (workflow.Progress, error) {
	f.dispatched = state
	outcome, err := f.call("dispatch")
	return outcome.Progress, err
}

func (f *flow) DispatchDelete(context.Context) (workflow.Progress, error) {
	outcome, err := f.call("dispatch-delete")
	return outcome.Progress, err
}

func (f *flow) Healthy(_ context.Context, names []string) (workflow.Progress, error) {
	outcome, err := f.call("healthy " + strings.Join(names, "+"))
	return outcome.Progress, err
}

// Apply applies objects like the real implementation, but without owner labels.
func (f *flow) Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	if f.change.Client == nil {
		return workflow.Progress{}, errors.New("no client")
	}
	for _, obj := range objects {
		labels := maps.Clone(obj.GetLabels())
		if labels == nil {
			labels = map[string]string{}
		}
		labels["applied-by"] = step
		obj.SetLabels(labels)
		if err := f.change.Client.Patch(ctx, obj, client.Apply, client.FieldOwner("test"), client.ForceOwnership); err != nil {
			return workflow.Progress{}, err
		}
	}
	outcome, err := f.call("apply")
	return outcome.Progress, err
}

func (f *flow) Outputs(context.Context) (map[string]any, error) {
	return map[string]any{"service": map[string]any{"metadata": map[string]any{"name": "db"}}}, nil
}

func (f *flow) LoadStep(_ context.Context, name string) (definition.Definition, error) {
	text, ok := f.steps[name]
	if !ok {
		return definition.Definition{}, fmt.Errorf("%w: %s", errNoStep, name)
	}
	return definition.Definition{Name: name, Files: map[string]string{"template.cue": text}}, nil
}

// returns is a stub that succeeds with values.
func returns(values map[string]any) func(int) (workflow.Outcome, error) {
	return func(int) (workflow.Outcome, error) {
		return workflow.Outcome{Progress: workflow.Progress{Done: true}, Returns: values}, nil
	}
}

// doneAfter is a stub that succeeds on the nth call.
func doneAfter(n int, values map[string]any) func(int) (workflow.Outcome, error) {
	return func(calls int) (workflow.Outcome, error) {
		if calls < n {
			return workflow.Outcome{Progress: workflow.Progress{Message: "not yet"}}, nil
		}
		return workflow.Outcome{Progress: workflow.Progress{Done: true}, Returns: values}, nil
	}
}

func failsWith(err error) func(int) (workflow.Outcome, error) {
	return func(int) (workflow.Outcome, error) { return workflow.Outcome{}, err }
}

func (f *flow) wantCalls(want ...string) {
	f.t.Helper()
	if !slices.Equal(f.calls, want) {
		f.t.Errorf("calls are\n %q, want\n %q", f.calls, want)
	}
}

func wantPhase(t testing.TB, run workflow.Run, phase workflow.Phase) {
	t.Helper()
	if run.Phase != phase {
		t.Fatalf("phase is %q, want %q: %s", run.Phase, phase, pretty(run))
	}
}

// wantSteps compares name and phase of all steps.
func wantSteps(t testing.TB, run workflow.Run, want ...string) {
	t.Helper()
	var got []string
	for _, step := range run.Steps {
		got = append(got, fmt.Sprintf("%s %s", step.Name, step.Phase))
	}
	if !slices.Equal(got, want) {
		t.Errorf("steps are\n %q, want\n %q\n%s", got, want, pretty(run))
	}
}

func wantMessage(t testing.TB, message string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(message, part) {
			t.Errorf("message is %q, want %q in it", message, part)
		}
	}
}

func pretty(value any) string {
	encoded, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		return err.Error()
	}
	return string(encoded)
}

// block puts steps into a create block.
func block(steps ...string) string {
	return "workflow: create: [\n" + strings.Join(steps, ",\n") + ",\n]\n"
}
