package integration_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestFailedStepIsReported(t *testing.T) {
	s := newSpoke(t)
	def := flow(`{type: "dispatch"}, if parameters.fail {{type: "run-job", name: "broken"}}`, "")
	s.create(s.component("db", "r1", def, `{"text":"a","fail":true}`))
	s.awaitHealth("db", "r1", false)
	failed := s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowFailed)
	for _, part := range []string{"In the create workflow", "step broken failed", "properties.image is needed", "wheel workflow restart component db -n " + s.ns} {
		if failed.Status != metav1.ConditionFalse || !strings.Contains(failed.Message, part) {
			t.Errorf("the condition does not say %q: %s", part, pretty(failed))
		}
	}
	s.awaitReason("db", condition.Ready, condition.ReasonWorkflowFailed)
	change := s.get("db").Status.Lifecycle

	t.Log("dispatched objects are still repaired")
	s.patch("v1", "ConfigMap", "db-config", `{"data":{"text":"drifted"}}`)
	testkit.Until(s.t, waitTimeout, "the drift is corrected", func() string { return cmp.Diff("a", s.configData("db-config")["text"]) })

	t.Log("a new revision retries, even with the same properties")
	s.dispatch("db", "r2", `{"text":"a","fail":true}`)
	s.awaitHealth("db", "r2", false)
	if again := s.get("db").Status.Lifecycle; again.ID == change.ID || again.Type != corev1alpha1.ChangeCreate {
		t.Errorf("got change %s", pretty(again))
	}
	s.dispatch("db", "r3", `{"text":"a"}`)
	s.awaitHealth("db", "r3", true)
}

// No step starts with invalid parameters, and a rendering error fails the workflow.
func TestRenderErrorFailsWorkflow(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("db", "r1", flow(job("migrate", `"up"`), ""), `{"text":1}`))
	s.awaitHealth("db", "r1", false)
	s.awaitReason("db", condition.Rendered, condition.ReasonInvalidProperties)
	s.wantJobs(map[string]int{})
	def := flow(`{type: "dispatch"}`, "")
	def.Files["template.cue"] += "if parameters.fail {outputs: [{value: data: text: context.workflow.missing}]}\n"
	s.create(s.component("no", "n1", def, `{"text":"a","fail":true}`))
	s.awaitHealth("no", "n1", false)
	if failed := s.awaitReason("no", condition.Workflow, condition.ReasonWorkflowFailed); !strings.Contains(failed.Message, "missing") {
		t.Errorf("got %s", pretty(failed))
	}
}

func TestNewRevisionSupersedesRunningChange(t *testing.T) {
	s := newSpoke(t)
	def := flow(`if parameters.hold {{type: "suspend"}}, if context.paramsChanged {`+job("migrate", "parameters.text")+`}, {type: "dispatch"}`, "")
	s.create(s.component("db", "r1", def, `{"text":"a","hold":true}`))
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	if s.configData("db-config") != nil {
		t.Error("it was applied before its dispatch step")
	}
	s.dispatch("db", "r2", `{"text":"a"}`)
	s.awaitHealth("db", "r2", true)
	s.wantConfig("db-config", map[string]string{"text": "a", "event": "create"})
	s.wantJobs(map[string]int{})

	t.Log("A, B interrupted, A: the migration runs for A")
	s.dispatch("db", "r3", `{"text":"b","hold":true}`)
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	s.wantConfig("db-config", map[string]string{"text": "a", "event": "create"})
	s.dispatch("db", "r4", `{"text":"a"}`)
	s.awaitHealth("db", "r4", true)
	s.wantJobs(map[string]int{"migrate": 1})
	s.wantConfig("db-config", map[string]string{"text": "a", "event": "upgrade"})

	t.Log("removing the workflow terminates the previous run, and deletes its unschedulable Job")
	stuck := `{type: "run-job", properties: {image: "tool:1", resources: requests: cpu: "9000"}}`
	s.create(s.component("plain", "p1", flow(stuck, ""), `{"text":"a"}`))
	testkit.Until(s.t, waitTimeout, "the Job exists", func() string { return cmp.Diff(1, len(s.jobs()["run-job"])) })
	s.edit("plain", func(component *corev1alpha1.Component) {
		component.Spec.Revision, component.Spec.Properties.Raw = "p2", []byte(`{"text":1}`)
		delete(component.Spec.DefinitionSnapshot.Files, "workflow.cue")
	})
	s.awaitReason("plain", condition.Rendered, condition.ReasonInvalidProperties)
	s.wantJobs(map[string]int{"migrate": 1, "run-job": 1}) // an invalid change does not cancel the previous one
	s.dispatch("plain", "p3", `{"text":"a"}`)
	s.awaitHealth("plain", "p3", true)
	testkit.Until(s.t, waitTimeout, "the Job is gone", func() string { return cmp.Diff(0, len(s.jobs()["run-job"])) })
	if run := string(s.get("plain").Status.WorkflowRun.Raw); !strings.Contains(run, `"phase":"terminated"`) {
		t.Errorf("the workflow is not over: %s", run)
	}
	for _, version := range s.record.statuses("db") {
		if health := version.Status.Health; len(health) > 0 && slices.Contains([]string{"r1", "r3"}, health[0].Revision) {
			t.Errorf("a revision that was superseded during its workflow reports health: %s", pretty(health))
		}
	}
}

func TestWorkflowRequests(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("db", "r1", flow(`{type: "suspend"}, `+job("migrate", `"up"`)+`, {type: "dispatch"}`, ""), `{"text":"a"}`))
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	if health := s.get("db").Status.Health; health != nil {
		t.Errorf("health is reported while the workflow runs: %s", pretty(health))
	}
	s.restartAgent()
	s.requestWorkflow("db", "resume/1")
	s.awaitHealth("db", "r1", true)
	s.wantJobs(map[string]int{"migrate": 1})

	t.Log("each request is applied once: the restarted workflow waits for another one")
	s.requestWorkflow("db", "restart/2")
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	s.restartAgent()
	s.awaitStill("db")
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	s.requestWorkflow("db", "resume/3")
	s.awaitHealth("db", "r1", true)
	s.wantJobs(map[string]int{"migrate": 2})

	s.requestWorkflow("db", "restart/4")
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowSuspended)
	s.requestWorkflow("db", "terminate/5")
	s.awaitHealth("db", "r1", false)
	s.awaitReason("db", condition.Ready, condition.ReasonWorkflowTerminated)
}
