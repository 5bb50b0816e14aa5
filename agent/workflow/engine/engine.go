package engine

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Options of an Engine. All of them may be left out.
type Options struct {
	// Actions are what `#do` without a #provider can name.
	Actions map[string]workflow.Action
	// GiveUp, if any, ends what actions still do for the steps that given says, since nobody waits for them any more.
	GiveUp func(given func(workflow.Identity) bool)
	// Evaluator evaluates the workflow block. Default: in this process.
	Evaluator Evaluator
	// Clock is the time by which timeouts and retries go. kubevela/workflow's own suspend action goes by the system's.
	Clock clock.PassiveClock
	// StepBudget bounds what one custom step may take in one pass, its calls included. Default 10 seconds.
	StepBudget time.Duration
}

const defaultStepBudget = 10 * time.Second

// Engine runs workflows. It is safe for concurrent use, but two passes over one change must not
// overlap. It keeps nothing between passes.
type Engine struct{ options Options }

// New makes an Engine, and sets what kubevela/workflow keeps for the whole process.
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

// Run makes one pass over a change: it runs what can run now and returns without waiting for anything else. What goes wrong
// with the workflow is in the result; an error means that the pass could not be made, and nothing is known to be wrong with
// the workflow. The result is to be kept in either case, since it says which steps have finished.
func (e *Engine) Run(ctx context.Context, change Change) (Result, error) {
	p, err := e.begin(change)
	if err != nil {
		return Result{}, err
	}
	e.options.GiveUp(p.identity("").Replaces)
	if !p.run.Finished() && !p.run.Suspended {
		if err = p.sequence(ctx); err == nil {
			p.conclude()
		}
	}
	p.retire(ctx)
	return Result{Run: *p.run, Workflow: p.workflow(), RecheckAfter: p.recheck}, err
}

// Leave ends what the actions of a change's run still do, and lets go of its Jobs, since nobody will go on with it. It gives the run as it
// is to be kept.
func (e *Engine) Leave(ctx context.Context, change Change) workflow.Run {
	// An operation without a step, such as the tests of a Helm release, outlasts the run.
	e.options.GiveUp(func(step workflow.Identity) bool {
		return step.Component.UID == change.Component.UID && step.Step != ""
	})
	run, err := workflow.Terminate(change.Run.Copy(), metav1.NewTime(e.options.Clock.Now()))
	if err == nil { // else it has finished, and may have left Jobs all the same
		run.Message = "Ended by the agent."
	}
	p := &pass{engine: e, change: change, run: &run}
	p.retire(ctx)
	return run
}

// begin takes up the run where the last pass left it, or begins one.
func (e *Engine) begin(change Change) (*pass, error) {
	if change.ID == "" || change.Component.UID == "" {
		return nil, fmt.Errorf("the change of Component %s/%s has no ID or no UID: both are needed to tell its steps from others",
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
			p.beginAnew()
		}
		return p, nil
	}
	begun := workflow.Begin(change.Run, change.ID, change.Kind, p.now)
	begun.Definition = hash
	p.run = &begun
	return p, nil
}

// beginAnew gives up a record that no pass can have made: it came to its end without the step that every list has. Somebody
// edited it. What its steps made is found again, since they keep their identities.
func (p *pass) beginAnew() {
	*p.run = workflow.Run{
		ChangeID: p.run.ChangeID, Kind: p.change.Kind, Definition: p.run.Definition, Attempt: p.run.Attempt,
		Phase: workflow.PhaseRunning, StartedAt: p.now, Leftover: p.run.Leftover,
	}
}
