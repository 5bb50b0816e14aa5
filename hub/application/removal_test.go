package application

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// upgradeAgents gives the agents of some clusters the capabilities of this build.
func (s *shop) upgradeAgents(names ...string) {
	s.t.Helper()
	for _, name := range names {
		cluster := &clusterv1.ManagedCluster{}
		if err := s.hubClient.Get(s.t.Context(), client.ObjectKey{Name: name}, cluster); err != nil {
			s.t.Fatal(err)
		}
		cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: capability.Claim()}}
		if err := s.hubClient.Update(s.t.Context(), cluster); err != nil {
			s.t.Fatal(err)
		}
	}
}

// later reconciles now and an hour later, and checks what was written and deleted, in any order.
func (s *shop) later(want string) *corev1alpha1.Application {
	s.t.Helper()
	_, first := s.reconcile()
	s.now = s.now.Add(time.Hour)
	app, second := s.reconcile()
	if got := strings.Join(slices.Sorted(slices.Values(strings.Fields(first+" "+second))), " "); got != want {
		s.t.Errorf("got %q, want %q", got, want)
	}
	return app
}

func (s *shop) warnings() string {
	var all []string
	for _, entered := range s.entered {
		if entered.IsWarning() {
			all = append(all, "Warning "+entered.Reason+" "+entered.Message)
		}
	}
	s.entered = nil
	return strings.Join(all, "\n")
}

func TestRemovalAwaitsConfirmation(t *testing.T) {
	s := newShop(t)
	s.upgradeAgents("a", "b", "c")
	s.protection = Protection{Enabled: true, RemovalLimit: intstr.FromString("50%")}
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Placement.Clusters = []string{"a"} })
	app := s.later("")
	removing, ready := meta.FindStatusCondition(app.Status.Conditions, condition.Removing), meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	if removing == nil || removing.Reason != condition.ReasonConfirmationRequired || app.Status.Leaving[1].Reason != removing.Reason {
		t.Fatalf("got %+v", app.Status)
	}
	for _, message := range []string{removing.Message, ready.Message, s.warnings()} {
		if strings.Count(message, `"b", "c": the removal exceeds the limit of 50%`) != 1 {
			t.Errorf("message = %q", message)
		}
	}
	s.edit(func(next *corev1alpha1.Application) {
		next.Spec.ConfirmedRemovals = []corev1alpha1.ClusterRemoval{*app.Status.PendingRemoval}
	})
	s.later("-b/store-front")
	s.dispatcher.Finish()
	s.later("-c/store-front")
	s.dispatcher.Finish()
	if app := s.later(""); app.Status.PendingRemoval != nil || meta.FindStatusCondition(app.Status.Conditions, condition.Removing) != nil {
		t.Errorf("in the end: %+v", app.Status)
	}
}

func TestPauseHoldsOnlyRemoval(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Paused, app.Spec.Placement.Clusters = true, []string{"a"}
	})
	s.dispatcher.SigningEpoch = "new"
	app := s.later("+a/store-front +b/store-front +c/store-front")
	if err := s.hubClient.Delete(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	s.later("-a/store-front -b/store-front -c/store-front")
}

// The edit that turns protection on may be the one that removes something.
func TestProtectionPrecedesRemoval(t *testing.T) {
	s := newShop(t)
	s.upgradeAgents("a", "b")
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Placement.RolloutStrategy = nil
		app.Spec.Components = append(app.Spec.Components, corev1alpha1.ApplicationComponent{Name: "db", Type: "web", Properties: app.Spec.Components[0].Properties})
	})
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.DeletionProtection, app.Spec.RemovalLimit = ptr.To(true), ptr.To(intstr.FromString("100%"))
		app.Spec.Components, app.Spec.Placement.Clusters = app.Spec.Components[:1], []string{"a"}
	})
	if _, log := s.reconcile(); strings.Contains(log, " -") || strings.Count(log, "+") != 4 {
		t.Errorf("got %q, want all works of a and b written", log)
	}
	s.later("-a/store-db -b/store-db -b/store-front")
	s.dispatcher.SigningEpoch = "new" // the old agent of c keeps its works, and they are still signed
	s.later("+a/store-front +c/store-db +c/store-front")
	s.upgradeAgents("c")
	s.later("+c/store-db +c/store-front -c/store-db -c/store-front")
}

func TestProtectionDefaultRewritesOnlyOnChange(t *testing.T) {
	const all = "+a/store-front +b/store-front +c/store-front"
	s := newShop(t)
	s.upgradeAgents("a", "b", "c")
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Paused, app.Spec.DeletionProtection = true, ptr.To(false)
	})
	s.start()
	s.protection.Enabled = true
	s.later("")
	s.edit(func(app *corev1alpha1.Application) { app.Spec.DeletionProtection = nil })
	s.later(all)
	s.start() // the default is off again, which a pause holds
	s.later("")
	s.dispatcher.SigningEpoch = "new"
	s.later(all)
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Paused = false })
	if app := s.later(all); app.Status.Rollout.Revision != 1 {
		t.Errorf("it is at %+v", app.Status.Rollout)
	}
}

func TestFailedRolloutEmitsEvent(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.dispatcher.Sick["a"] = true
	s.edit(func(app *corev1alpha1.Application) {
		setImage("b")(app)
		app.Spec.Placement.RolloutStrategy.Progressive.ProgressDeadline = "15s"
	})
	s.later("+a/store-front")
	s.later("")
	if got := s.warnings(); strings.Count(got, `Warning TooManyFailures revision 2 is healthy on 0 of 3 clusters; it failed on "a"`) != 1 {
		t.Errorf("got %q", got)
	}
}

func TestRetirementFollowsStrategy(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Retirement = &corev1alpha1.Retirement{After: []string{"missing"}}
	})
	s.later("")
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Retirement.After = nil })
	s.later("-a/store-front")
	s.dispatcher.Finish()
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Retirement = nil })
	s.later("+a/store-front")
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Retirement, app.Spec.Placement.RolloutStrategy = &corev1alpha1.Retirement{}, nil
	})
	for _, step := range [][2]string{{"-a/store-front -b/store-front -c/store-front", condition.ReasonRetiring}, {"", condition.ReasonRetired}} {
		ready := meta.FindStatusCondition(s.later(step[0]).Status.Conditions, condition.Ready)
		if ready.Status != metav1.ConditionFalse || ready.Reason != step[1] {
			t.Errorf("got %+v, want %s", ready, step[1])
		}
		s.dispatcher.Finish()
	}
}

func TestParseRemovalLimit(t *testing.T) {
	for text, isValid := range map[string]bool{"0": true, "12": true, "10%": true, "100%": true, "": false, "-1": false, "101%": false, "0.5": false} {
		if limit, err := ParseRemovalLimit(text); (err == nil) != isValid || isValid && limit.String() != text {
			t.Errorf("%q: got %v, %v", text, limit, err)
		}
	}
}
