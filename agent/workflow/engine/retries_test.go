package engine_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// failsEvery is a stub whose attempts each take the given number of passes and then fail.
func failsEvery(passes int, failure error) func(int) (workflow.Outcome, error) {
	return func(calls int) (workflow.Outcome, error) {
		if calls%passes != 0 {
			return workflow.Outcome{Progress: workflow.Progress{Message: "under way", RecheckAfter: time.Second}}, nil
		}
		return workflow.Outcome{}, fmt.Errorf("%w, in try %d", failure, calls/passes)
	}
}

func TestAsyncAttemptKeepsFailureCount(t *testing.T) {
	for name, test := range map[string]struct {
		step  string
		tries int
	}{
		"no retries": {`{type: "helm-install", retries: 0}`, 1},
		"one":        {`{type: "helm-install", retries: 1}`, 2},
		"default":    {`{type: "helm-install"}`, 11},
		"in a group": {`{type: "step-group", subSteps: [{type: "helm-install", retries: 1}]}`, 2},
	} {
		for _, kind := range []workflow.Kind{workflow.Create, workflow.Upgrade, workflow.Delete} {
			t.Run(name+" at "+string(kind), func(t *testing.T) {
				f := newFlow(t, "workflow: create: ["+test.step+"]\nworkflow: delete: ["+test.step+"]")
				f.change.Kind = kind
				f.stubs["helm-install"] = failsEvery(4, errors.New("timed out"))
				result := f.finish()
				wantPhase(t, result.Run, workflow.PhaseFailed)
				wantMessage(t, result.Run.Message, fmt.Sprintf("timed out, in try %d", test.tries))
				if f.callCounts["helm-install"] != 4*test.tries {
					t.Errorf("it was tried %d times, want %d", f.callCounts["helm-install"]/4, test.tries)
				}
			})
		}
	}
}

func TestSuccessfulPollResetsFailureCount(t *testing.T) {
	f := newFlow(t, block(`{type: "poll", retries: 2}`))
	const waits = "import \"vela/builtin\"\nwait: builtin.#ConditionalWait & {$params: continue: false}"
	for range 4 {
		for range 2 {
			delete(f.steps, "poll") // so that it cannot be loaded
			wantPhase(t, f.pass().Run, workflow.PhaseRunning)
			f.clock.Step(time.Minute)
		}
		f.steps["poll"] = waits
		wantPhase(t, f.pass().Run, workflow.PhaseRunning)
		f.clock.Step(time.Minute)
	}
}

func TestFailedJobRetries(t *testing.T) {
	t.Parallel()
	for retries, want := range map[string]int{"": 1, "retries: 0": 1, "retries: 2": 3} {
		t.Run(retries, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", `+retries+`
				properties: {image: "x", timeout: "1s", resources: requests: cpu: "9000"}}`))
			result := f.await()
			wantPhase(t, result.Run, workflow.PhaseFailed)
			wantMessage(t, result.Run.Message, "Job db-", "DeadlineExceeded")
			jobs := f.jobs()
			if len(jobs) != want {
				t.Errorf("%d Jobs were created, want %d", len(jobs), want)
			}
			for _, job := range jobs {
				if job.Spec.TTLSecondsAfterFinished == nil {
					t.Errorf("Job %s has no TTL", job.Name)
				}
			}
		})
	}
}

// flakyClient fails its first Get calls.
type flakyClient struct {
	client.Client
	calls int
}

func (c *flakyClient) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if c.calls--; c.calls >= 0 {
		return errors.New("connection refused")
	}
	return c.Client.Get(ctx, key, object, options...)
}

func TestOutageDoesNotFailJob(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", retries: 1, properties: image: "x"}`))
	f.pass()
	f.change.Client = &flakyClient{Client: spokeClient, calls: 5}
	for range 5 {
		result, err := f.engine().Run(t.Context(), f.change)
		if err == nil || result.Run.Finished() {
			t.Fatalf("a pass without the cluster returned phase %s and %v", result.Run.Phase, err)
		}
		f.change.Run = throughJSON(t, result.Run)
	}
	wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
	if n := len(f.jobs()); n != 1 {
		t.Errorf("%d Jobs were created", n)
	}
}

func TestTimeoutCancelsActions(t *testing.T) {
	for name, step := range map[string]string{
		"step timeout":  `{type: "helm-install", timeout: "1m"}`,
		"group timeout": `{type: "step-group", timeout: "1m", subSteps: [{type: "helm-install"}]}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFlow(t, block(step))
			f.stubs["helm-install"] = doneAfter(1000, nil)
			f.pass()
			f.clock.Step(time.Minute)
			if result := f.pass(); !result.Run.Finished() || len(f.canceled) != 1 {
				t.Errorf("canceled %q, and the run is %s", f.canceled, result.Run.Phase)
			}
		})
	}
}

func TestRetryErrorDoesNotConsumeRetries(t *testing.T) {
	f := newFlow(t, block(`{type: "helm-install"}`))
	f.stubs["helm-install"] = failsWith(&workflow.RetryError{Err: errors.New("the registry is down"), After: time.Hour})
	since := f.pass().Run.Steps[0].FailingSince
	for range 20 {
		f.clock.Step(time.Minute)
		result := f.pass()
		wantMessage(t, result.Run.Message, "the registry is down")
		if step := result.Run.Steps[0]; step.Finished() || step.Failures > 0 || since == nil || !since.Equal(step.FailingSince) || result.RecheckAfter != time.Hour {
			t.Fatalf("the step is %s, and asks for a pass in %s", pretty(step), result.RecheckAfter)
		}
	}
	f.stubs["helm-install"] = returns(nil)
	if run := f.pass().Run; run.Phase != workflow.PhaseSucceeded || run.Steps[0].FailingSince != nil {
		t.Errorf("the next pass returned %s", pretty(run))
	}
}
