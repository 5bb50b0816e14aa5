package workflows_test

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientset "k8s.io/client-go/kubernetes/fake"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/cli/workflows"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func component(t *testing.T, run *workflow.Run) *corev1alpha1.Component {
	t.Helper()
	obj := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db", UID: "uid-1"}}
	obj.Status.Conditions = []metav1.Condition{{Type: condition.Workflow, Status: metav1.ConditionUnknown, Message: "Running."}}
	if run != nil {
		raw, err := json.Marshal(run)
		if err != nil {
			t.Fatal(err)
		}
		obj.Status.WorkflowRun = &runtime.RawExtension{Raw: raw}
	}
	return obj
}

// fakeAgent returns a client that records each request and handles it immediately.
func fakeAgent(t *testing.T, object *corev1alpha1.Component, requests *[]string) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := corev1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(object).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, next client.WithWatch, patched client.Object, patch client.Patch, options ...client.PatchOption) error {
			if err := next.Patch(ctx, patched, patch, options...); err != nil {
				return err
			}
			answered := patched.DeepCopyObject().(*corev1alpha1.Component)
			answered.Status.WorkflowRequest = answered.Annotations[corev1alpha1.WorkflowRequestAnnotation]
			*requests = append(*requests, answered.Status.WorkflowRequest)
			return next.Update(ctx, answered)
		},
	}).Build()
}

func TestAsk(t *testing.T) {
	var requests []string
	spokeClient := fakeAgent(t, component(t, &workflow.Run{Phase: workflow.PhaseRunning, Steps: []workflow.StepStatus{{Name: "a"}}}), &requests)
	for _, request := range []workflows.Request{{Verb: "suspend"}, {Verb: "restart", Step: "a"}, {Verb: "restart", Step: "a"}} {
		got, err := workflows.Ask(t.Context(), spokeClient, client.ObjectKey{Namespace: "shop", Name: "db"}, request)
		if err != nil || got.Message != "Running." {
			t.Errorf("%v: got %v, %v", request, got, err)
		}
	}
	if len(requests) != 3 || !strings.HasPrefix(requests[0], "suspend/") || !strings.HasPrefix(requests[1], "restart:a/") || requests[1] == requests[2] {
		t.Errorf("requests %q", requests)
	}
}

func TestAskRejectsInvalidRequests(t *testing.T) {
	running := &workflow.Run{Phase: workflow.PhaseRunning}
	for name, tc := range map[string]struct {
		run     *workflow.Run
		request workflows.Request
		want    string
	}{
		"no workflow":       {nil, workflows.Request{Verb: "restart"}, "no workflow has begun"},
		"nothing suspended": {running, workflows.Request{Verb: "resume"}, "nothing to resume"},
		"no such step":      {running, workflows.Request{Verb: "restart", Step: "b"}, `step "b" has not started`},
		"ended":             {&workflow.Run{Phase: workflow.PhaseFailed}, workflows.Request{Verb: "terminate"}, "failed already"},
	} {
		var requests []string
		spokeClient := fakeAgent(t, component(t, tc.run), &requests)
		_, err := workflows.Ask(t.Context(), spokeClient, client.ObjectKey{Namespace: "shop", Name: "db"}, tc.request)
		if err == nil || !strings.Contains(err.Error(), tc.want) || len(requests) > 0 {
			t.Errorf("%s: got %v and requests %q, want %s", name, err, requests, tc.want)
		}
	}
	var requests []string
	held := component(t, &workflow.Run{Phase: workflow.PhaseSucceeded, Kind: workflow.Create})
	held.DeletionTimestamp, held.Finalizers = ptr.To(metav1.Now()), []string{corev1alpha1.ComponentFinalizer}
	key := client.ObjectKeyFromObject(held)
	if _, err := workflows.Ask(t.Context(), fakeAgent(t, held, &requests), key, workflows.Request{Verb: "terminate"}); err != nil {
		t.Errorf("a deletion that is held up can be terminated: %v", err)
	}
}

func TestLogsShowStepsAndTheirJobs(t *testing.T) {
	labels := map[string]string{corev1alpha1.ComponentUIDLabel: "uid-1"}
	spoke := clientset.NewClientset(
		&batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-1234", Labels: labels}},
		&batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-5678", Labels: labels}},
		&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-1234-x", Labels: map[string]string{batchv1.JobNameLabel: "db-1234"}}},
	)
	db := component(t, &workflow.Run{Kind: workflow.Create, Steps: []workflow.StepStatus{
		{Name: "migrate", Type: workflow.TypeRunJob, ID: "1234", Phase: workflow.StepSucceeded},
		{Name: "dispatch", Type: workflow.TypeDispatch, ID: "9", Phase: workflow.StepRunning, Message: "\x1b[2Jwaiting\n"},
	}})
	var out bytes.Buffer
	if err := workflows.Logs(t.Context(), &out, spoke, db, ""); err != nil {
		t.Fatal(err)
	}
	if want := "migrate (run-job): succeeded\nfake logsdispatch (dispatch): running, \uFFFD[2Jwaiting\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
	if err := workflows.Logs(t.Context(), &out, spoke, db, "other"); err == nil || !strings.Contains(err.Error(), `no step "other" has begun`) {
		t.Errorf("got %v", err)
	}
}
