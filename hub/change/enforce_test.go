package change_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/wheel/bypass"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// gatedTeam has a base whose stage prod needs an approval, and users with the roles of the chart. The approver is also a deployer, as a
// GitOps account is.
type gatedTeam struct {
	*team
	deployer, approver, forcer changes.Hub
	// warnings collects wheel's warnings.
	warnings strings.Builder
	drafts   int
}

// declareGatedTeam creates the Spaces, with the variants' packages in a Repository, and publishes the base's first revision.
func declareGatedTeam(t *testing.T, enforce bool, repository string) *gatedTeam {
	g := &gatedTeam{team: newTeam(t)}
	g.deployer, g.approver, g.forcer = g.bindRoles("dev", "deployer"), g.bindRoles("ann", "deployer", "approver"), g.bindRoles("root", "admin")
	base := g.variant("shop", "", "")
	base.Spec.EnforceWorkflow, base.Spec.Workflow = ptr.To(enforce), &changev1alpha1.SpaceWorkflow{
		Stages: []changev1alpha1.WorkflowStage{
			{Name: "dev", WhereSpace: "Labels.Stage = 'dev'"},
			{Name: "prod", WhereSpace: "Labels.Stage = 'prod'", Prerequisites: []changev1alpha1.Prerequisite{"healthy"}, Approvals: 1},
		},
		Final: changev1alpha1.WorkflowFinal{Prerequisites: []changev1alpha1.Prerequisite{"healthy"}},
	}
	for _, space := range []*changev1alpha1.Space{base, g.variant("shop-dev", "shop", "dev"), g.variant("shop-prod", "shop", "prod")} {
		if space != base {
			space.Spec.Package.Repository = repository
		}
		testkit.Must(t, g.forcer.Client.Create(t.Context(), space))
	}
	_, err := g.publishAs(g.deployer, "shop", "one")
	testkit.Must(t, err)
	return g
}

func TestFirstOrderWaitsForClones(t *testing.T) {
	g := declareGatedTeam(t, true, "later")
	_, err := g.deployer.Create(t.Context(), g.orderBy("dev", "first", "shop", "prod"))
	testkit.Must(t, err)
	g.awaitOrder("first", changev1alpha1.PhaseWaiting, "it has not cloned its upstream yet")
	testkit.Must(t, g.deployer.Client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: g.named("later")}))
	g.awaitOrder("first", changev1alpha1.PhaseWaiting, "stage prod needs 1 more approval")
	if prod := g.awaitSpace("shop-prod", condition.Ready, "it has not passed the gate of stage prod"); prod.Status.Release != nil {
		t.Fatal("prod runs its clone without its gate")
	}
	testkit.Must(t, g.decide(g.approver, "first", changev1alpha1.DecisionApprove, "ann"))
	g.awaitOrder("first", changev1alpha1.PhaseComplete, "")
}

func newGatedTeam(t *testing.T, enforce bool) *gatedTeam {
	g := declareGatedTeam(t, enforce, "shop")
	g.awaitSpace("shop-dev", condition.Healthy, "healthy on 1 cluster")
	if enforce {
		waiting := g.awaitSpace("shop-prod", condition.Ready, "revision 1 is not released: it has not passed the gate of stage prod")
		if waiting.Status.Release != nil {
			t.Fatal("prod runs the first revision without its gate")
		}
		g.awaitApproval("first")
		testkit.Must(t, g.decide(g.approver, "first", changev1alpha1.DecisionApprove, "ann"))
		g.awaitOrder("first", changev1alpha1.PhaseComplete, "")
	}
	g.awaitSpace("shop-prod", condition.Healthy, "healthy on 1 cluster")
	return g
}

func (g *gatedTeam) bindRoles(user string, roles ...string) changes.Hub {
	for _, role := range roles {
		testkit.Must(g, g.admin.Client.Create(g.Context(), &rbacv1.RoleBinding{
			ObjectMeta: g.named(user + "-" + role), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "wheelwright-" + role},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
		}))
		access := &authorizationv1.ResourceAttributes{Namespace: g.namespace, Group: changev1alpha1.GroupVersion.Group, Resource: "spaces", Verb: "create"}
		if role == "approver" {
			access.Resource, access.Verb = "stages", "approve"
		}
		testplane.AwaitRight(g, hubConfig, authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: access})
	}
	return g.hub(g.client(user))
}

// wheel wraps a user's client as the command line does.
func (g *gatedTeam) wheel(user changes.Hub) changes.Hub {
	return g.hub(bypass.Client{WithWatch: user.Client, Warnings: &g.warnings})
}

func (g *gatedTeam) variant(name, upstream, stage string) *changev1alpha1.Space {
	space := &changev1alpha1.Space{ObjectMeta: g.named(name)}
	space.Labels, space.Spec.Package = map[string]string{"Component": "shop"}, changev1alpha1.SpacePackage{Repository: "shop", Name: name}
	if upstream != "" {
		space.Labels["Stage"], space.Spec.Upstream, space.Spec.CloneUpstream = stage, upstream, true
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)}
	}
	return space
}

// latest returns the newest published revision of a package, or nil.
func (g *gatedTeam) latest(name string) *packagev1alpha1.PackageRevision {
	facts, err := g.admin.Facts(g.Context(), &changev1alpha1.ChangeOrder{ObjectMeta: g.named("")})
	testkit.Must(g, err)
	return facts.Latest(g.variant(name, "", ""))
}

// draftAs drafts the next revision of a package, with a greeting.
func (g *gatedTeam) draftAs(user changes.Hub, name, greeting string) (*packagev1alpha1.PackageRevision, error) {
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}
	files := settings(name, greeting)
	if latest := g.latest(name); latest != nil {
		task = packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: latest.Name}}}
		before, err := user.Files(g.Context(), latest.Status.Resources)
		if err != nil {
			return nil, err
		}
		files["Kptfile"] = before["Kptfile"]
	}
	g.drafts++
	draft, err := user.Hub.Create(g.Context(), packagev1alpha1.PackageRevisionSpec{
		Repository: "shop", PackageName: name, WorkspaceName: fmt.Sprint("hand-", g.drafts), Tasks: []packagev1alpha1.Task{task},
	})
	if err != nil {
		return nil, err
	}
	return user.Push(g.Context(), draft, files)
}

func (g *gatedTeam) publishAs(user changes.Hub, name, greeting string) (*packagev1alpha1.PackageRevision, error) {
	draft, err := g.draftAs(user, name, greeting)
	if err != nil {
		return nil, err
	}
	return user.Publish(g.Context(), draft)
}

func (g *gatedTeam) orderBy(user, name, workflow, to string) *changev1alpha1.ChangeOrder {
	return &changev1alpha1.ChangeOrder{ObjectMeta: g.named(name), Spec: changev1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: workflow}, Author: user, PromotedBy: user, PromoteTo: to,
	}}
}

// awaitApproval has the deployer order the newest revision to prod, and waits until only the approval is missing.
func (g *gatedTeam) awaitApproval(name string) {
	g.Helper()
	_, err := g.deployer.Create(g.Context(), g.orderBy("dev", name, "shop", "prod"))
	testkit.Must(g, err)
	g.awaitOrder(name, changev1alpha1.PhaseWaiting, "stage prod needs 1 more approval")
}

func (g *gatedTeam) decide(as changes.Hub, name string, typ changev1alpha1.DecisionType, user string) error {
	_, err := as.Steer(g.Context(), name, func(order *changev1alpha1.ChangeOrder) error {
		changes.Decide(order, user, changev1alpha1.Decision{Type: typ, Stage: "prod", Reason: "why not", Contents: order.Status.Contents})
		return nil
	})
	return err
}

// createShortcutWorkflow creates a Space whose workflow goes straight to prod.
func (g *gatedTeam) createShortcutWorkflow(name string) error {
	space := g.variant(name, "", "")
	space.Labels, space.Spec.Workflow = nil, &changev1alpha1.SpaceWorkflow{Stages: []changev1alpha1.WorkflowStage{{Name: "all", WhereSpace: "Labels.Stage = 'prod'"}}}
	return g.deployer.Client.Create(g.Context(), space)
}

func (g *gatedTeam) patch(user changes.Hub, object client.Object, patch string) error {
	return user.Client.Patch(g.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch)))
}

func (g *gatedTeam) spaceNamed(name string) *changev1alpha1.Space {
	return &changev1alpha1.Space{ObjectMeta: g.named(name)}
}

func (g *gatedTeam) prodApplication() *corev1alpha1.Application {
	space, err := g.admin.Space(g.Context(), "shop-prod")
	testkit.Must(g, err)
	app := &corev1alpha1.Application{}
	testkit.Must(g, g.admin.Client.Get(g.Context(), client.ObjectKey{Namespace: g.namespace, Name: space.Status.Objects[0].Name}, app))
	return app
}

func (g *gatedTeam) expectError(err error, want string) {
	g.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		g.Errorf("got %v, want %q", err, want)
	}
}

// log returns the records of the namespace, each as "type by: message".
func (g *gatedTeam) log() (lines []string) {
	records := &changev1alpha1.ChangeRecordList{}
	testkit.Must(g, g.admin.Client.List(g.Context(), records, client.InNamespace(g.namespace)))
	for _, record := range records.Items {
		lines = append(lines, fmt.Sprintf("%s %s: %s", record.Spec.Type, record.Spec.By, record.Spec.Message))
	}
	return lines
}

func (g *gatedTeam) awaitRecord(prefix string) {
	g.Helper()
	testkit.Eventually(g, waitTimeout, func() string {
		if lines := g.log(); !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, prefix) }) {
			return fmt.Sprintf("no record begins with %q:\n%s", prefix, strings.Join(lines, "\n"))
		}
		return ""
	})
}

func (g *gatedTeam) awaitGreeting(want string) {
	g.Helper()
	testkit.Eventually(g, waitTimeout, func() string {
		space, err := g.admin.Space(g.Context(), "shop-prod")
		testkit.Must(g, err)
		if files, err := g.admin.Files(g.Context(), space.Status.Release.Contents); err != nil || !strings.Contains(files["settings.yaml"], "greeting: "+want+"\n") {
			return fmt.Sprintf("prod does not have %s (%v): %+v", want, err, space.Status)
		}
		return ""
	})
}

func (g *gatedTeam) expectWarning(want string) {
	g.Helper()
	if got := g.warnings.String(); !strings.Contains(got, want) {
		g.Errorf("wheel has warned %q, want %q", got, want)
	}
	g.warnings.Reset()
}

func signedBy(user string) string {
	return fmt.Sprintf(`"annotations": {%q: %q}`, changev1alpha1.ChangedByAnnotation, user)
}

// The same commands work for a user with force, and for a deployer if the workflow is not enforced. Each warns, and is recorded.
func TestBypassesAreRecorded(t *testing.T) {
	for user, enforce := range map[string]bool{"root": true, "dev": false} {
		t.Run(user, func(t *testing.T) {
			g := newGatedTeam(t, enforce)
			wheel := g.wheel(map[string]changes.Hub{"root": g.forcer, "dev": g.deployer}[user])
			_, err := g.publishAs(g.wheel(g.deployer), "shop", "two")
			testkit.Must(t, err, g.createShortcutWorkflow("quick"))
			if g.warnings.Len() > 0 {
				t.Errorf("publishing to the base warns: %s", &g.warnings)
			}

			promoted, err := wheel.PromoteVariant(t.Context(), "shop-prod", packagev1alpha1.PackageUpgradeTaskSpec{})
			testkit.Must(t, err)
			g.expectWarning("Warning: publishing by hand bypasses the gate of stage prod")
			g.awaitGreeting("two")
			g.awaitRecord(fmt.Sprintf("Bypassed %s: published revision %d for Space shop-prod", user, promoted.Status.Revision))

			testkit.Retry(t, waitTimeout, func(ctx context.Context) error { // the hub labels the new revision at the same time
				current, err := wheel.Get(ctx, promoted.Name)
				testkit.Must(t, err)
				return wheel.Remove(ctx, current)
			})
			g.expectWarning("Warning: deleting this revision bypasses")
			g.awaitGreeting("one")
			g.awaitRecord(fmt.Sprintf("Bypassed %s: deleted revision %d of Space shop-prod", user, promoted.Status.Revision))

			_, err = wheel.Create(t.Context(), g.orderBy(user, "hurry", "quick", "all"))
			testkit.Must(t, err)
			g.expectWarning("Warning: an order with another workflow bypasses")
			g.awaitGreeting("two")
			g.awaitRecord("Bypassed " + user + ": the order does not follow the workflow of Space shop")

			g.awaitOrder("hurry", changev1alpha1.PhaseUnverified, "")
			testkit.Must(t, rollouts.Pause(t.Context(), wheel.Client, client.ObjectKeyFromObject(g.prodApplication()), true))
			g.expectWarning("Warning: this edit bypasses")
			g.awaitRecord("Edited " + user + ": edited Application")
		})
	}
}

func TestDeployerDenialMessages(t *testing.T) {
	g := newGatedTeam(t, true)
	_, err := g.publishAs(g.deployer, "shop", "two")
	testkit.Must(t, err, g.createShortcutWorkflow("quick"))

	_, err = g.wheel(g.deployer).PromoteVariant(t.Context(), "shop-prod", packagev1alpha1.PackageUpgradeTaskSpec{})
	g.expectError(err, "dev cannot publish to a protected Space without a ChangeOrder: that requires the verb force on stage prod")
	_, err = g.publishAs(g.approver, "shop-prod", "raw")
	g.expectError(err, "Space shop-prod changes only through the gate of stage prod")
	g.expectError(g.wheel(g.approver).Remove(t.Context(), g.latest("shop-prod")), "ann cannot delete a published revision of the protected Space shop-prod")
	_, err = g.wheel(g.deployer).Create(t.Context(), g.orderBy("dev", "claimed", "quick", "all"))
	g.expectError(err, "dev cannot create an order with another workflow than the enforced one")
	testkit.Must(t, g.deployer.Client.Create(t.Context(), g.orderBy("dev", "raw", "quick", "all")))
	g.awaitOrder("raw", changev1alpha1.PhaseRefused, "Space shop enforces its workflow for Space shop-prod")
	g.expectError(g.patch(g.deployer, g.spaceNamed("shop"), `{"spec": {"enforceWorkflow": false}}`), "that requires the verb approve or force on stage prod")
	g.expectError(g.deployer.Client.Delete(t.Context(), g.prodApplication()), "dev cannot change what the protected Space "+g.namespace+"/shop-prod released")
	g.expectError(g.patch(g.deployer, g.spaceNamed("quick"), `{"spec": {"enforceWorkflow": true, "workflow": null}}`), "spec.enforceWorkflow needs spec.workflow")
	g.expectError(g.patch(g.deployer, g.spaceNamed("quick"), `{"spec": {"enforceWorkflow": false, "upstream": "shop"}}`), "only a base Space")
	if g.warnings.Len() > 0 {
		t.Errorf("rejected requests printed warnings: %s", &g.warnings)
	}

	// Dev and the base stay the deployer's.
	testkit.Must(t, g.patch(g.deployer, g.spaceNamed("shop-dev"), `{"spec": {"removalLimit": 3}}`))
	testkit.Must(t, g.patch(g.deployer, g.spaceNamed("shop"), `{"metadata": {"annotations": {"change.wheelwright.dev/fetch": "now"}}}`))
	_, err = g.deployer.PromoteVariant(t.Context(), "shop-dev", packagev1alpha1.PackageUpgradeTaskSpec{})
	testkit.Must(t, err)

	// A rollback enters prod first, so it needs the approval too.
	g.awaitApproval("second")
	testkit.Must(t, g.decide(g.approver, "second", changev1alpha1.DecisionApprove, "ann"))
	second := g.awaitOrder("second", changev1alpha1.PhaseComplete, "")
	_, err = g.deployer.Create(t.Context(), changes.Rollback(second, "back", "dev", true))
	testkit.Must(t, err)
	g.awaitOrder("back", changev1alpha1.PhaseWaiting, "stage prod needs 1 more approval")
	testkit.Must(t, g.decide(g.approver, "back", changev1alpha1.DecisionApprove, "ann"))
	g.awaitGreeting("one")
}

func TestApproverEditsAreAttributed(t *testing.T) {
	g := newGatedTeam(t, true)
	prod := func() *changev1alpha1.Space { return g.spaceNamed("shop-prod") }
	g.expectError(g.patch(g.approver, prod(), `{"spec": {"deletionProtection": true}}`), "first set the annotation change.wheelwright.dev/changed-by=ann")
	g.expectError(g.patch(g.approver, prod(), `{"metadata": {`+signedBy("root")+`}}`), "ann")
	testkit.Must(t, g.patch(g.approver, prod(), `{"metadata": {`+signedBy("ann")+`}, "spec": {"deletionProtection": false}}`))
	g.awaitRecord("Edited ann: edited spec.deletionProtection of Space shop-prod")

	// A relabeled Space stays in its stage, and frozen.
	_, err := g.publishAs(g.deployer, "shop", "two")
	testkit.Must(t, err)
	g.awaitApproval("second")
	freeze := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: g.namespace}, Spec: changev1alpha1.ChangeWindowSpec{
		Reason: "freeze", WhereSpace: "Labels.Frozen = '" + g.namespace + "'",
	}}
	testkit.Must(t, g.admin.Client.Create(t.Context(), freeze), g.patch(g.approver, prod(), `{"metadata": {"labels": {"Frozen": "`+g.namespace+`"}}}`))
	g.awaitStatus("shop-prod", func(space *changev1alpha1.Space) bool { return len(space.Status.ClosedWindows) == 1 })
	testkit.Must(t, g.patch(g.approver, prod(), `{"metadata": {"labels": {"Frozen": null, "Stage": "dev"}}}`))
	g.awaitStatus("shop-prod", func(space *changev1alpha1.Space) bool { return !space.IsGated() })
	g.awaitRecord("Edited ann: edited labels of Space shop-prod")
	testkit.Must(t, g.decide(g.approver, "second", changev1alpha1.DecisionApprove, "ann"))
	g.awaitOrder("second", changev1alpha1.PhaseWaiting, "Space shop-prod of stage prod: ChangeWindow "+g.namespace+" is closed")
	testkit.Must(t, g.patch(g.approver, prod(), `{"metadata": {"labels": {"Stage": "prod"}}}`), g.admin.Client.Delete(t.Context(), freeze))
	g.awaitOrder("second", changev1alpha1.PhaseComplete, "")
	g.awaitGreeting("two")

	// Approvals do not carry over to a recreated Space.
	g.awaitStatus("shop-prod", (*changev1alpha1.Space).IsProtected)
	testkit.Must(t, g.approver.Client.Delete(t.Context(), prod()))
	g.awaitRecord("Edited ann: deleted Space shop-prod")
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		return g.deployer.Client.Create(ctx, g.variant("shop-prod", "shop", "prod"))
	})
	g.awaitSpace("shop-prod", condition.Ready, "is not released: it has not passed the gate of stage prod")
}

func (g *gatedTeam) awaitStatus(name string, match func(*changev1alpha1.Space) bool) {
	g.Helper()
	testkit.Eventually(g, waitTimeout, func() string {
		space, err := g.admin.Space(g.Context(), name)
		if testkit.Must(g, err); !match(space) {
			return fmt.Sprintf("Space %s has the status %+v and %+v", name, space.Status, space.Status.Protection)
		}
		return ""
	})
}

func TestAuthorsCannotApprove(t *testing.T) {
	g := newGatedTeam(t, false)
	_, err := g.publishAs(g.approver, "shop", "two")
	testkit.Must(t, err)
	_, err = g.forcer.Create(t.Context(), g.orderBy("root", "own", "shop", "prod"))
	testkit.Must(t, err)
	g.awaitOrder("own", changev1alpha1.PhaseWaiting, "stage prod needs 1 more approval")
	g.expectError(g.decide(g.forcer, "own", changev1alpha1.DecisionApprove, "root"), "root is the author of this order, and cannot approve it")
	g.expectError(g.decide(g.approver, "own", changev1alpha1.DecisionApprove, "ann"), "ann proposed a change that this order carries")
	testkit.Must(t, g.decide(g.forcer, "own", changev1alpha1.DecisionReject, "root"))
	g.awaitRecord("Reject root")
	if log := strings.Join(g.log(), "\n"); strings.Contains(log, "Approve ") {
		t.Errorf("the log has an approval:\n%s", log)
	}
	testkit.Must(t, g.decide(g.forcer, "own", changev1alpha1.DecisionApprove, "root")) // withdraws the rejection
	g.awaitRecord("Approve root: it does not count")

	// Enforcing the workflow later keeps what runs, and protects it.
	before := g.prodApplication()
	testkit.Must(t, g.patch(g.forcer, g.spaceNamed("shop"), `{"spec": {"enforceWorkflow": true}}`))
	g.awaitStatus("shop-prod", (*changev1alpha1.Space).IsProtected)
	after := g.prodApplication()
	if after.Generation != before.Generation || after.Annotations[changev1alpha1.GatedStagesAnnotation] != "prod" {
		t.Errorf("the Application had generation %d, and has %d and the annotations %v", before.Generation, after.Generation, after.Annotations)
	}
	g.awaitSpace("shop-prod", condition.Ready, "healthy on 1 cluster")
}
