package integration_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// annotatedConfig renders at most one ConfigMap, with the name, text and annotations in its properties.
const annotatedConfig = `
parameters: {target: string, text: string, annotations: [string]: string, gone: *false | bool}
outputs: [if !parameters.gone {
	name: "config"
	value: {
		apiVersion: "v1", kind: "ConfigMap"
		metadata: {name: parameters.target, annotations: parameters.annotations}
		data: text: parameters.text
	}
}]
`

func annotatedDefinition() definition.Definition { return inline("policed", annotatedConfig) }

// annotatedProperties returns properties for annotatedConfig. annotations alternates keys and values.
func annotatedProperties(target, text string, annotations ...string) string {
	values := map[string]string{}
	for pair := range slices.Chunk(annotations, 2) {
		values[pair[0]] = pair[1]
	}
	encoded, err := json.Marshal(map[string]any{"target": target, "text": text, "annotations": values})
	if err != nil {
		panic(err) // strings can be encoded
	}
	return string(encoded)
}

// withoutOutputs makes annotatedConfig render nothing.
const withoutOutputs = `{"target":"x","text":"x","annotations":{},"gone":true}`

// configWrites returns the calls that wrote the named ConfigMap.
func configWrites(calls []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(calls), func(call string) bool { return !strings.HasSuffix(call, "/configmaps/"+name) })
}

func (s *spoke) createConfig(name, text string) *corev1.ConfigMap {
	s.t.Helper()
	config := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}, Data: map[string]string{"text": text}}
	s.create(config)
	return config
}

func (s *spoke) wantText(name, want string) {
	s.t.Helper()
	if got := s.configData(name)["text"]; got != want {
		s.t.Errorf("ConfigMap %s has text %q, want %q", name, got, want)
	}
}

func TestUnknownPolicyIsNamed(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", annotatedDefinition(), annotatedProperties("common", "x", corev1alpha1.OwnershipAnnotation, "mine")))
	s.awaitHealth("app", "r1", false)
	refused := s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
	for _, want := range []string{"ConfigMap ", "component.oam.dev/ownership", `"mine"`, "take-over, read-only, shared"} {
		if !strings.Contains(refused.Message, want) {
			t.Errorf("the message lacks %q: %s", want, refused.Message)
		}
	}
	if s.configData("common") != nil {
		t.Error("the object was applied")
	}
}

func TestApplyOnce(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	once := func(text string) string {
		return annotatedProperties("common", text, corev1alpha1.ApplyStrategyAnnotation, corev1alpha1.ApplyOnce)
	}
	s.createConfig("common", "unowned")
	s.create(s.component("app", "r1", annotatedDefinition(), once("one")))
	s.awaitHealth("app", "r1", true)
	s.wantText("common", "one")
	if requests := configWrites(s.calls().take(), "common"); len(requests) != 2 {
		t.Errorf("adopting took the requests %v, want a create that is refused, and one apply", requests)
	}

	s.patch("v1", "ConfigMap", "common", `{"data":{"text":"drifted"}}`)
	s.dispatch("app", "r2", once("two"))
	s.awaitHealth("app", "r2", true)
	s.awaitQuiet("app")
	s.wantText("common", "drifted")

	s.restartAgent()
	s.dispatch("app", "r3", once("three"))
	s.awaitHealth("app", "r3", true)
	s.wantText("common", "drifted")

	testkit.Must(s.t, s.client.Delete(t.Context(), s.object("v1", "ConfigMap", "common")))
	s.dispatch("app", "r4", once("four"))
	s.awaitHealth("app", "r4", true)
	s.restartAgent()
	s.dispatch("app", "r5", once("five"))
	s.awaitHealth("app", "r5", true)
	s.awaitQuiet("app")
	if s.configData("common") != nil {
		t.Error("the deleted object was recreated")
	}
	if writes := configWrites(s.calls().take(), "common"); len(writes) != 0 {
		t.Errorf("the object was written to again: %v", writes)
	}
}

// After a crash between the apply and the tracker update, the object is recognized as already applied.
func TestApplyOnceSurvivesCrash(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	once := func(text string) string {
		return annotatedProperties("common", text, corev1alpha1.ApplyStrategyAnnotation, corev1alpha1.ApplyOnce)
	}
	s.calls().cutAfter(3) // the finalizer, the tracker, the object
	s.create(s.component("app", "r1", annotatedDefinition(), once("one")))
	testkit.Until(s.t, waitTimeout, "the agent is cut off", func() string {
		if s.calls().isCut() {
			return ""
		}
		return "it is not"
	})
	s.wantText("common", "one")
	if s.tracker("app").Spec.Resources[0].Applied {
		t.Fatal("the crash came too late: the apply is already recorded")
	}
	s.restartAgent()
	s.awaitHealth("app", "r1", true)
	if !s.tracker("app").Spec.Resources[0].Applied {
		t.Error("the apply is not recorded")
	}
	if writes := configWrites(s.calls().take(), "common"); len(writes) != 1 {
		t.Errorf("the object was written to %d times, want once", len(writes))
	}
}

func TestTakeOver(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	takeOver := []string{corev1alpha1.OwnershipAnnotation, corev1alpha1.OwnershipTakeOver}
	s.create(s.component("first", "r1", annotatedDefinition(), annotatedProperties("common", "first")))
	s.awaitHealth("first", "r1", true)
	s.create(s.component("second", "q1", annotatedDefinition(), annotatedProperties("common", "second", takeOver...)))
	s.awaitHealth("second", "q1", true)
	s.wantText("common", "second")
	refused := s.awaitReason("first", condition.Applied, condition.ReasonOwnedByAnother)
	if !strings.Contains(refused.Message, "Component "+s.ns+"/second") {
		t.Errorf("the message does not name the new owner: %s", refused.Message)
	}

	t.Log("the former owner does not take it back, whatever it renders, and neither after a restart")
	s.awaitQuiet("second")
	s.calls().take()
	s.dispatch("first", "r2", annotatedProperties("common", "again"))
	s.awaitHealth("first", "r2", false)
	s.dispatch("first", "r3", annotatedProperties("common", "again", takeOver...))
	s.awaitHealth("first", "r3", false)
	s.restartAgent()
	s.dispatch("first", "r4", annotatedProperties("common", "again", takeOver...))
	s.dispatch("second", "q2", annotatedProperties("common", "second", takeOver...))
	s.awaitHealth("first", "r4", false)
	s.awaitHealth("second", "q2", true)
	s.awaitQuiet("first")
	s.awaitQuiet("second")
	if writes := configWrites(s.calls().take(), "common"); len(writes) != 0 {
		t.Errorf("the two fight: %v", writes)
	}

	t.Log("its deletion leaves the object alone")
	s.deleteComponent("first")
	s.wantText("common", "second")
}

func TestRetain(t *testing.T) {
	s := newSpoke(t)
	retain := []string{corev1alpha1.GCStrategyAnnotation, corev1alpha1.GCRetain}
	wantOrphaned := func(name string) {
		t.Helper()
		live := s.object("v1", "ConfigMap", name)
		if live == nil {
			t.Fatalf("%s is gone", name)
		}
		for key := range live.GetLabels() {
			t.Errorf("%s still has the label %s", name, key)
		}
		if _, ok := live.GetAnnotations()[corev1alpha1.AppliedHashAnnotation]; ok {
			t.Errorf("%s still has the hash", name)
		}
		s.wantText(name, "kept")
	}
	t.Run("an output that is removed", func(t *testing.T) {
		s.create(s.component("app", "r1", annotatedDefinition(), annotatedProperties("one", "kept", retain...)))
		s.awaitHealth("app", "r1", true)
		s.dispatch("app", "r2", withoutOutputs)
		s.awaitHealth("app", "r2", true)
		wantOrphaned("one")
		if left := s.tracker("app").Spec.Resources; len(left) != 0 {
			t.Errorf("the tracker still has %v", left)
		}
	})
	t.Run("a Component that is deleted", func(t *testing.T) {
		s.dispatch("app", "r3", annotatedProperties("two", "kept", retain...))
		s.awaitHealth("app", "r3", true)
		s.deleteComponent("app")
		wantOrphaned("two")
	})
	t.Run("the latest policy wins", func(t *testing.T) {
		s.create(s.component("app", "r1", annotatedDefinition(), annotatedProperties("three", "kept", retain...)))
		s.awaitHealth("app", "r1", true)
		s.dispatch("app", "r2", annotatedProperties("three", "kept"))
		s.awaitHealth("app", "r2", true)
		s.deleteComponent("app")
		if s.configData("three") != nil {
			t.Error("the object is left behind")
		}
	})
}

// reader reads a ConfigMap that it does not own, and copies it.
const reader = `
outputs: [
	{
		name: "settings", statusPaths: [{name: "text", path: ".data.text"}]
		value: {apiVersion: "v1", kind: "ConfigMap", metadata: {name: "settings", annotations: "component.oam.dev/ownership": "read-only"}}
	},
	{name: "copy", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "copy", data: text: context.outputs.settings.data.text}},
]
isHealthy: context.status.settings.text == "go"
exports: text: context.status.settings.text
`

func TestReadOnlyIsReadAndNeverWritten(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("app", "r1", inline("reader", reader), `{}`))
	waiting := s.awaitReason("app", condition.Applied, condition.ReasonProgressing)
	if want := "ConfigMap " + s.ns + "/settings: does not exist"; !strings.Contains(waiting.Message, want) {
		t.Errorf("the message lacks %q: %s", want, waiting.Message)
	}
	s.createConfig("settings", "wait")
	s.awaitReason("app", condition.Healthy, condition.ReasonUnhealthy)
	s.patch("v1", "ConfigMap", "settings", `{"data":{"text":"go"}}`)
	component := s.awaitHealth("app", "r1", true)
	s.wantText("copy", "go")
	if got := string(component.Status.Exports.Raw); got != `{"text":"go"}` {
		t.Errorf("got exports %s", got)
	}
	want := []corev1alpha1.TrackedResource{{Version: "v1", Kind: "ConfigMap", Namespace: s.ns, Name: "copy"}}
	if diff := cmp.Diff(want, s.tracker("app").Spec.Resources); diff != "" {
		t.Errorf("tracker (-want +got):\n%s", diff)
	}

	t.Log("changes and deletions trigger reconciles, also after a restart")
	s.restartAgent()
	s.patch("v1", "ConfigMap", "settings", `{"data":{"text":"wait"}}`)
	s.awaitHealth("app", "r1", false)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.object("v1", "ConfigMap", "settings")))
	s.awaitReason("app", condition.Applied, condition.ReasonProgressing)
	s.createConfig("settings", "go")
	s.awaitHealth("app", "r1", true)

	s.deleteComponent("app")
	s.wantText("settings", "go")
	if writes := configWrites(s.calls().take(), "settings"); len(writes) != 0 {
		t.Errorf("it was written to: %v", writes)
	}
}

func TestSwitchToReadOnlyOrphansObject(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", annotatedDefinition(), annotatedProperties("common", "one")))
	s.awaitHealth("app", "r1", true)
	s.dispatch("app", "r2", annotatedProperties("common", "two", corev1alpha1.OwnershipAnnotation, corev1alpha1.OwnershipReadOnly))
	s.awaitHealth("app", "r2", true)
	if labels := s.object("v1", "ConfigMap", "common").GetLabels(); len(labels) != 0 {
		t.Errorf("it still has labels %v", labels)
	}
	s.deleteComponent("app")
	s.wantText("common", "one")
}

// The Component may be deleted after a partial apply, before it has pruned.
func TestSwitchToReadOnlySurvivesFailedApply(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, configMap("common", "one"))))
	s.awaitHealth("app", "r1", true)
	readOnly := fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: common, annotations: {%s: %s}}}`,
		corev1alpha1.OwnershipAnnotation, corev1alpha1.OwnershipReadOnly)
	s.dispatch("app", "r2", objectsOf(t, readOnly, configMap("Not_a_name", "x")))
	s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
	s.deleteComponent("app")
	s.wantText("common", "one")
}
