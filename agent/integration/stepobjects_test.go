package integration_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// applyStepTemplate is a step that applies a ConfigMap, as KubeVela's apply-object does.
const applyStepTemplate = `
import "vela/kube"
parameter: {name: string, text: *"" | string, annotations: [string]: string}
made: kube.#Apply & {$params: value: {
	apiVersion: "v1", kind: "ConfigMap", data: text: parameter.text
	metadata: {name: parameter.name, namespace: context.namespace, annotations: parameter.annotations}
}}
`

// step installs a step definition for the duration of the test, and returns its name.
func (s *spoke) step(source string) string {
	s.t.Helper()
	def := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{GenerateName: s.ns + "-"}}
	def.Spec.Files = map[string]string{"template.cue": source}
	s.create(def)
	s.t.Cleanup(func() { testkit.Must(s.t, s.client.Delete(context.Background(), def)) })
	return def.Name
}

// applyStep returns a workflow step that applies the named ConfigMap.
func applyStep(definition, name, more string) string {
	return fmt.Sprintf(`{type: %q, properties: {name: %s%s}}`, definition, name, more)
}

func TestStepObjectsArePrunedByNextChange(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	step := s.step(applyStepTemplate)
	def := flow(applyStep(step, `"before-" + parameters.text`, "")+`, {type: "dispatch"}, `+
		applyStep(step, `"behind-" + parameters.text`, "")+`, if parameters.fail {{type: "run-job", name: "broken"}}`, "")
	s.create(s.component("db", "r1", def, `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	for _, name := range []string{"before-a", "behind-a"} {
		labels := s.object("v1", "ConfigMap", name).GetLabels()
		if labels[corev1alpha1.ComponentNameLabel] != "db" || labels[corev1alpha1.StepLabel] == "" {
			t.Errorf("%s has the labels %v", name, labels)
		}
	}

	t.Log("neither a restart, nor a lost tracker or state, nor a revision that changes nothing prunes them")
	s.restartAgent()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.tracker("db")))
	testkit.Until(s.t, waitTimeout, "the tracker is rebuilt", func() string {
		if ledger := s.ledger("db"); ledger == nil || len(ledger.Resources) != 3 {
			return pretty(ledger)
		}
		return ""
	})
	lost := client.RawPatch(types.MergePatchType, []byte(`{"status":{"workflowRun":null}}`))
	testkit.Must(s.t, s.client.Status().Patch(t.Context(), s.get("db"), lost))
	s.dispatch("db", "r2", `{"text":"a"}`)
	s.awaitHealth("db", "r2", true)
	s.wantConfigMaps("before-a", "behind-a", "db-config")

	t.Log("a failed change prunes nothing, and a successful one prunes what it did not apply")
	s.dispatch("db", "r3", `{"text":"b","fail":true}`)
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowFailed)
	s.wantConfigMaps("before-a", "before-b", "behind-a", "behind-b", "db-config")
	s.dispatch("db", "r4", `{"text":"c"}`)
	s.awaitHealth("db", "r4", true)
	s.wantConfigMaps("before-c", "behind-c", "db-config")

	t.Log("so does a definition without a workflow")
	s.edit("db", func(component *corev1alpha1.Component) {
		component.Spec.Revision = "r5"
		delete(component.Spec.DefinitionSnapshot.Files, "workflow.cue")
	})
	s.awaitHealth("db", "r5", true)
	s.wantConfigMaps("db-config")
}

// wantConfigMaps asserts that the namespace has exactly the named ConfigMaps.
func (s *spoke) wantConfigMaps(names ...string) {
	s.t.Helper()
	list := s.list("v1", "ConfigMap")
	var got []string
	for _, config := range list {
		if config.GetName() != "kube-root-ca.crt" {
			got = append(got, config.GetName())
		}
	}
	if diff := cmp.Diff(names, got); diff != "" {
		s.t.Errorf("ConfigMaps (-want +got):\n%s", diff)
	}
}

func TestStepObjectsAreDeletedUnlessRetained(t *testing.T) {
	s := newSpoke(t)
	step := s.step(applyStepTemplate)
	retained := fmt.Sprintf(`, annotations: %q: %q`, corev1alpha1.GCStrategyAnnotation, corev1alpha1.GCRetain)
	s.create(s.component("db", "r1", flow(applyStep(step, `"made"`, "")+", "+applyStep(step, `"kept"`, retained),
		applyStep(step, `"going"`, "")+`, {type: "dispatch-delete"}, `+applyStep(step, `"gone"`, "")+", "+applyStep(step, `"note"`, retained)), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.wantConfigMaps("db-config", "kept", "made")
	s.deleteComponent("db")
	s.wantConfigMaps("kept", "note")
	for _, name := range []string{"kept", "note"} {
		if labels := s.object("v1", "ConfigMap", name).GetLabels(); len(labels) > 0 {
			t.Errorf("%s still has the labels %v", name, labels)
		}
	}
}

func TestStepObjectOwnership(t *testing.T) {
	s := newSpoke(t)
	step := s.step(applyStepTemplate)
	s.create(s.component("owner", "r1", annotatedDefinition(), annotatedProperties("theirs", "a")))
	s.awaitHealth("owner", "r1", true)
	for name, test := range map[string]struct{ target, want string }{
		"another": {"theirs", "belongs to Component " + s.ns + "/owner"},
		"itself":  {"itself-config", "is an output of this Component"},
	} {
		t.Run(name, func(t *testing.T) {
			s.t = t
			taking := strings.TrimSuffix(applyStep(step, fmt.Sprintf("%q", test.target), `, text: "b"`), "}") + ", retries: 0}"
			s.create(s.component(name, "r1", flow(`{type: "dispatch"}, `+taking, ""), `{"text":"a"}`))
			failed := s.awaitReason(name, condition.Workflow, condition.ReasonWorkflowFailed)
			if !strings.Contains(failed.Message, test.want) {
				t.Errorf("the condition does not say %q: %s", test.want, failed.Message)
			}
			s.wantText(test.target, "a")
		})
	}
	s.t = t
	s.createConfig("unowned", "a")
	s.create(s.component("finder", "r1", flow(applyStep(step, `"unowned"`, `, text: "b"`), ""), `{"text":"a"}`))
	s.awaitHealth("finder", "r1", true)
	s.wantText("unowned", "b")
}

// An agent that crashes right after a step's apply must still find the object.
func TestStepObjectIsRecordedBeforeApply(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.calls().failRequests(func(request *http.Request) bool {
		return isWrite(request) && strings.HasSuffix(request.URL.Path, "/configmaps/made")
	})
	s.create(s.component("db", "r1", flow(applyStep(s.step(applyStepTemplate), `"made"`, ""), ""), `{"text":"a"}`))
	testkit.Until(s.t, waitTimeout, "it is recorded", func() string {
		if ledger := s.ledger("db"); ledger == nil || len(ledger.Resources) != 1 || ledger.Resources[0].Step == "" {
			return pretty(ledger)
		}
		return ""
	})
	s.wantConfigMaps()
	s.calls().failRequests(nil)
	s.awaitHealth("db", "r1", true)
}
