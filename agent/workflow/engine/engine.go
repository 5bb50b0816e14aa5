package engine

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Options configures an Engine. All fields are optional.
type Options struct {
	// Actions implement `#do` without a #provider, by name.
	Actions map[string]workflow.Action
	// GiveUp, if set, cancels the background work of the abandoned steps that match.
	GiveUp func(match func(workflow.Identity) bool)
	// Evaluator evaluates the workflow block. Default: in this process.
	Evaluator Evaluator
	// Clock drives timeouts and retries. kubevela/workflow's suspend action always uses the system clock.
	Clock clock.PassiveClock
	// StepBudget limits the time of one custom step per pass, including its calls. Default 10 seconds.
	StepBudget time.Duration
}

const defaultStepBudget = 10 * time.Second

// Engine runs workflows. It is safe for concurrent use, but two passes over one change must not
// overlap. It keeps nothing between passes.
type Engine struct{ options Options }

// New returns an Engine. It also initializes the global state of kubevela/workflow.
func New(options Options) (*Engine, error) {
	fence()
	if options.Evaluator == nil {
		options.Evaluator = inProcess{}
	}
	if options.Clock == nil {
		options.Clock = clock.RealClock{}
	}
	if options.GiveUp == nil {
		options.GiveUp = func(func(workflow.Identity) bool) {}
	}
	if options.StepBudget <= 0 {
		options.StepBudget = defaultStepBudget
	}
	return &Engine{options: options}, nil
}

// Run makes one non-blocking pass over a change. Workflow failures are reported in the result; an error means that the
// pass itself failed. Store the result in either case, because it records the finished steps.
func (e *Engine) Run(ctx context.Context, change Change) (Result, error) {
	p, err := e.begin(change)
	if err != nil {
		return Result{}, err
	}
	e.options.GiveUp(p.identity("").Replaces)
	if !p.run.Finished() && !p.run.Suspended {
		if err = p.runElements(ctx); err == nil {
			p.summarize()
		}
	}
	p.releaseJobs(ctx)
	return Result{Run: *p.run, Workflow: p.workflow(), RecheckAfter: p.recheck}, err
}

// Leave abandons the run of a change: it cancels the actions and releases the Jobs. It returns the run to store.
func (e *Engine) Leave(ctx context.Context, change Change) workflow.Run {
	// An operation without a step, such as the tests of a Helm release, outlasts the run.
	e.options.GiveUp(func(step workflow.Identity) bool {
		return step.Component.UID == change.Component.UID && step.Step != ""
	})
	run, err := workflow.Terminate(change.Run.Copy(), metav1.NewTime(e.options.Clock.Now()))
	if err == nil { // otherwise it has already finished, but may still have leftover Jobs
		run.Message = "Ended by the agent."
	}
	p := &pass{engine: e, change: change, run: &run}
	p.releaseJobs(ctx)
	return run
}

// begin resumes the stored run, or starts a new one.
func (e *Engine) begin(change Change) (*pass, error) {
	if change.ID == "" || change.Component.UID == "" {
		return nil, fmt.Errorf("the change of Component %s/%s has no ID or no UID: both are needed to identify its steps",
			change.Component.Namespace, change.Component.Name)
	}
	p := &pass{engine: e, change: change, now: metav1.NewTime(e.options.Clock.Now().UTC().Truncate(time.Second))}
	hash := change.Definition.Hash()
	if last := change.Run; last != nil && last.ChangeID == change.ID {
		if last.Definition != "" && last.Definition != hash {
			return nil, fmt.Errorf("change %s began with another content of definition %s: "+
				"a definition that changes needs a change of its own", change.ID, change.Definition.Name)
		}
		copied := last.Copy()
		p.run = &copied
		p.run.Definition = hash
		if p.run.Phase == workflow.PhaseSucceeded && !p.hasBoundary(anyElement) {
			p.resetRun()
		}
		return p, nil
	}
	run := workflow.Begin(change.Run, change.ID, change.Kind, p.now)
	run.Definition = hash
	p.run = &run
	return p, nil
}

// resetRun discards a manually edited run that finished without its boundary step. Steps keep their identities, and so
// find their existing objects.
func (p *pass) resetRun() {
	*p.run = workflow.Run{
		ChangeID: p.run.ChangeID, Kind: p.change.Kind, Definition: p.run.Definition, Attempt: p.run.Attempt,
		Phase: workflow.PhaseRunning, StartedAt: p.now, Leftover: p.run.Leftover,
	}
}
