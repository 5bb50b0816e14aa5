package change_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A user who may resolve conflicts but not approve packages cannot use that to publish other edits.
func TestEditedDraftNeedsApproval(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop-prod", "main", "own", "servus")
	team.awaitSpace("shop-prod", condition.Succeeded, "revision 2 was healthy")
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.promote("greeting", "prod")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "there is 1 conflict")
	archive, err := content.Pack(settings("shop-prod", "mine"))
	testkit.Must(team, err)
	pushed := &packagev1alpha1.PackageRevisionResources{ObjectMeta: team.named("push-mine"), Spec: packagev1alpha1.PackageRevisionResourcesSpec{Archive: archive}}
	testkit.Must(team, team.alice.Client.Create(t.Context(), pushed))
	held, err := team.alice.HeldRevision(t.Context(), "greeting", "shop-prod")
	testkit.Must(team, err)
	held, err = team.alice.Hub.Change(t.Context(), held, func(spec *packagev1alpha1.PackageRevisionSpec) {
		spec.Tasks[0].Upgrade.Conflict, spec.Resources = packagev1alpha1.ConflictOurs, pushed.Name
	})
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "its revision was edited by hand, and needs approval")
	_, err = team.alice.Hub.Change(t.Context(), held, func(spec *packagev1alpha1.PackageRevisionSpec) { spec.Resources = "" })
	testkit.Must(team, err)
	// A retry must keep the edited draft.
	_, err = team.alice.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: changev1alpha1.DecisionRetry, By: "alice"}}
		return nil
	})
	testkit.Must(team, err)
	testkit.Eventually(team, waitTimeout, func() string {
		if order, err := team.admin.Order(t.Context(), "greeting"); err != nil || order.Status.Decisions == 0 {
			return "the hub has not tried again"
		}
		return ""
	})
	held, err = team.admin.Get(t.Context(), held.Name)
	testkit.Must(team, err)
	_, err = team.bob.Hub.Publish(t.Context(), held)
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseComplete, "")
	if got := team.greeting("shop-prod"); got != "mine" {
		t.Errorf("prod has %s", got)
	}
}

// The revisions of an aborted order stay held back, even after the order is deleted.
func TestDeletedOrderStaysAborted(t *testing.T) {
	team := newTeam(t)
	team.component()
	target := team.target("shop-dev", nil)
	team.edit("shop", "first", "welcome", "welcome")
	order := team.order("greeting")
	team.promote("greeting", "dev")
	team.awaitSpace("shop-dev", condition.Ready, "the Space has no target")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "Space shop-dev of stage dev: it has no target, and is never released")
	decide := func(decisions ...changev1alpha1.Decision) error {
		_, err := team.alice.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
			order.Spec.Decisions = decisions
			return nil
		})
		return err
	}
	retry := changev1alpha1.Decision{Number: 5, Type: changev1alpha1.DecisionRetry, By: "alice", Reason: "again"}
	abort := changev1alpha1.Decision{Number: 4, Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "it is broken"}
	testkit.Must(team, decide(retry))
	if err := decide(); err == nil || !strings.Contains(err.Error(), "a decision cannot be removed") {
		t.Errorf("without the decisions: %v", err)
	}
	if err := decide(retry, abort); err == nil || !strings.Contains(err.Error(), "must have a higher number") {
		t.Errorf("a decision with a lower number: %v", err)
	}
	abort.Number = 6
	testkit.Must(team, decide(retry, abort))
	team.awaitOrder("greeting", changev1alpha1.PhaseAborted, "")
	team.delete(order)
	team.target("shop-dev", target)
	team.awaitSpace("shop-dev", condition.Ready, "ChangeOrder greeting, which published revision 2, was deleted when it was aborted or paused: publish another revision")
	team.edit("shop-dev", "main", "fixed", "hi")
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 3 was healthy")
}

// An order that is deleted while in progress logs the revisions that it held.
func TestDeletedOrderPublishesNothing(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop", "first", "welcome", "welcome")
	order := team.order("greeting")
	draft := team.overtake()
	if _, err := team.bob.Hub.Publish(t.Context(), draft); err == nil {
		t.Fatal("it is published ahead of the order")
	}
	team.awaitWarning("greeting", draft.Name)
	team.delete(order)
	report, err := team.admin.Report(t.Context(), "greeting")
	testkit.Must(team, err)
	if last := report.Records[len(report.Records)-1]; last.Type != changev1alpha1.RecordEnded || !strings.Contains(last.Message, draft.Name) {
		t.Errorf("the log ends with %+v", last)
	}
	draft, err = team.admin.Get(t.Context(), draft.Name)
	testkit.Must(team, err)
	if draft.Spec.Lifecycle != packagev1alpha1.Proposed {
		t.Errorf("lifecycle = %s, want Proposed", draft.Spec.Lifecycle)
	}
}

// overtake creates a draft that merges the base's revision welcome into prod.
func (t *team) overtake() *packagev1alpha1.PackageRevision {
	t.Helper()
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &packagev1alpha1.PackageUpgradeTaskSpec{
		OldUpstream: packagev1alpha1.PackageRevisionRef{Name: "shop.shop.first"}, NewUpstream: packagev1alpha1.PackageRevisionRef{Name: "shop.shop.welcome"},
		LocalPackageRevisionRef: packagev1alpha1.PackageRevisionRef{Name: "shop.shop-prod.main"},
	}}
	draft, err := t.bob.Hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "shop", PackageName: "shop-prod", WorkspaceName: "ahead", Tasks: []packagev1alpha1.Task{task}})
	testkit.Must(t, err)
	return draft
}

func (t *team) awaitWarning(name, text string) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		order, err := t.admin.Order(t.Context(), name)
		testkit.Must(t, err)
		if warnings := strings.Join(order.Status.Warnings, "; "); !strings.Contains(warnings, text) {
			return "the order warns: " + warnings
		}
		return ""
	})
}

// delete deletes an order, and waits until it is gone.
func (t *team) delete(order *changev1alpha1.ChangeOrder) {
	t.Helper()
	testkit.Must(t, t.admin.Client.Delete(t.Context(), order))
	testkit.Eventually(t, waitTimeout, func() string {
		if err := t.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(order), order); client.IgnoreNotFound(err) != nil || err == nil {
			return "the order is still there"
		}
		return ""
	})
}

// target replaces a Space's target, and returns the previous one.
func (t *team) target(name string, target *corev1alpha1.ApplicationPlacement) *corev1alpha1.ApplicationPlacement {
	t.Helper()
	space, err := t.admin.Space(t.Context(), name)
	testkit.Must(t, err)
	next := space.DeepCopy()
	next.Spec.Target = target
	testkit.Must(t, t.admin.Client.Patch(t.Context(), next, client.MergeFrom(space)))
	return space.Spec.Target
}
