package integration_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Outputs that a failed step did not produce are null. A failure handler must be able to read them in every reconcile.
func TestHandlerReadsNullOutputsOfFailedStep(t *testing.T) {
	const more = `late: {#do: "notify"}`
	s := newSpoke(t)
	for name, test := range map[string]struct{ fields, template string }{
		"fails":   {"", "import \"vela/builtin\"\nstate: [\"sick\"]\nverdict: builtin.#Fail & {$params: message: \"no\"}\n" + more},
		"late":    {`, timeout: "1s"`, "import \"vela/builtin\"\nstate: [\"sick\"]\nwait: builtin.#ConditionalWait & {$params: continue: false}\n" + more},
		"invalid": {"", "look: nobody"},
	} {
		t.Run(name, func(t *testing.T) {
			step := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-" + name}}
			step.Spec.Files = map[string]string{"template.cue": test.template}
			s.create(step)
			def := flow(fmt.Sprintf(`{type: %q%s, outputs: [{name: "state", valueFrom: "state"}, {name: "more", valueFrom: "late.$returns.status"}]}, `,
				step.Name, test.fields)+`{type: "run-job", name: "handle", if: "always", properties: image: "tool:1"
				inputs: [{from: "state", parameterKey: "command"}, {from: "more", parameterKey: "args"}]}`, "")
			s.create(s.component(name, "r1", def, `{"text":"a"}`))
			s.awaitHealth(name, "r1", false)
			run := &workflow.Run{}
			testkit.Must(s.t, json.Unmarshal(s.get(name).Status.WorkflowRun.Raw, run))
			if handled := run.Step("handle"); handled == nil || handled.Phase != workflow.StepSucceeded {
				t.Fatalf("the handler did not succeed: %s", pretty(run))
			}
			if job := s.jobs()["handle"][0]; job.Spec.TTLSecondsAfterFinished == nil {
				t.Errorf("Job %s has no TTL", job.Name)
			}
			s.deleteComponent(name)
			testkit.Must(s.t, s.client.Delete(t.Context(), step))
		})
	}
}

// Nulls in workflow state and exports survive repeated status writes.
func TestStatusKeepsNulls(t *testing.T) {
	s := newSpoke(t)
	def := inline("flow", `
parameters: text: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name, data: {
	text: parameters.text
	for key, value in context.workflow {(key): "\(value == null)"}
}}}]
exports: {none: null, deep: [{none: null}]}
isHealthy: true
`)
	def.Files["workflow.cue"] = `workflow: create: [{type: "set-workflow-state", properties: {none: null, some: "x"}}]`
	s.create(s.component("db", "r1", def, `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	want := map[string]string{"text": "a", "none": "true", "some": "false"}
	s.wantConfig("db", want)
	s.patch("v1", "ConfigMap", "db", `{"data":{"text":"drifted"}}`)
	testkit.Until(s.t, waitTimeout, "the drift is corrected", func() string { return cmp.Diff("a", s.configData("db")["text"]) })
	s.wantConfig("db", want)
	s.dispatch("db", "r2", `{"text":"b"}`)
	status := s.awaitHealth("db", "r2", true).Status
	for got, want := range map[string]string{
		pretty(status.Workflow): `{"none":null,"some":"x"}`, pretty(status.Exports): `{"deep":[{"none":null}],"none":null}`,
	} {
		if got != want {
			t.Errorf("the status has %s, want %s", got, want)
		}
	}
}
