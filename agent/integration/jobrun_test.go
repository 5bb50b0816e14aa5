package integration_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/workflows"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	noTTL   = ""
	zeroTTL = "ttlSecondsAfterFinished: 0,"
	// blocked keeps the pod of a migration from being scheduled until the test calls unblock.
	blocked = "schedulingGates: [{name: example.com/test}],"
)

func migration(image, spec, pod string) string {
	return fmt.Sprintf(`{apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {%s
  template: {spec: {%s restartPolicy: Never, containers: [{name: main, image: %q}]}}}}`, spec, pod, image)
}

func (a *app) unblock() {
	a.t.Helper()
	testkit.Until(a.t, waitTimeout, "the Job has a pod", func() string {
		for _, pod := range a.list("v1", "Pod") {
			a.patch("v1", "Pod", pod.GetName(), `{"spec":{"schedulingGates":null}}`)
			return ""
		}
		return "none"
	})
}

// recordRuns returns a function that compares the images of all Jobs that were created since.
func (a *app) recordRuns() (want func(images ...string)) {
	events, err := a.client.Watch(a.t.Context(), &batchv1.JobList{}, client.InNamespace(a.ns))
	testkit.Must(a.t, err)
	var mutex sync.Mutex
	var created []string
	go func() {
		for event := range events.ResultChan() {
			if job, ok := event.Object.(*batchv1.Job); ok && event.Type == watch.Added {
				mutex.Lock()
				created = append(created, job.Spec.Template.Spec.Containers[0].Image)
				mutex.Unlock()
			}
		}
	}()
	a.t.Cleanup(events.Stop)
	return func(images ...string) {
		a.t.Helper()
		a.awaitReconcile()
		testkit.Until(a.t, waitTimeout, fmt.Sprintf("the runs are %q", images), func() string {
			mutex.Lock()
			defer mutex.Unlock()
			if len(created) > len(images) {
				a.t.Fatalf("the runs are %q, want %q", created, images)
			}
			if strings.Join(created, " ") != strings.Join(images, " ") {
				return fmt.Sprintf("%q", created)
			}
			return ""
		})
	}
}

// awaitRun waits until the agent has seen the Job, and recorded this result.
func (a *app) awaitRun(result corev1alpha1.JobResult) {
	a.t.Helper()
	testkit.Until(a.t, waitTimeout, fmt.Sprintf("the Job's result is %q", result), func() string {
		tracker := &corev1alpha1.ResourceTracker{}
		testkit.Must(a.t, client.IgnoreNotFound(a.client.Get(a.t.Context(), client.ObjectKey{Name: a.ns + ".app"}, tracker)))
		if jobs := tracker.Spec.Jobs; len(jobs) != 1 || jobs[0].UID == "" || jobs[0].Result != result {
			return pretty(jobs) + pretty(a.get("app").Status.Conditions)
		}
		return ""
	})
}

func (a *app) awaitJobGone() {
	a.t.Helper()
	a.awaitDeleted("batch/v1", "Job", "migrate")
}

func (a *app) deleteJob() {
	a.t.Helper()
	testkit.Must(a.t, a.client.Delete(a.t.Context(), a.object("batch/v1", "Job", "migrate"), client.PropagationPolicy(metav1.DeletePropagationBackground)))
}

// wantHealth restarts the agent first, so that the answer cannot come from its memory.
func (a *app) wantHealth(healthy bool) {
	a.t.Helper()
	a.restartAgent()
	a.awaitReconcile()
	if status := a.get("app").Status; status.IsHealthy == nil || *status.IsHealthy != healthy {
		a.t.Fatalf("want healthy=%v: %s", healthy, pretty(status.Conditions))
	}
}

func TestJobRunsOncePerVersion(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		wantRuns := a.recordRuns()
		a.deliver(migration("v1", zeroTTL, ""), settingsOf("settings", "a"))
		a.awaitHealthy()
		a.awaitJobGone()
		a.awaitReconcile()
		a.calls().take()
		a.wantHealth(true)
		for _, call := range a.calls().take() {
			if !strings.HasSuffix(call, "/components/app/status") { // which acknowledges the probe
				t.Errorf("a healthy release caused %s", call)
			}
		}
		tree, err := live.Tree(t.Context(), a.client, a.get("app"))
		if testkit.Must(a.t, err); strings.Contains(pretty(tree), string(live.Missing)) {
			t.Errorf("the tree is %s", pretty(tree))
		}

		relabeled := strings.Replace(migration("v1", noTTL, ""), "name: migrate", "name: migrate, labels: {release: two}", 1)
		a.deliver(relabeled, settingsOf("settings", "b"))
		a.awaitHealthy()
		wantRuns("v1")

		// A new version replaces a Job that is gone, one that is stuck, and one that has completed.
		a.deliver(migration("v2", noTTL, blocked))
		a.awaitRun("")
		a.deliver(migration("v3", noTTL, ""))
		a.awaitHealthy()
		a.deliver(migration("v1", noTTL, ""))
		a.awaitHealthy()
		a.deliver(relabeled)
		a.awaitHealthy()
		a.wantJSON("batch/v1", "Job", "migrate", "two", "metadata", "labels", "release")
		wantRuns("v1", "v2", "v3", "v1")

		// As a webhook would, add a TTL that the manifest does not have.
		a.patch("batch/v1", "Job", "migrate", `{"spec":{"ttlSecondsAfterFinished":0}}`)
		a.awaitJobGone()
		a.wantHealth(true)
		wantRuns("v1", "v2", "v3", "v1")

		a.deliver(settingsOf("settings", "c"))
		a.awaitHealthy()
		a.deliver(relabeled)
		a.awaitHealthy()
		wantRuns("v1", "v2", "v3", "v1", "v1")
	})
}

func TestJobFinishesWhileAgentIsDown(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		wantRuns := a.recordRuns()
		whileDown := func(image string, end func()) {
			a.deliver(migration(image, zeroTTL, blocked))
			a.awaitRun("")
			a.awaitHealth("app", a.revision(), false)
			a.stopAgent()
			end()
			a.awaitJSON("batch/v1", "Job", "migrate", "Z", "metadata", "deletionTimestamp")
			a.startAgent()
			a.awaitJobGone()
		}
		whileDown("completes", a.unblock)
		a.awaitHealthy()
		whileDown("fails", func() { a.patch("batch/v1", "Job", "migrate", `{"spec":{"activeDeadlineSeconds":1}}`) })
		a.awaitRun(corev1alpha1.JobFailed)
		a.wantHealth(false)
		a.awaitCondition(condition.Healthy, "eadline")

		a.deliver(migration("fails", zeroTTL, blocked), settingsOf("unrelated", "x"))
		a.awaitCondition(condition.Healthy, "eadline")
		a.edit("app", func(component *corev1alpha1.Component) {
			component.Spec.HealthRules = []corev1alpha1.HealthRule{{Group: "batch", Kind: "Job", Current: "true"}}
		})
		a.awaitHealthy()
		wantRuns("completes", "fails")
	})
}

func TestDeletedJobFailsUntilItIsRestarted(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		wantRuns := a.recordRuns()
		restart := func() {
			_, err := workflows.Ask(t.Context(), a.client, client.ObjectKey{Namespace: a.ns, Name: "app"}, workflows.Request{Verb: "restart"})
			testkit.Must(a.t, err)
			a.awaitRun("")
			a.awaitHealth("app", "r1", false)
		}
		a.deliver(migration("v1", noTTL, blocked))
		a.awaitRun("")
		a.deleteJob()
		a.awaitCondition(condition.Healthy, "deleted before it finished")
		a.awaitJobGone()
		wantRuns("v1")

		restart()
		a.stopAgent()
		a.patch("batch/v1", "Job", "migrate", `{"metadata":{"finalizers":null}}`)
		a.deleteJob()
		a.startAgent()
		a.awaitCondition(condition.Healthy, "result is unknown")
		wantRuns("v1", "v1")

		restart()
		a.patch("batch/v1", "Job", "migrate", `{"spec":{"activeDeadlineSeconds":1}}`)
		a.awaitRun(corev1alpha1.JobFailed)
		restart() // the failed Job is still there
		wantRuns("v1", "v1", "v1", "v1")

		// The finalizer of the running Job does not hold up the deletion.
		a.deleteComponent("app")
		a.awaitGone("app")
		if left := a.list("batch/v1", "Job"); len(left) > 0 {
			t.Errorf("the Job is left: %s", pretty(left))
		}
	})
}

func TestUnrecordedJobDoesNotRerun(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		wantRuns := a.recordRuns()
		a.deliver(migration("v1", zeroTTL, ""))
		a.awaitHealthy()
		a.awaitJobGone()

		// Earlier agents kept no results.
		dropRuns := func() {
			a.stopAgent()
			testkit.Must(a.t, a.client.Patch(t.Context(), a.tracker("app"), client.RawPatch(types.MergePatchType, []byte(`{"spec":{"jobs":null}}`))))
		}
		dropRuns()
		a.wantHealth(true)
		if a.isChart { // the release's record shows that the Job is unchanged
			dropRuns()
		}
		a.deliver(migration("v1", zeroTTL, ""), settingsOf("unrelated", "x"))
		a.restartAgent()
		a.awaitHealthy()

		loseTracker := func() {
			a.stopAgent()
			testkit.Must(a.t, a.client.Delete(t.Context(), a.tracker("app")))
		}
		loseTracker()
		a.wantHealth(true)
		wantRuns("v1")

		a.deliver(migration("v2", zeroTTL+"activeDeadlineSeconds: 1,", blocked))
		a.awaitRun(corev1alpha1.JobFailed)
		a.awaitJobGone()
		a.awaitHealth("app", a.revision(), false)
		loseTracker()
		a.wantHealth(false)
		a.awaitCondition(condition.Healthy, "result is unknown")
		wantRuns("v1", "v2")
	})
}

func TestDefinitionReadsStatusOfDeletedJob(t *testing.T) {
	a := &app{spoke: newSpokeWithAgent(t, agent.Options{}), definition: inline("reader", `
parameters: objects: [...{...}]
outputs: [
	{name: "job", value: parameters.objects[0]},
	{name: "done", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "done", data: at: context.outputs.job.status.completionTime}},
]
isHealthy: (*context.outputs.job.status.succeeded | 0) == 2
`)}
	wantRuns := a.recordRuns()
	a.deliver(migration("v1", zeroTTL+"completions: 2,", ""))
	a.awaitHealthy()
	a.awaitJobGone()
	a.wantHealth(true)
	wantRuns("v1")
}

func TestOrphanedJobFinalizerIsRemoved(t *testing.T) {
	a := &app{spoke: newSpokeWithAgent(t, agent.Options{}), definition: objectsDefinition()}
	a.deliver(migration("v1", zeroTTL, blocked))
	a.awaitRun("")
	a.dispatch("app", "broken", `{"objects":1}`)
	a.awaitReason("app", condition.Rendered, condition.ReasonInvalidProperties)
	a.restartAgent()
	a.unblock()
	a.awaitJobGone()
	a.awaitRun(corev1alpha1.JobComplete)

	a.deliver(migration("v2", noTTL, blocked))
	a.awaitRun("")
	a.stopAgent()
	a.edit("app", func(component *corev1alpha1.Component) { component.Finalizers = nil })
	testkit.Must(a.t, a.client.Delete(t.Context(), a.get("app")))
	testkit.Must(a.t, a.client.Delete(t.Context(), a.tracker("app")))
	a.startAgent()
	a.awaitJSON("batch/v1", "Job", "migrate", "null", "metadata", "finalizers")
}

func TestSharedJobRunsOnce(t *testing.T) {
	a := &app{spoke: newSpoke(t), definition: objectsDefinition()}
	wantRuns := a.recordRuns()
	shared := strings.Replace(migration("v1", zeroTTL, blocked), "name: migrate", "name: migrate, annotations: {component.oam.dev/ownership: shared}", 1)
	a.deliver(shared)
	a.awaitRun("")
	a.create(a.component("early", "r1", objectsDefinition(), objectsOf(t, shared)))
	a.awaitHealth("early", "r1", false)
	a.unblock()
	a.awaitJobGone()
	a.create(a.component("late", "r1", objectsDefinition(), objectsOf(t, shared)))
	for _, name := range []string{"app", "early", "late"} {
		a.awaitHealth(name, "r1", true)
	}
	wantRuns("v1")
}
