package application

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestRollbackLastsUntilNextChange(t *testing.T) {
	for name, first := range map[string]string{"the same everywhere": "paused: false", "with cluster values": byRegion} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.label("region", "eu", "a", "b", "c")
			s.spec(first + "\nonFailure: Rollback")
			s.expect("the first revision", onAll)
			s.dispatcher.Sick["b"] = true
			s.edit(setImage("bad"))
			s.expect("two waves", "+a/store-front +b/store-front")
			s.dispatcher.Late = true
			if app, log := s.reconcile(); log != "" || app.Status.Rollback == nil {
				t.Fatalf("the rollback must be stored before it begins: %s, %+v", log, app.Status.Rollback)
			}
			s.start()
			s.dispatcher.Sick["a"] = true // b does not wait for it
			s.expect("the rollback", "+a/store-front +b/store-front")
			clear(s.dispatcher.Sick)
			s.spec("revisionHistoryLimit: 0")
			s.start()
			app := s.expect("an edit that changes no content", "")
			assertCondition(t, app, condition.Ready, condition.ReasonRolledBack, "revision 1 is healthy on 3 of 3", `failed on "b"`)
			if again, _ := s.reconcile(); again.ResourceVersion != app.ResourceVersion {
				t.Error("the status is written again without a change")
			}
			want := corev1alpha1.ApplicationRollout{Revision: 2, StableRevision: 1, Failed: 1, Waiting: 2}
			if *app.Status.Rollout != want || !meta.IsStatusConditionTrue(app.Status.Conditions, condition.Stalled) ||
				!strings.Contains(string(app.Spec.Components[0].Properties.Raw), "bad") {
				t.Errorf("rollout = %+v, with spec %+v", app.Status.Rollout, app.Spec)
			}
			s.assertImage("b", map[bool]string{true: "b.eu", false: "a"}[first == byRegion])
			s.edit(setImage("fixed"))
			if app := s.expect("the next change", onAll); app.Status.Rollback != nil || app.Status.Rollout.StableRevision != 3 {
				t.Errorf("final status = %+v", app.Status)
			}
		})
	}
}

func TestRollbackPrunesAddedComponents(t *testing.T) {
	s := newShop(t)
	s.spec("onFailure: Rollback\nplacement: {rolloutStrategy: null}")
	s.expect("the first revision", onAll)
	s.dispatcher.Sick["store-new"], s.dispatcher.Late = true, true
	s.spec(`components: [{name: front, type: web, properties: {image: a}}, {name: new, type: web, properties: {image: a}}]`)
	s.expect("the rollback", "+a/store-new +b/store-new +c/store-new -a/store-new -b/store-new -c/store-new")
	clear(s.dispatcher.Sick)
	s.spec("onFailure: Stop")
	assertCondition(t, s.expect("a retry", "+a/store-new +b/store-new +c/store-new"), condition.Ready, condition.ReasonReady)
}

func TestRollbackRefused(t *testing.T) {
	for want, change := range map[string]func(*shop){
		"itself a rollback to revision 1": func(s *shop) {
			s.edit(setImage("a"))
			s.spec("definitionRevision: 1")
		},
		"another serviceAccountName": func(s *shop) { s.spec("serviceAccountName: less") },
	} {
		t.Run(want, func(t *testing.T) {
			s := newShop(t)
			s.spec("onFailure: Rollback")
			s.expect("the first revision", onAll)
			s.edit(setImage("b"))
			s.expect("the second revision", onAll)
			s.dispatcher.Sick["a"], s.dispatcher.Late = true, true
			change(s)
			assertCondition(t, s.expect("the failure", "+a/store-front"), condition.RolledOut, condition.ReasonTooManyFailures, "not rolled back", want)
		})
	}
}

func TestDegradedStableRevisionIsNotRolledBack(t *testing.T) {
	s := newShop(t)
	s.spec("onFailure: Rollback")
	s.expect("the first revision", onAll)
	s.edit(setImage("b"))
	s.expect("the second revision", onAll)
	s.dispatcher.Sick["a"], s.dispatcher.Late = true, true
	if app := s.expect("an outage", ""); app.Status.Rollback != nil {
		t.Errorf("it rolls back: %+v", app.Status.Rollback)
	}
}
