package integration_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func (s *spoke) createRun(name, steps string) {
	s.t.Helper()
	run := &corev1alpha1.WorkflowRun{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}}
	testkit.Must(s.t, yaml.UnmarshalStrict([]byte(steps), &run.Spec.Steps))
	s.create(run)
}

// awaitRun waits until condition Ready of a WorkflowRun has the reason, and the text in its message.
func (s *spoke) awaitRun(name, reason, text string) *corev1alpha1.WorkflowRun {
	s.t.Helper()
	run := &corev1alpha1.WorkflowRun{}
	testkit.Until(s.t, waitTimeout, fmt.Sprintf("WorkflowRun %s has reason %s and says %q", name, reason, text), func() string {
		if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: name}, run); err != nil {
			return err.Error()
		}
		if ready := meta.FindStatusCondition(run.Status.Conditions, condition.Ready); ready != nil && ready.Reason == reason && strings.Contains(ready.Message, text) {
			return ""
		}
		return pretty(run.Status)
	})
	return run
}

func (s *spoke) requestRun(name, request string) {
	s.t.Helper()
	s.patch(corev1alpha1.GroupVersion.String(), "WorkflowRun", name, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, corev1alpha1.WorkflowRequestAnnotation, request))
}

// The parts share one agent: it runs the WorkflowRuns of all namespaces, so no other test may enable them.
func TestWorkflowRuns(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{WorkflowRuns: true})
	apply := s.step(applyStepTemplate)

	t.Log("each step runs once, also across a restart of the agent")
	s.createRun("once", `[
		{name: migrate, type: run-job, properties: {image: "tool:1"}, outputs: [{name: job, valueFrom: job}]},
		{type: suspend},
		{name: record, type: `+apply+`, properties: {name: done}, inputs: [{from: job, parameterKey: text}]}]`)
	run := s.awaitRun("once", condition.ReasonWorkflowSuspended, "")
	s.restartAgent()
	s.requestRun("once", "resume/1")
	s.awaitRun("once", condition.ReasonWorkflowSucceeded, "")
	s.wantJobs(map[string]int{"migrate": 1})
	job := s.jobs()["migrate"][0]
	s.wantConfig("done", map[string]string{"text": job.Name})
	if len(job.OwnerReferences) != 1 || job.OwnerReferences[0].UID != run.UID || job.Labels[corev1alpha1.ComponentUIDLabel] != "" {
		t.Errorf("the Job has %s", pretty(job.ObjectMeta))
	}
	s.requestRun("once", "restart:suspend/2")
	run = s.awaitRun("once", condition.ReasonWorkflowSuspended, "")
	s.wantJobs(map[string]int{"migrate": 1})

	t.Log("the spec is immutable, including the properties, which have no schema")
	before := run.DeepCopy()
	run.Spec.Steps[0].Properties.Raw = []byte(`{"image":"tool:2"}`)
	if err := s.client.Patch(t.Context(), run, client.MergeFrom(before)); err == nil || !strings.Contains(err.Error(), "immutable") {
		t.Errorf("editing the properties: %v", err)
	}

	t.Log("it fails before its first step if a later one is invalid, and takes nothing from others")
	s.create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "theirs"}, Data: map[string]string{"text": "theirs"}})
	for name, tc := range map[string]struct{ steps, want string }{
		"invalid":  {`[{type: ` + apply + `, properties: {name: never}}, {type: dispatch}]`, "dispatch is not allowed in a WorkflowRun"},
		"helm":     {`[{type: helm-uninstall}]`, "cannot own a Helm release"},
		"conflict": {`[{type: ` + apply + `, properties: {name: theirs}}]`, "to change fields that others own"},
	} {
		s.createRun(name, tc.steps)
		if failed := s.awaitRun(name, condition.ReasonWorkflowFailed, tc.want); !meta.IsStatusConditionTrue(failed.Status.Conditions, condition.Stalled) {
			t.Errorf("%s is not stalled: %s", name, pretty(failed.Status))
		}
	}
	s.wantConfig("theirs", map[string]string{"text": "theirs"})

	t.Log("delivered with the agent's permissions, it has only those of its account, and is healthy when it has succeeded")
	s.revoke()
	s.create(s.component("shop", "r1", inline("shop", `parameters: {}
outputs: [{name: "run", value: {apiVersion: "core.wheelwright.dev/v1alpha1", kind: "WorkflowRun", metadata: name: "delivered", spec: {
	serviceAccountName: "limited"
	steps: [`+applyStep(apply, `"by-run"`, "")+`]
}}}]`), `{}`))
	s.awaitRun("delivered", condition.ReasonWorkflowRunning, "bind ServiceAccount "+s.ns+"/limited")
	s.requestRun("delivered", "terminate/1")
	s.awaitRun("delivered", condition.ReasonWorkflowTerminated, "")
	s.awaitHealth("shop", "r1", false)
	if s.configData("by-run") != nil || s.configData("never") != nil {
		t.Error("a step ran unexpectedly")
	}
	s.allow("limited", "configmaps")
	s.requestRun("delivered", "restart/2")
	s.awaitHealth("shop", "r1", true)
	s.wantConfig("by-run", map[string]string{"text": ""})
}
