package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const waitTimeout = 3 * time.Minute

// migration is the KEP's example of run-job.
const migration = `
workflow: {
	create: [
		if context.event == "create" {
			{ type: "run-job", properties: {
					image: "migrate:latest"
					command: ["./migrate", "up"]
				}
			}
		},
		if context.event == "upgrade" && context.paramsChanged {
			{ type: "run-job", properties: {
					image: "migrate:latest"
					command: ["./migrate", "up"]
				}
			}
		},
		{ type: "dispatch" },
		{ type: "wait-healthy", selector: { names: ["database"] } },
	]
	delete: [
		{ type: "run-job", properties: {
				image: "migrate:latest"
				command: ["./migrate", "down"]
			}
		},
		{ type: "dispatch-delete" },
	]
}
`

func jobFlow(t *testing.T, source string) *flow {
	f := newFlow(t, source)
	f.change.Component.Namespace, f.change.Client = newNamespace(t), spokeClient
	return f
}

func (f *flow) jobs() []batchv1.Job {
	f.t.Helper()
	list := &batchv1.JobList{}
	if err := spokeClient.List(f.t.Context(), list, client.InNamespace(f.change.Component.Namespace)); err != nil {
		f.t.Fatal(err)
	}
	return list.Items
}

// await runs passes until the run has finished, each with a new engine and only the stored state.
func (f *flow) await() engine.Result {
	f.t.Helper()
	deadline := time.NewTimer(waitTimeout)
	defer deadline.Stop()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for {
		result := f.pass()
		if result.Run.Finished() {
			return result
		}
		select {
		case <-poll.C:
			f.clock.Step(time.Second)
		case <-deadline.C:
			f.t.Fatalf("the run does not finish: %s", pretty(result.Run))
		}
	}
}

func TestMigrationRunsOncePerChange(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		kind    workflow.Kind
		changed bool
		command string
		calls   []string
	}{
		"create":                      {workflow.Create, false, "up", []string{"dispatch", "healthy database"}},
		"upgrade with new parameters": {workflow.Upgrade, true, "up", []string{"dispatch", "healthy database"}},
		"upgrade of something else":   {workflow.Upgrade, false, "", []string{"dispatch", "healthy database"}},
		"delete":                      {workflow.Delete, false, "down", []string{"dispatch-delete"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, migration)
			f.change.Kind, f.change.Context.ParamsChanged = test.kind, test.changed
			if first := f.pass(); test.command != "" {
				wantPhase(t, first.Run, workflow.PhaseRunning)
				wantMessage(t, first.Run.Message, "Step run-job: waiting for Job db-")
				if first.RecheckAfter != 0 || len(f.calls) > 0 {
					t.Errorf("the first pass requeues after %s and called %q", first.RecheckAfter, f.calls)
				}
				f.change.Run = nil // the first result is lost, so the Job has to be found again
			}
			wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
			f.wantCalls(test.calls...)
			jobs := f.jobs()
			if test.command == "" {
				if len(jobs) != 0 {
					t.Errorf("%d Jobs were created", len(jobs))
				}
				return
			}
			if len(jobs) != 1 {
				t.Fatalf("%d Jobs were created, want 1", len(jobs))
			}
			job := jobs[0]
			if command := job.Spec.Template.Spec.Containers[0].Command; command[1] != test.command {
				t.Errorf("the Job runs %q", command)
			}
			if job.Labels[corev1alpha1.ComponentUIDLabel] != "uid-1" || job.Labels[corev1alpha1.ComponentNameLabel] != "db" {
				t.Errorf("the Job has labels %v", job.Labels)
			}
			if job.Spec.TTLSecondsAfterFinished == nil {
				t.Error("the finished Job has no TTL")
			}
		})
	}
}

func TestFailedJobFailsStep(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", timeout: "1h", properties: {image: "x", timeout: "1s", resources: requests: cpu: "9000"}}`))
	result := f.await()
	wantPhase(t, result.Run, workflow.PhaseFailed)
	wantMessage(t, result.Run.Message, "Step run-job failed: its Job db-", "DeadlineExceeded")
	f.wantCalls()
	if ttl := f.jobs()[0].Spec.TTLSecondsAfterFinished; ttl == nil {
		t.Error("the finished Job has no TTL")
	}
}

func TestUnfinishedJobHasNoTTL(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
	f.pass()
	if ttl := f.jobs()[0].Spec.TTLSecondsAfterFinished; ttl != nil {
		t.Errorf("the Job has a TTL of %d seconds, and could run twice after an agent outage", *ttl)
	}
}

// A Job deleted before its result is saved would be created again.
func TestJobIsKeptUntilResultIsSaved(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]string{
		"succeeded": `properties: {image: "x", ttlSecondsAfterFinished: 0}`,
		"failed":    `retries: 1, properties: {image: "x", ttlSecondsAfterFinished: 0, timeout: "1s", resources: requests: cpu: "9000"}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", `+step+`}`))
			f.change.Save = func(context.Context, workflow.Run) error { return errKilled }
			last := testkit.Await(waitTimeout, func() string {
				result, err := f.engine().Run(t.Context(), f.change)
				if errors.Is(err, errKilled) {
					return ""
				}
				f.change.Run = throughJSON(t, result.Run)
				return pretty(result.Run)
			})
			if jobs := f.jobs(); last != "" || len(jobs) != 1 || jobs[0].Spec.TTLSecondsAfterFinished != nil {
				t.Errorf("the Job got a TTL before its result was saved: %s", last)
			}
		})
	}
}

func TestRunJobInvalidProperties(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		properties string
		parts      []string
	}{
		"no image":            {`{}`, []string{"properties.image is needed"}},
		"an unknown property": {`{image: "x", comand: ["y"]}`, []string{`unknown field "comand"`}},
		"wrong type":          {`{image: "x", command: "y"}`, []string{"do not fit run-job", "command"}},
		"rejected by API server": {
			`{image: "x", env: [{name: "", value: "y"}]}`, []string{"spec.template.spec.containers[0].env[0].name"},
		},
		"invalid timeout": {`{image: "x", timeout: "soon"}`, []string{`properties.timeout "soon" is not a duration`}},
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", properties: `+test.properties+`}`))
			result := f.pass()
			wantPhase(t, result.Run, workflow.PhaseFailed)
			wantMessage(t, result.Run.Message, test.parts...)
		})
	}
}

func TestForeignJobIsNotAdopted(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
	identity := workflow.Identity{Component: f.change.Component, ChangeID: f.change.ID, Step: "run-job"}
	name := f.change.Component.ObjectName(identity.Hash())
	foreign := &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.change.Component.Namespace, Name: name},
		Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "x", Image: "x"}},
		}}},
	}
	if err := spokeClient.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	result := f.pass()
	wantPhase(t, result.Run, workflow.PhaseFailed)
	wantMessage(t, result.Run.Message, name, "does not belong to this Component")
}

// start marks the unschedulable pod of a Job as running, and waits for the Job's status to reflect that.
func (f *flow) start(job batchv1.Job) {
	f.t.Helper()
	last := testkit.Await(waitTimeout, func() string {
		pods := &corev1.PodList{}
		selector := client.MatchingLabels{batchv1.JobNameLabel: job.Name}
		if err := spokeClient.List(f.t.Context(), pods, client.InNamespace(job.Namespace), selector); err != nil {
			return err.Error()
		}
		for i := range pods.Items {
			pod := &pods.Items[i]
			pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
			if err := spokeClient.Status().Update(f.t.Context(), pod); err != nil {
				return err.Error()
			}
		}
		if err := spokeClient.Get(f.t.Context(), client.ObjectKeyFromObject(&job), &job); err != nil || ptr.Deref(job.Status.Ready, 0) == 0 {
			return fmt.Sprint("no pod is ready ", err)
		}
		return ""
	})
	if last != "" {
		f.t.Fatal(last)
	}
}

// Covers every way to abandon a step, for both running and pending Jobs.
func TestAbandonedJobCleanup(t *testing.T) {
	t.Parallel()
	const slow = `{type: "run-job", timeout: "1h", properties: {image: "x", resources: requests: cpu: "9000"}}`
	for name, test := range map[string]struct {
		steps   string
		abandon func(f *flow)
	}{
		"another change":  {slow, func(f *flow) { f.change.ID = "change-2" }},
		"a timeout":       {slow, func(f *flow) { f.clock.Step(time.Hour) }},
		"a group timeout": {`{type: "step-group", timeout: "1h", subSteps: [` + slow + `]}`, func(f *flow) { f.clock.Step(time.Hour) }},
		"a restart":       {slow, func(f *flow) { *f.change.Run = workflow.Restart(*f.change.Run, f.now()) }},
		"a restart from":  {slow, func(f *flow) { *f.change.Run, _ = workflow.RestartFrom(*f.change.Run, "run-job") }},
		"a step that ends the workflow": {
			`{type: "step-group", subSteps: [` + slow + `, {type: "suspend"}, {type: "end", dependsOn: ["suspend"]}]}`,
			func(f *flow) { *f.change.Run, _ = workflow.Resume(*f.change.Run, f.now()) },
		},
		"termination": {slow, func(f *flow) { *f.change.Run, _ = workflow.Terminate(*f.change.Run, f.now()) }},
	} {
		for _, running := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, while it runs: %t", name, running), func(t *testing.T) {
				f := jobFlow(t, block(test.steps))
				f.pass()
				f.pass()
				abandoned := f.jobs()
				if len(abandoned) != 1 || abandoned[0].Spec.TTLSecondsAfterFinished != nil {
					t.Fatalf("got %d Jobs, want one without a TTL", len(abandoned))
				}
				if running {
					f.start(abandoned[0])
				}
				test.abandon(f)
				if last := testkit.Await(waitTimeout, func() string { return strings.Join(f.pass().Run.Leftover, " ") }); last != "" {
					t.Errorf("leftover Jobs: %s", last)
				}
				exists := false
				for _, job := range f.jobs() {
					exists = exists || job.Name == abandoned[0].Name
					if hasTTL := job.Spec.TTLSecondsAfterFinished != nil; hasTTL != (job.Name == abandoned[0].Name) {
						t.Errorf("Job %s (abandoned: %s) has a TTL: %t", job.Name, abandoned[0].Name, hasTTL)
					}
				}
				if exists != running {
					t.Errorf("the abandoned Job exists: %t", exists)
				}
			})
		}
	}
}

func TestRestartCreatesNewJob(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
	wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
	restarted := workflow.Restart(*f.change.Run, f.now())
	f.change.Run = &restarted
	wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
	if n := len(f.jobs()); n != 2 {
		t.Errorf("%d Jobs were created, want one for each attempt", n)
	}
}

func TestJobNamesAreValid(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"db", "a.b.c", "a-name-with-a-dash-where-there-is-no-more-room-for-it"} {
		f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
		f.change.Component.Name = name
		wantMessage(t, f.pass().Run.Message, "waiting for Job")
	}
}

// The upstream suspend action uses the real clock.
func TestUpstreamSuspendAction(t *testing.T) {
	f := newFlow(t, block(`{type: "pause"}`))
	f.steps["pause"] = "import \"vela/builtin\"\npause: builtin.#Suspend & {$params: duration: \"1h\"}"
	workflows, err := engine.New(engine.Options{Clock: clock.RealClock{}})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		result, err := workflows.Run(t.Context(), f.change)
		if err != nil {
			t.Fatal(err)
		}
		wantPhase(t, result.Run, workflow.PhaseSuspended)
		if result.RecheckAfter < 50*time.Minute || result.RecheckAfter > time.Hour+time.Minute {
			t.Errorf("RecheckAfter is %s, want about 1h", result.RecheckAfter)
		}
		f.change.Run = throughJSON(t, result.Run)
	}
	resumed, err := workflow.Resume(*f.change.Run, metav1.NewTime(time.Now().Add(-time.Second)))
	if err != nil {
		t.Fatal(err)
	}
	f.change.Run = &resumed
	result, err := workflows.Run(t.Context(), f.change)
	if err != nil {
		t.Fatal(err)
	}
	wantPhase(t, result.Run, workflow.PhaseSucceeded)
}

func TestConditionalWaitBacksOff(t *testing.T) {
	f := newFlow(t, block(`{type: "wait"}`))
	f.steps["wait"] = "import \"vela/builtin\"\nwait: builtin.#ConditionalWait & {$params: {continue: false, message: \"for rain\"}}"
	var delays []time.Duration
	for range 10 {
		result := f.pass()
		wantMessage(t, result.Run.Message, "Step wait: for rain")
		delays = append(delays, result.RecheckAfter)
		f.clock.Step(result.RecheckAfter)
	}
	if delays[0] != time.Second || delays[9] <= delays[2] || delays[9] > time.Minute {
		t.Errorf("delays are %v", delays)
	}
}
