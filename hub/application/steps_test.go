package application

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/requirements"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const flowSource = webSource + `
workflow: create: [{type: "backup"}, {type: "only-on-spokes"}, {type: "suspend"}]`

// newShopWithWorkflow has delivered a workflow while the hub had no steps. Its locks are those of a hub that could not deliver any.
func newShopWithWorkflow(t *testing.T) *shop {
	s := newShop(t)
	if err := s.hubClient.Create(t.Context(), componentDefinition("flow", flowSource)); err != nil {
		t.Fatal(err)
	}
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Components[0].Type = "flow" })
	s.rollOut()
	return s
}

func (s *shop) defineStep(name, source string) {
	s.t.Helper()
	step := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{Name: name}}
	step.Spec.Files = map[string]string{"template.cue": source}
	if err := client.IgnoreNotFound(s.hubClient.Delete(s.t.Context(), step.DeepCopy())); err != nil {
		s.t.Fatal(err)
	}
	if err := s.hubClient.Create(s.t.Context(), step); err != nil {
		s.t.Fatal(err)
	}
}

// deliveredSteps rolls out, and returns the steps in the snapshot that the locks give.
func (s *shop) deliveredSteps() string {
	s.t.Helper()
	app := s.rollOut()
	found, problems, err := s.reader().loadDefinitions(s.t.Context(), app, locksOf(app.Status))
	if err != nil || len(problems) > 0 {
		s.t.Fatal(problems, err)
	}
	snapshot := found["front"].Snapshot(app.Spec.Components[0])
	// An old agent would ignore a delivered step, and run the one of its cluster. Without steps, it must keep working.
	if required := requirements.Of(&corev1alpha1.ComponentSpec{DefinitionSnapshot: snapshot}); slices.Contains(required, capability.Steps) != (len(snapshot.Steps) > 0) {
		s.t.Errorf("%d steps require %v", len(snapshot.Steps), required)
	}
	var steps []string
	for _, step := range snapshot.Steps {
		steps = append(steps, step.Type+"="+step.Files["template.cue"])
	}
	return strings.Join(steps, " ")
}

func TestStepDefinitionsAreLocked(t *testing.T) {
	s := newShopWithWorkflow(t)
	wantQuiet := func(want string) {
		t.Helper()
		s.start()
		s.edit(func(*corev1alpha1.Application) {}) // a new generation with the same components
		if log, got := s.settle(), s.deliveredSteps(); log != "" || got != want {
			t.Errorf("wrote %q with the steps %q, want nothing with %q", log, got, want)
		}
	}
	s.defineStep("backup", "v: 1")
	s.defineStep("suspend", "ignored: true")
	s.defineStep("unused", "ignored: true")
	wantQuiet("")

	s.edit(setImage("b"))
	if got := s.deliveredSteps(); got != "backup=v: 1" {
		t.Errorf("after a change, the steps are %q", got)
	}
	s.defineStep("backup", "v: 2")
	wantQuiet("backup=v: 1")
	app := s.rollOut()
	if newer := app.Status.NewerDefinitions; len(newer) != 1 || newer[0].Kind != "WorkflowStepDefinition" || newer[0].Name != "backup" {
		t.Errorf("newer definitions: %+v", newer)
	}

	s.edit(func(app *corev1alpha1.Application) { app.Spec.RefreshTime = ptr.To(metav1.NewTime(s.now)) })
	if _, log := s.reconcile(); log != "+a/store-front" || s.deliveredSteps() != "backup=v: 2" {
		t.Errorf("a refresh wrote %q, with the steps %q", log, s.deliveredSteps())
	}
	s.edit(func(rolledBack *corev1alpha1.Application) {
		rolledBack.Spec.DefinitionRevision = &app.Status.Rollout.Revision
	})
	if got := s.deliveredSteps(); got != "backup=v: 1" {
		t.Errorf("after a rollback, the steps are %q", got)
	}
}

func TestNestedComponentStepsAreDelivered(t *testing.T) {
	s := newShopWithWorkflow(t)
	s.defineStep("backup", "v: 1")
	stack := componentDefinition("stack", `parameters: image: string
outputs: [{name: "db", type: "component", value: {type: "flow", properties: image: "a"}}]`)
	if err := s.hubClient.Create(t.Context(), stack); err != nil {
		t.Fatal(err)
	}
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Components[0].Type = "stack" })
	if got := s.deliveredSteps(); got != "backup=v: 1" {
		t.Errorf("the steps are %q", got)
	}
}

func TestIgnoredDispatcherWarns(t *testing.T) {
	s := newShop(t)
	if err := s.hubClient.Create(t.Context(), traitDefinition("local", "pre", "parameters: {}\ndispatcher: name: \"local\"")); err != nil {
		t.Fatal(err)
	}
	for _, traits := range [][]corev1alpha1.ComponentTrait{{trait("local", "")}, nil} {
		s.edit(func(app *corev1alpha1.Application) { app.Spec.Components[0].Traits = traits })
		conditions := s.rollOut().Status.Conditions
		warning := meta.FindStatusCondition(conditions, condition.SpecWarnings)
		warns := warning != nil && strings.Contains(warning.Message, "trait local: dispatcher has no effect")
		if warns != (traits != nil) || !meta.IsStatusConditionTrue(conditions, condition.Ready) {
			t.Errorf("with the traits %v: %+v", traits, conditions)
		}
	}
}
