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

const patience = 3 * time.Minute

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

// await makes passes until the run has finished, each with an engine and a state that know nothing but what was stored.
func (f *flow) await() engine.Result {
	f.t.Helper()
	deadline := time.NewTimer(patience)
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

func TestTheMigrationOfTheKEPRunsOnceInItsChange(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		kind    workflow.Kind
		changed bool
		command string
		calls   []string
	}{
		"create":                        {workflow.Create, false, "up", []string{"dispatch", "healthy database"}},
		"upgrade with new parameters":   {workflow.Upgrade, true, "up", []string{"dispatch", "healthy database"}},
		"upgrade of something else":     {workflow.Upgrade, false, "", []string{"dispatch", "healthy database"}},
		"delete, while the objects are": {workflow.Delete, false, "down", []string{"dispatch-delete"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, migration)
			f.change.Kind, f.change.Context.ParamsChanged = test.kind, test.changed
			if first := f.pass(); test.command != "" {
				wantPhase(t, first.Run, workflow.PhaseRunning)
				wantMessage(t, first.Run.Message, "Step run-job: waiting for Job db-")
				if first.RecheckAfter != 0 || len(f.calls) > 0 {
					t.Errorf("the first pass asks again after %s and called %q", first.RecheckAfter, f.calls)
				}
				f.change.Run = nil // the first result is lost, so the Job has to be found again
			}
			wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
			f.wantCalls(test.calls...)
			jobs := f.jobs()
			if test.command == "" {
				if len(jobs) != 0 {
					t.Errorf("%d Jobs were made", len(jobs))
				}
				return
			}
			if len(jobs) != 1 {
				t.Fatalf("%d Jobs were made, want 1", len(jobs))
			}
			job := jobs[0]
			if command := job.Spec.Template.Spec.Containers[0].Command; command[1] != test.command {
				t.Errorf("the Job runs %q", command)
			}
			if job.Labels[corev1alpha1.ComponentUIDLabel] != "uid-1" || job.Labels[corev1alpha1.ComponentNameLabel] != "db" {
				t.Errorf("the Job has labels %v", job.Labels)
			}
			if job.Spec.TTLSecondsAfterFinished == nil {
				t.Error("a Job whose end was seen is never removed")
			}
		})
	}
}

func TestAJobThatFailsFailsItsStepWithItsMessage(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", timeout: "1h", properties: {image: "x", timeout: "1s", resources: requests: cpu: "9000"}}`))
	result := f.await()
	wantPhase(t, result.Run, workflow.PhaseFailed)
	wantMessage(t, result.Run.Message, "Step run-job failed: its Job db-", "DeadlineExceeded")
	f.wantCalls()
	if ttl := f.jobs()[0].Spec.TTLSecondsAfterFinished; ttl == nil {
		t.Error("a Job whose end was seen is never removed")
	}
}

func TestAJobThatNobodySawTheEndOfIsNotRemoved(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
	f.pass()
	if ttl := f.jobs()[0].Spec.TTLSecondsAfterFinished; ttl != nil {
		t.Errorf("the Job goes %d seconds after its end, and would be made again by an agent that was away", *ttl)
	}
}

// A Job that went while nobody has written down how it ended would be made again.
func TestAJobStaysUntilItsEndIsStored(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]string{
		"succeeded": `properties: {image: "x", ttlSecondsAfterFinished: 0}`,
		"failed":    `retries: 1, properties: {image: "x", ttlSecondsAfterFinished: 0, timeout: "1s", resources: requests: cpu: "9000"}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", `+step+`}`))
			f.change.Save = func(context.Context, workflow.Run) error { return errKilled }
			last := testkit.Await(patience, func() string {
				result, err := f.engine().Run(t.Context(), f.change)
				if errors.Is(err, errKilled) {
					return ""
				}
				f.change.Run = throughJSON(t, result.Run)
				return pretty(result.Run)
			})
			if jobs := f.jobs(); last != "" || len(jobs) != 1 || jobs[0].Spec.TTLSecondsAfterFinished != nil {
				t.Errorf("the Job goes before its end is stored: %s", last)
			}
		})
	}
}

func TestWhatIsInTheWayOfAJobIsSaid(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		properties string
		parts      []string
	}{
		"no image":            {`{}`, []string{"properties.image is needed"}},
		"an unknown property": {`{image: "x", comand: ["y"]}`, []string{`unknown field "comand"`}},
		"one of another type": {`{image: "x", command: "y"}`, []string{"do not fit run-job", "command"}},
		"what the cluster refuses": {
			`{image: "x", env: [{name: "", value: "y"}]}`, []string{"spec.template.spec.containers[0].env[0].name"},
		},
		"a timeout that is none": {`{image: "x", timeout: "soon"}`, []string{`properties.timeout "soon" is not a duration`}},
	} {
		t.Run(name, func(t *testing.T) {
			f := jobFlow(t, block(`{type: "run-job", properties: `+test.properties+`}`))
			result := f.pass()
			wantPhase(t, result.Run, workflow.PhaseFailed)
			wantMessage(t, result.Run.Message, test.parts...)
		})
	}
}

func TestAJobOfSomebodyElseIsLeftAlone(t *testing.T) {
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

// start lets the pod of a Job run, which no node would do, and waits until the Job knows.
func (f *flow) start(job batchv1.Job) {
	f.t.Helper()
	last := testkit.Await(patience, func() string {
		pods := &corev1.PodList{}
		ofJob := client.MatchingLabels{batchv1.JobNameLabel: job.Name}
		if err := spokeClient.List(f.t.Context(), pods, client.InNamespace(job.Namespace), ofJob); err != nil {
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

// TestAJobThatNobodyWaitsForAnyMoreGoesAfterItsEnd covers all ways in which a step is given up while its Job runs, or is about to.
func TestAJobThatNobodyWaitsForAnyMoreGoesAfterItsEnd(t *testing.T) {
	t.Parallel()
	const slow = `{type: "run-job", timeout: "1h", properties: {image: "x", resources: requests: cpu: "9000"}}`
	for name, test := range map[string]struct {
		steps  string
		giveUp func(f *flow)
	}{
		"another change": {slow, func(f *flow) { f.change.ID = "change-2" }},
		"a timeout":      {slow, func(f *flow) { f.clock.Step(time.Hour) }},
		"its group's":    {`{type: "step-group", timeout: "1h", subSteps: [` + slow + `]}`, func(f *flow) { f.clock.Step(time.Hour) }},
		"a restart":      {slow, func(f *flow) { *f.change.Run = workflow.Restart(*f.change.Run, f.now()) }},
		"a restart from": {slow, func(f *flow) { *f.change.Run, _ = workflow.RestartFrom(*f.change.Run, "run-job") }},
		"a step that ends the workflow": {
			`{type: "step-group", subSteps: [` + slow + `, {type: "suspend"}, {type: "end", dependsOn: ["suspend"]}]}`,
			func(f *flow) { *f.change.Run, _ = workflow.Resume(*f.change.Run, f.now()) },
		},
		"a person": {slow, func(f *flow) { *f.change.Run, _ = workflow.Terminate(*f.change.Run, f.now()) }},
	} {
		for _, runs := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, while it runs: %t", name, runs), func(t *testing.T) {
				f := jobFlow(t, block(test.steps))
				f.pass()
				f.pass()
				given := f.jobs()
				if len(given) != 1 || given[0].Spec.TTLSecondsAfterFinished != nil {
					t.Fatalf("%d Jobs are there, or one is to go while it is waited for", len(given))
				}
				if runs {
					f.start(given[0])
				}
				test.giveUp(f)
				if last := testkit.Await(patience, func() string { return strings.Join(f.pass().Run.Leftover, " ") }); last != "" {
					t.Errorf("left over are %s", last)
				}
				there := false
				for _, job := range f.jobs() {
					there = there || job.Name == given[0].Name
					if goes := job.Spec.TTLSecondsAfterFinished != nil; goes != (job.Name == given[0].Name) {
						t.Errorf("Job %s, of which %s is the one given up, goes after its end: %t", job.Name, given[0].Name, goes)
					}
				}
				if there != runs {
					t.Errorf("the Job that was given up is there: %t", there)
				}
			})
		}
	}
}

func TestARestartedStepGetsAJobOfItsOwn(t *testing.T) {
	t.Parallel()
	f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
	wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
	restarted := workflow.Restart(*f.change.Run, f.now())
	f.change.Run = &restarted
	wantPhase(t, f.await().Run, workflow.PhaseSucceeded)
	if n := len(f.jobs()); n != 2 {
		t.Errorf("%d Jobs were made, want one for each attempt", n)
	}
}

func TestNamesOfJobsAreValidWhateverTheComponentIsCalled(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"db", "a.b.c", "a-name-with-a-dash-where-there-is-no-more-room-for-it"} {
		f := jobFlow(t, block(`{type: "run-job", properties: image: "x"}`))
		f.change.Component.Name = name
		wantMessage(t, f.pass().Run.Message, "waiting for Job")
	}
}

// The engine's own suspend goes by the real time, and so does this test.
func TestTheEnginesOwnSuspendWaitsForItsDurationOrAPerson(t *testing.T) {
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
			t.Errorf("it is asked again after %s, want about 1h", result.RecheckAfter)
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

func TestWhatATemplateWaitsForIsPolledMoreAndMoreSlowly(t *testing.T) {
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
