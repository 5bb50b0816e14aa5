package change_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A change reaches all stages, is published as the promoting user, and leaves a log that outlives its order.
func TestOrderCompletes(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "is waiting for promotion")
	team.promote("greeting", "prod")
	order := team.awaitOrder("greeting", changev1alpha1.PhaseComplete, "prod is healthy with it")
	if got := team.greeting("shop-prod"); got != "welcome" {
		t.Errorf("prod has %s", got)
	}
	space, err := team.admin.Space(t.Context(), "shop-prod")
	testkit.Must(team, err)
	revision, err := team.admin.Get(t.Context(), space.Status.Release.PackageRevision)
	testkit.Must(team, err)
	if revision.Status.PublishedBy != "bob" {
		t.Errorf("it was published by %s", revision.Status.PublishedBy)
	}
	testkit.Must(team, team.admin.Client.Delete(t.Context(), order))
	testkit.Eventually(team, waitTimeout, func() string {
		if err := team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(order), order); client.IgnoreNotFound(err) != nil || err == nil {
			return "the order is still there"
		}
		return ""
	})
	report, err := team.admin.Report(t.Context(), "greeting")
	testkit.Must(team, err)
	var entries []string
	for _, record := range report.Records {
		entries = append(entries, string(record.Type)+" "+record.Stage)
		if record.Type == changev1alpha1.RecordPromoted && record.Stage == "prod" && (record.By != "bob" || len(record.Evidence) != 1 || record.Evidence[0].Health != "Healthy" || record.Contents == "") {
			t.Errorf("the record of prod is %+v", record)
		}
	}
	if got := strings.Join(entries, ","); got != "Planned ,Promoted dev,Promoted prod,Ended " {
		t.Errorf("the log is %s", got)
	}
	var page strings.Builder
	if err := report.WriteHTML(&page); err != nil || !strings.Contains(page.String(), "evidence of 1 Spaces") {
		t.Errorf("%v: %s", err, page.String())
	}
}

// publishHeld publishes a draft as bob, and waits until it is held with the message. The channel receives the result.
func (t *team) publishHeld(draft *packagev1alpha1.PackageRevision, message string) <-chan error {
	published := make(chan error, 1)
	go func() {
		_, err := t.bob.Hub.Publish(t.Context(), draft)
		published <- err
	}()
	testkit.Eventually(t, waitTimeout, func() string {
		current, err := t.admin.Get(t.Context(), draft.Name)
		testkit.Must(t, err)
		if ready := meta.FindStatusCondition(current.Status.Conditions, condition.Ready); !strings.Contains(ready.Message, message) {
			return ready.Message
		}
		return ""
	})
	return published
}

// Users cannot manually publish a change that a gate is holding.
func TestManualPublishCannotOvertakeOrder(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "is waiting for promotion")
	draft := team.overtake()
	published := team.publishHeld(draft, "ChangeOrder greeting promotes this change to Space shop-prod: stage dev is waiting for promotion")
	if err := <-published; err == nil || !strings.Contains(err.Error(), "its approval is withdrawn") {
		t.Fatalf("approving it: %v", err)
	}
	// Aborting the order publishes nothing, and its message names the held revision.
	team.abort("greeting")
	team.awaitOrder("greeting", changev1alpha1.PhaseAborted, "PackageRevision shop.shop-prod.ahead would promote the change to Space shop-prod, and stays unpublished")
	report, err := team.admin.Report(t.Context(), "greeting")
	testkit.Must(team, err)
	if !slices.ContainsFunc(report.Records, func(record changev1alpha1.ChangeRecordSpec) bool { return record.Type == changev1alpha1.RecordHeld }) {
		t.Errorf("the log is %+v", report.Records)
	}
	draft, err = team.bob.Get(t.Context(), draft.Name)
	testkit.Must(team, err)
	if draft.Spec.Lifecycle != packagev1alpha1.Proposed || draft.Spec.Approval != nil {
		t.Fatalf("its spec is %+v", draft.Spec)
	}
	draft, err = team.bob.Hub.Change(t.Context(), draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.Approval = packagev1alpha1.Published, &packagev1alpha1.Approval{By: "bob", Resources: draft.Status.Resources}
	})
	testkit.Must(team, err)
	if draft.Status.Revision != 2 || len(draft.Annotations) != 0 {
		t.Errorf("approved again, it has number %d and the annotations %v", draft.Status.Revision, draft.Annotations)
	}
}

// A draft created before an order reached the Space cannot be published afterwards.
func TestDraftIsStaleAfterPromotion(t *testing.T) {
	team := newTeam(t)
	team.component()
	main := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "shop.shop-prod.main"}}}
	draft, err := team.bob.Hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "shop", PackageName: "shop-prod", WorkspaceName: "slow", Tasks: []packagev1alpha1.Task{main}})
	testkit.Must(team, err)
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.promote("greeting", "prod")
	team.awaitOrder("greeting", changev1alpha1.PhaseComplete, "")
	published := team.publishHeld(draft, "revision 2 was published after this draft was created, so the draft is stale")
	testkit.Must(team, team.bob.Hub.Delete(t.Context(), draft.Name))
	if err := <-published; err == nil {
		t.Error("it was published")
	}
	team.publish("shop-prod", "back", main, nil) // a deliberate revert
	team.awaitSpace("shop-prod", condition.Succeeded, "revision 3 was healthy")
	if got := team.greeting("shop-prod"); got != "hello" {
		t.Errorf("prod has %s", got)
	}
}

// Two drafts of the same revision are published concurrently, and only one succeeds.
func TestConcurrentDrafts(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	drafts := []*packagev1alpha1.PackageRevision{team.newDraft("shop", "shop", "mine", "shop.shop.first"), team.newDraft("shop", "shop", "yours", "shop.shop.first")}
	published := make(chan error, 2)
	team.awaitNextSecond(drafts[1])
	for _, draft := range drafts {
		go func() {
			_, err := team.bob.Hub.Publish(t.Context(), draft)
			published <- err
		}()
	}
	first, second := <-published, <-published
	if failure := cmp.Or(first, second); (first == nil) == (second == nil) || !strings.Contains(failure.Error(), "revision 2 was published after this draft was created") {
		t.Errorf("publishing them: %v and %v", first, second)
	}
}

// The revisions of an aborted order are held back, so a new order publishes the change again.
func TestAbortedChangeCanBeRetried(t *testing.T) {
	team := newTeam(t)
	team.component()
	target := team.target("shop-dev", nil)
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.promote("greeting", "dev")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "Space shop-dev of stage dev: it has no target, and is never released")
	_, err := team.alice.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "not now"}}
		return nil
	})
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseAborted, "")
	team.target("shop-dev", target)
	team.awaitSpace("shop-dev", condition.Ready, "ChangeOrder greeting, which published revision 2, was aborted")
	team.order("again")
	team.promote("again", "prod")
	team.awaitOrder("again", changev1alpha1.PhaseComplete, "")
	for _, name := range []string{"shop-dev", "shop-prod"} {
		if got := team.greeting(name); got != "welcome" {
			t.Errorf("%s has %s", name, got)
		}
	}
}

// A conflict holds one Space until a user resolves it.
func TestConflictHoldsOneSpace(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop-prod", "main", "own", "servus")
	team.awaitSpace("shop-prod", condition.Succeeded, "revision 2 was healthy")
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.promote("greeting", "prod")
	order := team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "Space shop-prod of stage prod: task upgrade: there is 1 conflict")
	if got := team.greeting("shop-dev"); got != "welcome" || len(order.Status.Held) != 1 || order.Status.Held[0].PackageRevision == "" {
		t.Errorf("dev has %s, and the order is held by %+v", got, order.Status.Held)
	}
	held, err := team.alice.HeldRevision(t.Context(), "greeting", "shop-prod")
	testkit.Must(team, err)
	_, err = team.alice.Hub.Change(t.Context(), held, func(spec *packagev1alpha1.PackageRevisionSpec) {
		spec.Tasks[0].Upgrade.Conflict = packagev1alpha1.ConflictOurs
	})
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseComplete, "")
	if got := team.greeting("shop-prod"); got != "servus" {
		t.Errorf("prod has %s", got)
	}
}

func TestOrderAuthorization(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.order("greeting")
	change := func(hub changes.Hub, change func(*changev1alpha1.ChangeOrder)) error {
		hub.DryRun = true
		_, err := hub.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
			change(order)
			return nil
		})
		return err
	}
	decision := func(typ changev1alpha1.DecisionType, by, stage string) func(*changev1alpha1.ChangeOrder) {
		return func(order *changev1alpha1.ChangeOrder) {
			order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: typ, By: by, Stage: stage, Reason: "r", Contents: order.Status.Contents}}
		}
	}
	promote := func(by string) func(*changev1alpha1.ChangeOrder) {
		return func(order *changev1alpha1.ChangeOrder) { order.Spec.PromoteTo, order.Spec.PromotedBy = "prod", by }
	}
	for name, tc := range map[string]struct {
		by     changes.Hub
		change func(*changev1alpha1.ChangeOrder)
		want   string
	}{
		"promote without permission": {team.alice, promote("alice"), "alice cannot promote the change"},
		"as another user":            {team.alice, promote("bob"), "spec.promotedBy must be the user"},
		"promote":                    {team.bob, promote("bob"), ""},
		"approve":                    {team.bob, decision(changev1alpha1.DecisionApprove, "bob", "prod"), ""},
		"approve another stage":      {team.bob, decision(changev1alpha1.DecisionApprove, "bob", "dev"), "bob cannot approve or reject this stage"},
		"approve without permission": {team.alice, decision(changev1alpha1.DecisionApprove, "alice", "prod"), "alice cannot approve or reject this stage"},
		"approve as another user":    {team.alice, decision(changev1alpha1.DecisionApprove, "bob", "prod"), "must be the user who decides: alice"},
		"force":                      {team.bob, decision(changev1alpha1.DecisionForce, "bob", "prod"), "bob cannot force this stage"},
		"abort":                      {team.alice, decision(changev1alpha1.DecisionAbort, "alice", ""), ""},
		"another author":             {team.bob, func(order *changev1alpha1.ChangeOrder) { order.Spec.Author = "bob" }, "cannot change: create another one"},
	} {
		if err := change(tc.by, tc.change); tc.want == "" && err != nil || tc.want != "" && (err == nil || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%s: got %v, want %q", name, err, tc.want)
		}
	}
	record := &changev1alpha1.ChangeRecord{ObjectMeta: team.named("forged"), Spec: changev1alpha1.ChangeRecordSpec{Order: "greeting", Type: "Ended", Time: metav1.NowMicro()}}
	if err := team.bob.Client.Create(t.Context(), record); err == nil || !strings.Contains(err.Error(), "only the hub writes ChangeRecords") {
		t.Errorf("a forged record: %v", err)
	}
	space := &changev1alpha1.Space{ObjectMeta: team.named("theirs")}
	space.Spec = changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"}, TargetNamespace: "kube-system", Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{"a"}}}
	if err := team.alice.Client.Create(t.Context(), space); err == nil || !strings.Contains(err.Error(), "alice cannot create a Space that delivers to namespace kube-system") {
		t.Errorf("a Space for another namespace: %v", err)
	}
	revision, err := team.admin.Get(t.Context(), "shop.shop.first")
	testkit.Must(team, err)
	labeled := revision.DeepCopy()
	labeled.Labels[changev1alpha1.OrderLabel] = "greeting"
	if err := team.bob.Client.Patch(t.Context(), labeled, client.MergeFrom(revision)); err == nil || !strings.Contains(err.Error(), "only the hub sets the labels") {
		t.Errorf("a forged label: %v", err)
	}
}
