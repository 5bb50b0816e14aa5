package application

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// webOf returns the hash of the web definition that a component has locked.
func webOf(app *corev1alpha1.Application, component string) string {
	if lock := findLock(locksOf(app.Status).forComponent(component).components, "web"); lock != nil {
		return lock.Hash
	}
	return ""
}

// After the hub's definitions change, only edited components adopt them.
func TestChangedComponentAdoptsDefinitions(t *testing.T) {
	component := func(app *corev1alpha1.Application, name string) *corev1alpha1.ApplicationComponent {
		for i := range app.Spec.Components {
			if app.Spec.Components[i].Name == name {
				return &app.Spec.Components[i]
			}
		}
		return nil
	}
	for name, tc := range map[string]struct {
		edit              func(*corev1alpha1.Application)
		front, back, more string
	}{
		"another cluster":  {func(app *corev1alpha1.Application) { app.Spec.Placement.Clusters = []string{"a", "b"} }, "old", "old", ""},
		"paused":           {func(app *corev1alpha1.Application) { app.Spec.Paused = true }, "old", "old", ""},
		"properties":       {setImage("b"), "new", "old", ""},
		"the trait of one": {func(app *corev1alpha1.Application) { component(app, "back").Traits = nil }, "old", "new", ""},
		"the properties of a trait": {func(app *corev1alpha1.Application) {
			component(app, "back").Traits[0].Properties.Raw = []byte(`{"team":"b"}`)
		}, "old", "new", ""},
		"a parameter that one uses": {func(app *corev1alpha1.Application) { app.Spec.Parameters.Raw = []byte(`{"image":"z"}`) }, "old", "new", ""},
		"its order": {func(app *corev1alpha1.Application) {
			component(app, "back").DependsOn = []corev1alpha1.Dependency{{Name: "front"}}
		}, "old", "old", ""},
		"a new component": {func(app *corev1alpha1.Application) {
			app.Spec.Components = append(app.Spec.Components, corev1alpha1.ApplicationComponent{Name: "more", Type: "web", Properties: component(app, "front").Properties})
		}, "old", "old", "new"},
		"another name": {func(app *corev1alpha1.Application) { component(app, "back").Name = "more" }, "old", "", "new"},
		"a refresh":    {func(app *corev1alpha1.Application) { app.Spec.RefreshTime = &metav1.Time{Time: time.Unix(5, 0)} }, "new", "new", ""},
		"the definitions of a revision": {func(app *corev1alpha1.Application) {
			setImage("b")(app)
			app.Spec.DefinitionRevision = ptr.To[int64](1)
		}, "old", "old", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			if err := s.hubClient.Create(t.Context(), traitDefinition("label", "", labelSource)); err != nil {
				t.Fatal(err)
			}
			s.edit(func(app *corev1alpha1.Application) {
				app.Spec.Parameters = &runtime.RawExtension{Raw: []byte(`{"image":"y"}`)}
				app.Spec.Components = append(app.Spec.Components, corev1alpha1.ApplicationComponent{
					Name: "back", Type: "web", Properties: &runtime.RawExtension{Raw: []byte(`{"image":{"fromParameter":"image"}}`)},
					Traits: []corev1alpha1.ComponentTrait{trait("label", `{"team":"a"}`)},
				})
			})
			before := s.rollOut()
			s.redefine("web")
			if log := s.settle(); log != "" {
				t.Errorf("the definition alone changes clusters: %s", log)
			}
			s.edit(tc.edit)
			app := s.rollOut()
			for component, want := range map[string]string{"front": tc.front, "back": tc.back, "more": tc.more} {
				used := map[string]string{"": "", webOf(before, "front"): "old"}
				if got, known := used[webOf(app, component)]; got != want && (known || want != "new") {
					t.Errorf("%s uses the %q definition, want the %q one", component, got, want)
				}
			}
			waits := 0
			for _, newer := range app.Status.NewerDefinitions {
				waits += len(newer.Components)
			}
			if old := strings.Count(tc.front+tc.back, "old"); waits != old {
				t.Errorf("a newer definition waits for %d components, want %d: %+v", waits, old, app.Status.NewerDefinitions)
			}
		})
	}
}

// A restored Application has no status and a new UID, so its locks are lost. Users decide when its clusters get the
// current definitions.
func TestRestoredPausedApplicationWritesNothing(t *testing.T) {
	s := newShop(t)
	restored := s.rollOut()
	s.redefine("web")
	s.edit(func(app *corev1alpha1.Application) { app.Finalizers = nil })
	if err := s.hubClient.Delete(t.Context(), restored); err != nil {
		t.Fatal(err)
	}
	restored.ObjectMeta = metav1.ObjectMeta{Namespace: restored.Namespace, Name: restored.Name, UID: "u2", Generation: 1}
	restored.Status, restored.Spec.Paused = corev1alpha1.ApplicationStatus{}, true
	if err := s.hubClient.Create(t.Context(), restored); err != nil {
		t.Fatal(err)
	}
	s.start()
	if log := s.settle(); log != "" {
		t.Errorf("while it is paused, %q", log)
	}
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Paused = false })
	if _, log := s.reconcile(); log != "+a/store-front" {
		t.Errorf("after resuming, wrote %q, want one cluster after the other", log)
	}
}

func TestRefreshPreview(t *testing.T) {
	s := newShop(t)
	app := s.rollOut()
	if refreshed, err := Refresh(t.Context(), s.hubClient, app); err != nil || len(refreshed) != 0 {
		t.Errorf("with the newest definitions: %+v, %v", refreshed, err)
	}
	s.redefine("web")
	refreshed, err := Refresh(t.Context(), s.hubClient, app)
	if err != nil || len(refreshed) != 1 || refreshed[0].Name != "front" {
		t.Fatalf("got %+v, %v", refreshed, err)
	}
	now, then := refreshed[0].Now.Spec.DefinitionSnapshot.Files, refreshed[0].Then.Spec.DefinitionSnapshot.Files
	if len(now) != 1 || len(then) != 2 || s.settle() != "" {
		t.Errorf("it has %v now, and %v then", now, then)
	}
}

// redefine changes a ComponentDefinition.
func (s *shop) redefine(name string) {
	s.t.Helper()
	definition := &corev1alpha1.ComponentDefinition{}
	if err := s.hubClient.Get(s.t.Context(), client.ObjectKey{Name: name}, definition); err != nil {
		s.t.Fatal(err)
	}
	definition.Spec.Version = fmt.Sprint("1.0.", len(definition.Spec.Files))
	definition.Spec.Files[fmt.Sprintf("more%d.cue", len(definition.Spec.Files))] = "more: true"
	if err := s.hubClient.Update(s.t.Context(), definition); err != nil {
		s.t.Fatal(err)
	}
}

// settle reconciles twice, and returns what was written to clusters.
func (s *shop) settle() string {
	_, first := s.reconcile()
	_, second := s.reconcile()
	return first + second
}
