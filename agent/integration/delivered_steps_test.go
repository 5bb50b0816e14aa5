package integration_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

func TestDeliveredStepsTakePrecedence(t *testing.T) {
	s := newSpoke(t)
	both, installed := s.step(applyStepTemplate), s.step(applyStepTemplate)
	delivered := func(text string) []corev1alpha1.StepSnapshot {
		content := inline(both, strings.Replace(applyStepTemplate, `*""`, `*"`+text+`"`, 1)).Content()
		return []corev1alpha1.StepSnapshot{{Type: both, Name: both, DefinitionContent: content}}
	}
	child := flow(applyStep(both, `"of-hub"`, "")+", "+applyStep(installed, `"of-spoke"`, ""), "")
	parent := s.component("shop", "r1", inline("stack", `parameters: {}
outputs: [{name: "db", type: "component", value: {type: "flow", properties: text: "a"}}]`), `{}`)
	parent.Spec.DefinitionSnapshot.Components = []corev1alpha1.ComponentSnapshot{child.ComponentSnapshot("flow")}
	parent.Spec.DefinitionSnapshot.Steps = delivered("one")
	s.create(parent)
	s.awaitHealth("shop", "r1", true)
	s.wantConfig("of-hub", map[string]string{"text": "one"})
	s.wantConfig("of-spoke", map[string]string{"text": ""})

	t.Log("a new step is a new definition for the Components that use it")
	s.edit("shop", func(c *corev1alpha1.Component) {
		c.Spec.Revision, c.Spec.DefinitionSnapshot.Steps = "r2", delivered("two")
	})
	s.awaitHealth("shop", "r2", true)
	s.wantConfig("of-hub", map[string]string{"text": "two"})
	if user, other := s.get("shop-db").Status.Lifecycle, s.get("shop").Status.Lifecycle; !user.DefinitionChanged || other.Type != corev1alpha1.ChangeCreate {
		t.Errorf("the changes are %s and %s", pretty(user), pretty(other))
	}
}

func TestIgnoredDispatcherWarning(t *testing.T) {
	s := newSpoke(t)
	route := definition.Trait{Definition: inline("route", "phase: \"pre\"\nparameters: {}\ndispatcher: name: context.parameters.text")}
	component := s.component("db", "r1", inline("flow", flowTemplate), `{"text":"local"}`)
	component.Spec.Traits = []corev1alpha1.ComponentTrait{{Type: "route"}}
	component.Spec.DefinitionSnapshot.Traits = []corev1alpha1.TraitSnapshot{route.Snapshot("route")}
	s.create(component)
	if status := s.awaitHealth("db", "r1", true).Status; !meta.IsStatusConditionTrue(status.Conditions, condition.SpecWarnings) {
		t.Errorf("with dispatcher local: %s", pretty(status))
	}
	s.dispatch("db", "r2", `{"text":"ocm"}`)
	if status := s.awaitHealth("db", "r2", true).Status; meta.FindStatusCondition(status.Conditions, condition.SpecWarnings) != nil {
		t.Errorf("with dispatcher ocm: %s", pretty(status))
	}
}
