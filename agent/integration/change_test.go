package integration_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// changeContext writes the lifecycle context to a ConfigMap. An invalid name makes the apply fail.
const changeContext = `
parameters: {text: string, name: *"config" | string}
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-" + parameters.name, data: {
	event:   context.event
	params:  "\(context.params.current.text) to \(context.params.target.text)"
	line:    "\(context.apiVersion.current) to \(context.apiVersion.target)"
	changed: "\(context.paramsChanged) \(context.definitionChanged) \(context.traitsChanged)"
	former:  context.previousParams.text
}}}]
isHealthy: true
`

// contextData returns the expected data of that ConfigMap.
func contextData(change, params, line, changed, former string) map[string]string {
	return map[string]string{"event": change, "params": params, "line": line, "changed": changed, "former": former}
}

func (s *spoke) wantConfig(name string, want map[string]string) {
	s.t.Helper()
	if diff := cmp.Diff(want, s.configData(name)); diff != "" {
		s.t.Errorf("ConfigMap %s (-want +got):\n%s", name, diff)
	}
}

func TestChangeContextPersistsUntilNextChange(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", inline("table", changeContext), `{"text":"a"}`))
	s.awaitHealth("web", "r1", true)
	s.wantConfig("web-config", contextData("create", "a to a", "v1 to v1", "false false false", "a"))

	t.Log("other parameters are an upgrade")
	s.dispatch("web", "r2", `{"text":"b"}`)
	s.awaitHealth("web", "r2", true)
	upgraded := contextData("upgrade", "a to b", "v1 to v1", "true false false", "a")
	s.wantConfig("web-config", upgraded)

	t.Log("neither a no-op revision nor a restart starts a change")
	change := s.get("web").Status.Lifecycle
	s.dispatch("web", "r3", `{"text":"b"}`)
	s.awaitHealth("web", "r3", true)
	s.restartAgent()
	s.patch("v1", "ConfigMap", "web-config", `{"data":{"event":"drifted"}}`)
	testkit.Until(s.t, waitTimeout, "the drift is corrected", func() string { return cmp.Diff(upgraded, s.configData("web-config")) })
	if diff := cmp.Diff(change, s.get("web").Status.Lifecycle); diff != "" {
		t.Errorf("the lifecycle changed (-before +after):\n%s", diff)
	}

	t.Log("a new definition and new traits are upgrades")
	s.edit("web", func(c *corev1alpha1.Component) {
		c.Spec.Revision, c.Spec.DefinitionSnapshot.APIVersion = "r4", "v2"
	})
	s.awaitHealth("web", "r4", true)
	s.wantConfig("web-config", contextData("upgrade", "b to b", "v1 to v2", "false true false", "b"))
	s.edit("web", func(c *corev1alpha1.Component) {
		c.Spec.Revision = "r5"
		c.Spec.Traits = traits(corev1alpha1.ComponentTrait{Type: "more"})
		more := corev1alpha1.TraitSnapshot{Type: "more", Name: "more"}
		more.Files = map[string]string{"template.cue": "outputs: []"}
		c.Spec.DefinitionSnapshot.Traits = []corev1alpha1.TraitSnapshot{more}
	})
	s.awaitHealth("web", "r5", true)
	s.wantConfig("web-config", contextData("upgrade", "b to b", "v2 to v2", "false false true", "b"))
}

// Reverting to the last completed spec is still a change, because the interrupted one may have left partial results.
func TestRevertAfterIncompleteChangeIsUpgrade(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", inline("table", changeContext), `{"text":"a"}`))
	s.awaitHealth("web", "r1", true)
	first := s.get("web").Status.Lifecycle
	s.dispatch("web", "r2", `{"text":"b","name":"_"}`)
	s.awaitReason("web", condition.Applied, condition.ReasonApplyFailed)
	if change := s.get("web").Status.Lifecycle; change.Completed || change.Type != corev1alpha1.ChangeUpgrade {
		t.Errorf("got change %s", pretty(change))
	}
	s.dispatch("web", "r3", `{"text":"a"}`)
	s.awaitHealth("web", "r3", true)
	if change := s.get("web").Status.Lifecycle; change.ID == first.ID || !change.Completed {
		t.Errorf("got change %s", pretty(change))
	}
	s.wantConfig("web-config", contextData("upgrade", "a to a", "v1 to v1", "true false false", "a"))

	t.Log("every change is a create until one completes")
	s.create(s.component("new", "n1", inline("table", changeContext), `{"text":"a","name":"_"}`))
	s.awaitReason("new", condition.Applied, condition.ReasonApplyFailed)
	s.dispatch("new", "n2", `{"text":"b"}`)
	s.awaitHealth("new", "n2", true)
	s.wantConfig("new-config", contextData("create", "b to b", "v1 to v1", "false false false", "b"))
}

func TestChangedExportTriggersUpgrade(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("up", "u1", inline("consumer", consumer), `{"text":"x"}`))
	s.create(s.component("down", "d1", inline("table", changeContext), `{"text":{"fromDependency":"up.text"}}`))
	s.awaitHealth("down", "d1", true)
	s.wantConfig("down-config", contextData("create", "x to x", "v1 to v1", "false false false", "x"))
	s.dispatch("up", "u2", `{"text":"y"}`)
	testkit.Until(s.t, waitTimeout, "the export arrives", func() string {
		if data := s.configData("down-config"); data["event"] != "upgrade" || data["changed"] != "true false false" {
			return pretty(data)
		}
		return ""
	})
	s.awaitHealth("down", "d1", true)
}

func TestEditedDefinitionTriggersUpgrade(t *testing.T) {
	s := newSpoke(t)
	def := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-table"}}
	def.Spec.Files = map[string]string{"template.cue": changeContext}
	s.create(def)
	component := s.component("web", "", inline("table", changeContext), `{"text":"a"}`)
	component.Spec.Type, component.Spec.DefinitionSnapshot = def.Name, nil
	s.create(component)
	s.awaitReason("web", condition.Ready, condition.ReasonReady)
	s.patchDefinition(def, changeContext+"// edited\n")
	testkit.Until(s.t, waitTimeout, "the definition takes effect", func() string {
		return cmp.Diff(contextData("upgrade", "a to a", "v1 to v1", "false true false", "a"), s.configData("web-config"))
	})
	testkit.Must(s.t, s.client.Delete(t.Context(), def))
}
