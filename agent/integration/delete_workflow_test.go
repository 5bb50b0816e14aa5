package integration_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func TestDeleteWorkflowOrder(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	def := flow(`{type: "set-workflow-state", properties: job: "j"}, {type: "dispatch"}`, strings.Join([]string{
		job("before", `context.params.current.text, context.previousParams.text, context.workflow.job, context.event`),
		`{type: "dispatch-delete"}`,
		job("behind", `context.params.current.text, context.workflow.job`),
	}, ", "))
	def.Files["template.cue"] = strings.Replace(def.Files["template.cue"], "metadata: name: context.name + \"-config\"",
		`metadata: {name: context.name + "-config", finalizers: ["example.com/hold"]}`, 1)
	s.create(s.component("db", "r1", def, `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.calls().take()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	testkit.Until(s.t, waitTimeout, "the object waits for its finalizer", func() string {
		waiting := s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowRunning)
		if strings.Contains(waiting.Message, "example.com/hold") {
			return ""
		}
		return waiting.Message
	})
	s.wantJobs(map[string]int{"before": 1})
	if health := s.get("db").Status.Health; health != nil {
		t.Errorf("health is reported for a Component that is being deleted: %s", pretty(health))
	}
	s.restartAgent()
	s.patch("v1", "ConfigMap", "db-config", `{"metadata":{"finalizers":null}}`)
	s.awaitGone("db")
	s.wantJobs(map[string]int{"before": 1, "behind": 1})
	jobs := s.jobs()
	for step, want := range map[string][]string{"before": {"a", "a", "j", "delete"}, "behind": {"a", "j"}} {
		if diff := cmp.Diff(want, jobs[step][0].Spec.Template.Spec.Containers[0].Command); diff != "" {
			t.Errorf("the command of step %s (-want +got):\n%s", step, diff)
		}
	}
	var order []string
	for _, call := range s.calls().take() {
		for name, part := range map[string]string{
			"job": "POST /apis/batch/v1/", "object": "DELETE /api/v1/", "finalizer": "components/db$",
		} {
			if strings.Contains(call+"$", part) {
				order = append(order, name)
			}
		}
	}
	if diff := cmp.Diff([]string{"job", "object", "job", "finalizer"}, order); diff != "" {
		t.Errorf("the order of writes (-want +got):\n%s", diff)
	}
}

// installFlow installs a flow definition on the cluster, and creates a standalone Component that uses it.
func (s *spoke) installFlow(name string, createSteps, deleteSteps string) *corev1alpha1.ComponentDefinition {
	s.t.Helper()
	source := flow(createSteps, deleteSteps)
	def := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-" + name}}
	def.Spec.Files = source.Files
	s.create(def)
	component := s.component(name, "", source, `{"text":"a"}`)
	component.Spec.Type, component.Spec.DefinitionSnapshot = def.Name, nil
	s.create(component)
	s.awaitReason(name, condition.Ready, condition.ReasonReady)
	return def
}

func TestUnusableDeleteWorkflowIsSkipped(t *testing.T) {
	s := newSpoke(t)
	gone := s.installFlow("gone", "", job("undo", `"down"`))
	testkit.Must(s.t, s.client.Delete(t.Context(), gone))
	s.awaitReason("gone", condition.Rendered, condition.ReasonDefinitionNotFound)
	s.deleteComponent("gone")

	broken := s.installFlow("broken", "", job("undo", `"down"`))
	s.patchDefinition(broken, "outputs: [{name: nothing}]")
	s.awaitReason("broken", condition.Rendered, condition.ReasonDefinitionInvalid)
	s.deleteComponent("broken")
	testkit.Must(s.t, s.client.Delete(t.Context(), broken))

	never := s.component("never", "r1", flow("", job("undo", `"down"`)), `{"text":{"fromDependency":"nobody.text"}}`)
	s.create(never)
	s.awaitReason("never", condition.Rendered, condition.ReasonUnresolved)
	s.deleteComponent("never")

	s.wantJobs(map[string]int{})
	for _, name := range []string{"gone-config", "broken-config"} {
		if s.configData(name) != nil {
			t.Errorf("ConfigMap %s is left behind", name)
		}
	}
}

func TestFailedDeleteWorkflowBlocksDeletion(t *testing.T) {
	const failing = `{type: "run-job", name: "broken"}`
	s := newSpoke(t)
	def := s.installFlow("db", "", failing)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	failed := s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowFailed)
	s.awaitReason("db", condition.Ready, condition.ReasonWorkflowFailed)
	for _, part := range []string{"step broken failed", "wheel workflow restart component db", "wheel workflow terminate component db"} {
		if !strings.Contains(failed.Message, part) {
			t.Errorf("the condition does not say %q: %s", part, failed.Message)
		}
	}
	if s.configData("db-config") == nil {
		t.Error("the object is gone, though a step before its deletion failed")
	}
	s.requestWorkflow("db", "restart/1")
	testkit.Until(s.t, waitTimeout, "the request is acknowledged", func() string { return cmp.Diff("restart/1", s.get("db").Status.WorkflowRequest) })
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowFailed)
	s.requestWorkflow("db", "terminate/2")
	s.awaitGone("db")
	if s.configData("db-config") != nil {
		t.Error("the object is left behind")
	}
	testkit.Must(s.t, s.client.Delete(t.Context(), def))

	t.Log("fixing the definition unblocks the deletion")
	def = s.installFlow("again", "", failing)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("again")))
	s.awaitReason("again", condition.Workflow, condition.ReasonWorkflowFailed)
	before := def.DeepCopy()
	def.Spec.Files["workflow.cue"] = flow("", job("undo", `"down"`)).Files["workflow.cue"]
	testkit.Must(s.t, s.client.Patch(t.Context(), def, client.MergeFrom(before)))
	s.awaitGone("again")
	s.wantJobs(map[string]int{"undo": 1})
	testkit.Must(s.t, s.client.Delete(t.Context(), def))
}

// A definition that exceeds a limit may succeed on a less loaded node.
func TestExceededLimitBlocksDeletion(t *testing.T) {
	strict := evaluate.New(evaluate.Options{Size: 2, Deadline: 2 * time.Second, SlowAfter: 200 * time.Millisecond})
	t.Cleanup(strict.Close)
	s := newSpokeWithAgent(t, agent.Options{Evaluator: strict})
	def := s.installFlow("db", "", job("undo", `"down"`))
	before := def.DeepCopy()
	def.Spec.Files["workflow.cue"] = `import "list"
let many = list.Range(0, 2000, 1)
workflow: delete: [for a in many for b in many for c in many if a+b+c < 0 {type: "suspend"}]`
	testkit.Must(s.t, s.client.Patch(t.Context(), def, client.MergeFrom(before)))
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	testkit.Until(s.t, waitTimeout, "the message names the terminate command", func() string {
		if ready := s.awaitReason("db", condition.Ready, condition.ReasonDeleting); !strings.Contains(ready.Message, "wheel workflow terminate component db") {
			return ready.Message
		}
		return ""
	})
	if s.configData("db-config") == nil {
		t.Error("the object is gone before the workflow")
	}
	s.requestWorkflow("db", "terminate/1")
	s.awaitGone("db")
	testkit.Must(s.t, s.client.Delete(t.Context(), def))
}

// A terminating namespace rejects new objects, so the delete workflow's Job could never be created.
func TestNamespaceDeletionSkipsWorkflow(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("db", "r1", flow("", job("undo", `"down"`)), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.ns}}))
	s.awaitGone("db")
}

// An unschedulable Job would otherwise stay forever.
func TestTerminateDeletesStuckJob(t *testing.T) {
	s := newSpoke(t)
	stuck := `{type: "run-job", properties: {image: "tool:1", resources: requests: cpu: "9000"}}`
	s.create(s.component("db", "r1", flow(`{type: "dispatch"}`, stuck), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("db")))
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowRunning)
	testkit.Until(s.t, waitTimeout, "the Job exists", func() string { return cmp.Diff(1, len(s.jobs()["run-job"])) })
	s.requestWorkflow("db", "terminate/1")
	s.awaitGone("db")
	s.wantJobs(map[string]int{})
}
