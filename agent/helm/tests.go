package helm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const testOperation = "helm-test"

// testResult is the result of a revision's tests. It is empty until they finish.
type testResult string

const (
	testsPassed testResult = "passed"
	testsFailed testResult = "failed"
)

// label includes the revision, because Helm copies labels to later records.
func (r testResult) label(revision int) string { return fmt.Sprintf("%d.%s", revision, r) }

func testResultOf(labels map[string]string, revision int) testResult {
	result, isCurrent := strings.CutPrefix(labels[helmrecord.TestResultLabel], testResult("").label(revision))
	if !isCurrent {
		return ""
	}
	return testResult(result)
}

// testFailure is a test that ran and failed. Any other error is inconclusive, so the tests run again.
type testFailure struct{ message string }

func (f *testFailure) Error() string { return f.message }

// testProblem returns why the tests keep a release from being healthy, or nil. It starts them if they are due.
func (h *Helm) testProblem(subject Subject, monitored *monitoredRelease) (_ *Problem, recheckAfter time.Duration) {
	record := monitored.record
	problem := func(reason, format string, args ...any) *Problem {
		message := fmt.Sprintf("Helm release %s %s.", record.release, fmt.Sprintf(format, args...))
		return &Problem{Release: record.release, Verdict: health.Verdict{Reason: reason, Message: message}}
	}
	switch {
	case record.testTimeout == 0:
		return nil, 0
	case !monitored.trusted:
		return problem(condition.ReasonUnhealthy, "has no test result that counts, because this agent did not sign its record: check it and run wheel migrate helm-releases"), 0
	case record.testResult == testsPassed:
		return nil, 0
	case record.testResult != "":
		failed := problem(condition.ReasonUnhealthy, "failed its tests at revision %d: %s", record.revision, monitored.description)
		failed.NeedsDeploy, failed.TestsFailed = true, true
		return failed, 0
	case !subject.Repair:
		return problem(condition.ReasonProgressing, "has not passed its tests yet"), 0
	}
	outcome, err := h.advanceTests(subject, record)
	if retry := (*workflow.RetryError)(nil); errors.As(err, &retry) {
		return problem(condition.ReasonUnhealthy, "could not run its tests, and tries again: %v", retry.Err), retry.After
	} else if err != nil { // Helm has panicked
		return problem(condition.ReasonUnhealthy, "could not run its tests: %v", err), maxRetryDelay
	}
	return problem(condition.ReasonProgressing, "is running its tests"), outcome.RecheckAfter
}

// advanceTests runs the tests as an operation of the Component's current change, without a step: they outlast its
// workflow, and the next change cancels them. The Component is enqueued when they finish.
func (h *Helm) advanceTests(subject Subject, record recordInfo) (workflow.Outcome, error) {
	request := workflow.Request{
		Identity: workflow.Identity{Component: subject.Component, ChangeID: subject.ChangeID, Attempt: subject.Attempt, Call: record.secret},
		Client:   subject.Actor.Client, Config: subject.Actor.Config,
	}
	planned := operation{
		helm: h, request: request, parameters: &parameters{Release: record.release, timeout: record.testTimeout}, journal: &journal{}, trace: &trace{},
	}
	work := h.work(testOperation, &planned, func(o *operation) (map[string]any, error) { return nil, o.test(record.revision) })
	run := work.Do
	work.Do = func(ctx context.Context) (map[string]any, error) {
		_, err := run(ctx)
		if err == nil {
			return nil, nil
		}
		found := planned.trace.obstacle(err, request.Config)
		if found.disruptive = false; found.isGone != nil && found.isGone(ctx) { // the check does not reproduce it
			found.isGone, found.watched = nil, nil
		}
		return nil, found
	}
	return h.advancePaced(request, func() (workflow.Outcome, error) { return h.pool.Advance(work) })
}

func (h *Helm) stopTests(component workflow.Component) {
	h.pool.CancelWhere(func(id workflow.Identity) bool { return id.Component.UID == component.UID && id.Step == "" })
}

// test runs the tests of a revision, and stores the result in its record.
func (o *operation) test(revision int) error {
	history, err := o.history()
	if err != nil {
		return err
	}
	if len(history) == 0 {
		return errors.New("the release was uninstalled")
	}
	record := history[len(history)-1]
	switch {
	case record.Version != revision || record.Info.Status != release.StatusDeployed || !o.ownedByComponent(record):
		return errors.New("the release has changed")
	case testResultOf(record.Labels, revision) != "":
		return nil
	}
	o.kube.Namespace = o.namespaceOfRecord(record)
	if err := o.deleteTests(record, func(*release.Hook) bool { return true }); err != nil {
		return err
	}
	o.testDeadline = time.Now().Add(o.parameters.timeout)
	tests := action.NewReleaseTesting(o.config)
	tests.Namespace, tests.Timeout = o.kube.Namespace, o.parameters.timeout
	record, err = tests.Run(o.parameters.Release)
	result := testsPassed
	if failure := (*testFailure)(nil); errors.As(err, &failure) {
		result, record.Info.Description = testsFailed, failure.message
	} else if err != nil {
		return err
	}
	record.Labels[helmrecord.TestResultLabel] = result.label(revision)
	if err := o.config.Releases.Update(record); err != nil {
		return fmt.Errorf("recording that they have %s: %w", result, err)
	}
	return nil
}

// awaitTest replaces Helm's wait, which counts a deleted test as passed and applies the timeout to each test
// separately.
func (o *operation) awaitTest(test *resource.Info) error {
	key := keyOf(test)
	if !jobrun.IsJob(key) && test.Mapping.Resource != corev1.SchemeGroupVersion.WithResource("pods") {
		return nil
	}
	ctx, cancel := context.WithDeadline(o.ctx, o.testDeadline)
	defer cancel()
	if test.ResourceVersion == "" { // it was retained instead of replaced
		return fmt.Errorf("%s is left from an earlier run: delete it", key)
	}
	// The watch starts at the creation, so it sees the result even of a Job that is cleaned up immediately.
	watcher := &cache.ListWatch{WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
		return resource.NewHelper(test.Client, test.Mapping).WatchSingle(test.Namespace, test.Name, options.ResourceVersion)
	}}
	_, err := watchtools.Until(ctx, test.ResourceVersion, watcher, func(event watch.Event) (bool, error) {
		live, isObject := event.Object.(*unstructured.Unstructured)
		if event.Type == watch.Error || !isObject {
			return false, fmt.Errorf("watching %s: %w", key, apierrors.FromObject(event.Object))
		}
		finished, message := testStatus(live)
		switch isDeleted := event.Type == watch.Deleted || live.GetDeletionTimestamp() != nil; {
		case isDeleted: // a container that is stopped can exit with any code
			return false, fmt.Errorf("%s was deleted before it finished", key)
		case message != "":
			return false, &testFailure{fmt.Sprintf("%s %s", key, message)}
		}
		return finished, nil
	})
	if err != nil && o.ctx.Err() == nil && ctx.Err() != nil {
		return &testFailure{fmt.Sprintf("%s did not finish within the testTimeout of %s", key, o.parameters.timeout)}
	}
	return err
}

// testStatus reports whether a Pod or Job has finished, with a message if it failed.
func testStatus(live *unstructured.Unstructured) (finished bool, message string) {
	if live.GetKind() != "Pod" {
		result := jobrun.ResultOf(live)
		if result == corev1alpha1.JobFailed {
			message = "has failed"
		}
		return result != "", message
	}
	pod := &corev1.Pod{}
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, pod) // the API server has validated it
	if pod.Status.Phase != corev1.PodFailed {
		return pod.Status.Phase == corev1.PodSucceeded, ""
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if end := container.State.Terminated; end != nil && end.ExitCode != 0 {
			return true, fmt.Sprintf("has failed, because container %s exited with code %d", container.Name, end.ExitCode)
		}
	}
	return true, fmt.Sprintf("has failed (%s)", cmp.Or(pod.Status.Reason, "no reason is given"))
}

// deleteTests deletes the leftover objects of the selected tests, regardless of their delete policies.
func (o *operation) deleteTests(record *release.Release, selected func(*release.Hook) bool) error {
	var leftovers kube.ResourceList
	for _, hook := range record.Hooks {
		if !reader.IsTest(hook) || hook.Kind == crdKind.Kind || !selected(hook) {
			continue
		}
		objects, err := o.kube.buildStored(hook.Manifest)
		if err == nil {
			objects, err = o.getLive(objects)
		}
		if err != nil {
			return err
		}
		// The name may now belong to an object that is not a test.
		leftovers = append(leftovers, objects.Filter(func(live *resource.Info) bool {
			return strings.Contains(strings.ToLower(annotationsOf(live)[release.HookAnnotation]), string(release.HookTest))
		})...)
	}
	if len(leftovers) == 0 {
		return nil
	}
	if _, errs := o.kube.Delete(leftovers); len(errs) > 0 {
		return fmt.Errorf("deleting the objects of an earlier run: %w", errors.Join(errs...))
	}
	if err := o.kube.WaitForDelete(leftovers, o.parameters.timeout); err != nil {
		return fmt.Errorf("the objects of an earlier run are not deleted yet: %w", err)
	}
	return nil
}

// cleanUpTests deletes the tests that the agent ran for these revisions. Helm leaves them, and tests with random names would pile up.
// Nothing depends on it, so a failure is only logged.
func (o *operation) cleanUpTests(records []*release.Release) {
	for _, record := range records {
		if record.Labels[helmrecord.TestTimeoutLabel] == "" {
			continue
		}
		ran := func(hook *release.Hook) bool { return len(hook.Events) == 1 && !hook.LastRun.StartedAt.IsZero() }
		if err := o.deleteTests(record, ran); err != nil {
			ctrl.Log.WithName("helm").Error(err, "Cannot delete the tests of a revision", "release", o.name(), "revision", record.Version)
			return
		}
	}
}
