package vald

import (
	"testing"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/test/courier"
)

// The settling time must be uninterrupted. While the spec is invalid, the intended selection is unknown.
func TestInvalidSpecRestartsSettling(t *testing.T) {
	vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Generation, vor.UID = 1, "uid-1" })
	dispatcher, now := courier.New(), time.Unix(1_000_000, 0)
	r := newReconciler(t, vor, dispatcher)
	r.engine = rollout.New(dispatcher, rollout.Options{Settle: time.Minute, Now: func() time.Time { return now }})
	key := client.ObjectKeyFromObject(vor)
	edit := func(change func(*valdv1.ValdOperatorRelease)) string {
		t.Helper()
		if err := r.hubClient.Get(t.Context(), key, vor); err != nil {
			t.Fatal(err)
		}
		change(vor)
		vor.Generation++
		if err := r.hubClient.Update(t.Context(), vor); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
			t.Fatal(err)
		}
		return dispatcher.Take()
	}
	strategy := func(text string) func(*valdv1.ValdOperatorRelease) {
		return func(vor *valdv1.ValdOperatorRelease) { vor.Annotations = map[string]string{strategyAnnotation: text} }
	}
	edit(strategy(""))
	leave := func(vor *valdv1.ValdOperatorRelease) {
		first := &vor.Spec.Infrastructure[0]
		first.Clusters = first.Clusters[:len(first.Clusters)-1]
	}
	if log := edit(leave); log != "" {
		t.Fatalf("a cluster that has just left: %q", log)
	}
	now = now.Add(50 * time.Second)
	edit(strategy("not a strategy"))
	now = now.Add(50 * time.Second)
	if log := edit(strategy("")); log != "" {
		t.Errorf("removed although the settling time restarted: %q", log)
	}
	now = now.Add(time.Minute)
	if log := edit(strategy("")); len(log) == 0 || log[0] != '-' {
		t.Errorf("a minute later: %q", log)
	}
}
