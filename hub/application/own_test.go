package application

import (
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// An Application's own definitions override the hub's, and change only with its spec. Removing them restores the hub's.
func TestOwnDefinitions(t *testing.T) {
	s := newShop(t)
	hubHash := webOf(s.rollOut(), "front")
	redefine := func(source string) string {
		own := corev1alpha1.OwnDefinition{Name: "web"}
		own.Files = map[string]string{"template.cue": source}
		s.edit(func(app *corev1alpha1.Application) {
			app.Spec.Definitions = &corev1alpha1.OwnDefinitions{Components: []corev1alpha1.OwnDefinition{own}}
		})
		return definition.FromOwn(own).Hash()
	}
	for _, source := range []string{webSource + "\n// one", webSource + "\n// two"} {
		want := redefine(source)
		app := s.rollOut()
		if got := webOf(app, "front"); got != want || len(app.Status.NewerDefinitions) > 0 || app.Status.Rollout.Healthy != 3 {
			t.Errorf("it uses %s, want %s: %+v", got, want, app.Status)
		}
		s.redefine("web")
		if log := s.settle(); log != "" {
			t.Errorf("the hub's definition changes clusters: %s", log)
		}
	}
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Definitions = nil })
	app := s.rollOut()
	if lock := findLock(app.Status.DefinitionLocks, "web"); lock == nil || lock.Own || lock.Hash == hubHash {
		t.Errorf("without its own, it uses %+v, and not the hub's newest", lock)
	}
}
