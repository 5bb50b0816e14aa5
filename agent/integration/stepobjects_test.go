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

// applying is a step that applies a ConfigMap, as KubeVela's apply-object does.
const applying = `
import "vela/kube"
parameter: {name: string, text: *"" | string, annotations: [string]: string}
made: kube.#Apply & {$params: value: {
	apiVersion: "v1", kind: "ConfigMap", data: text: parameter.text
	metadata: {name: parameter.name, namespace: context.namespace, annotations: parameter.annotations}
}}
`

// step installs a step definition for the time of the test, and gives its name.
func (s *spoke) step(source string) string {
	s.t.Helper()
	made := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{GenerateName: s.ns + "-"}}
	made.Spec.Files = map[string]string{"template.cue": source}
	s.create(made)
	s.t.Cleanup(func() { testkit.Must(s.t, s.client.Delete(context.Background(), made)) })
	return made.Name
}

// applies is a step of a workflow that applies a ConfigMap of that name.
func applies(definition, name, more string) string {
	return fmt.Sprintf(`{type: %q, properties: {name: %s%s}}`, definition, name, more)
}

func TestWhatStepsApplyIsKeptAsLongAsTheLastEventAppliedIt(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	step := s.step(applying)
	def := flow(applies(step, `"before-" + parameters.text`, "")+`, {type: "dispatch"}, `+
		applies(step, `"behind-" + parameters.text`, "")+`, if parameters.fail {{type: "run-job", name: "broken"}}`, "")
	s.create(s.component("db", "r1", def, `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	for _, name := range []string{"before-a", "behind-a"} {
		labels := s.object("v1", "ConfigMap", name).GetLabels()
		if labels[corev1alpha1.ComponentNameLabel] != "db" || labels[corev1alpha1.StepLabel] == "" {
			t.Errorf("%s has the labels %v", name, labels)
		}
	}

	t.Log("neither a restart, nor a lost tracker or state, nor a revision that changes nothing takes them away")
	s.restartAgent()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.tracker("db")))
	testkit.Until(s.t, patience, "the tracker is there again", func() string {
		if ledger := s.ledger("db"); ledger == nil || len(ledger.Resources) != 3 {
			return pretty(ledger)
		}
		return ""
	})
	lost := client.RawPatch(types.MergePatchType, []byte(`{"status":{"workflowRun":null}}`))
	testkit.Must(s.t, s.client.Status().Patch(t.Context(), s.get("db"), lost))
	s.dispatch("db", "r2", `{"text":"a"}`)
	s.awaitHealth("db", "r2", true)
	s.wantThere("before-a", "behind-a", "db-config")

	t.Log("an event that fails takes nothing away, and the next one that succeeds what it did not apply")
	s.dispatch("db", "r3", `{"text":"b","fail":true}`)
	s.awaitReason("db", condition.Workflow, condition.ReasonWorkflowFailed)
	s.wantThere("before-a", "before-b", "behind-a", "behind-b", "db-config")
	s.dispatch("db", "r4", `{"text":"c"}`)
	s.awaitHealth("db", "r4", true)
	s.wantThere("before-c", "behind-c", "db-config")

	t.Log("so does a definition without a workflow")
	s.edit("db", func(component *corev1alpha1.Component) {
		component.Spec.Revision = "r5"
		delete(component.Spec.DefinitionSnapshot.Files, "workflow.cue")
	})
	s.awaitHealth("db", "r5", true)
	s.wantThere("db-config")
}

// wantThere compares the ConfigMaps in the namespace of the test with those of these names.
func (s *spoke) wantThere(names ...string) {
	s.t.Helper()
	list := s.list("v1", "ConfigMap")
	var got []string
	for _, one := range list {
		if one.GetName() != "kube-root-ca.crt" {
			got = append(got, one.GetName())
		}
	}
	if diff := cmp.Diff(names, got); diff != "" {
		s.t.Errorf("ConfigMaps (-want +got):\n%s", diff)
	}
}

func TestWhatStepsApplyGoesWithTheComponentUnlessItIsToStay(t *testing.T) {
	s := newSpoke(t)
	step := s.step(applying)
	retained := fmt.Sprintf(`, annotations: %q: %q`, corev1alpha1.GCStrategyAnnotation, corev1alpha1.GCRetain)
	s.create(s.component("db", "r1", flow(applies(step, `"made"`, "")+", "+applies(step, `"kept"`, retained),
		applies(step, `"going"`, "")+`, {type: "dispatch-delete"}, `+applies(step, `"gone"`, "")+", "+applies(step, `"note"`, retained)), `{"text":"a"}`))
	s.awaitHealth("db", "r1", true)
	s.wantThere("db-config", "kept", "made")
	s.deleteComponent("db")
	s.wantThere("kept", "note")
	for _, name := range []string{"kept", "note"} {
		if labels := s.object("v1", "ConfigMap", name).GetLabels(); len(labels) > 0 {
			t.Errorf("%s still has the labels %v", name, labels)
		}
	}
}

func TestAStepTakesNothingThatAnOutputWouldNotTake(t *testing.T) {
	s := newSpoke(t)
	step := s.step(applying)
	s.create(s.component("owner", "r1", policedDefinition(), policedAs("theirs", "a")))
	s.awaitHealth("owner", "r1", true)
	for name, test := range map[string]struct{ target, want string }{
		"another":  {"theirs", "belongs to Component " + s.ns + "/owner"},
		"ownsself": {"ownsself-config", "is an output of this Component"},
	} {
		t.Run(name, func(t *testing.T) {
			s.t = t
			taking := strings.TrimSuffix(applies(step, fmt.Sprintf("%q", test.target), `, text: "b"`), "}") + ", retries: 0}"
			s.create(s.component(name, "r1", flow(`{type: "dispatch"}, `+taking, ""), `{"text":"a"}`))
			failed := s.awaitReason(name, condition.Workflow, condition.ReasonWorkflowFailed)
			if !strings.Contains(failed.Message, test.want) {
				t.Errorf("the condition does not say %q: %s", test.want, failed.Message)
			}
			s.wantText(test.target, "a")
		})
	}
	s.t = t
	s.createConfig("nobodys", "a")
	s.create(s.component("finder", "r1", flow(applies(step, `"nobodys"`, `, text: "b"`), ""), `{"text":"a"}`))
	s.awaitHealth("finder", "r1", true)
	s.wantText("nobodys", "b")
}

// An agent that ends right after its step has applied something finds it again.
func TestWhatAStepAppliesIsRecordedBefore(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.calls().refuseSome(func(request *http.Request) bool {
		return isWrite(request) && strings.HasSuffix(request.URL.Path, "/configmaps/made")
	})
	s.create(s.component("db", "r1", flow(applies(s.step(applying), `"made"`, ""), ""), `{"text":"a"}`))
	testkit.Until(s.t, patience, "it is recorded", func() string {
		if ledger := s.ledger("db"); ledger == nil || len(ledger.Resources) != 1 || ledger.Resources[0].Step == "" {
			return pretty(ledger)
		}
		return ""
	})
	s.wantThere()
	s.calls().refuseSome(nil)
	s.awaitHealth("db", "r1", true)
}
