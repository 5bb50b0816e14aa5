package commitstatus

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// fixture is the Space shop with the stages dev and prod. Commit cN is revision N, unless a test says otherwise.
type fixture struct {
	*testing.T
	base, dev, prod *changev1alpha1.Space
	orders          []*changev1alpha1.ChangeOrder
	revisions       map[string][]packagev1alpha1.PackageRevision
	commits         []changev1alpha1.ReportedCommit
	now             time.Time
	// isDown keeps statuses unsent.
	isDown bool
}

func parse[T any](t *testing.T, text string) *T {
	t.Helper()
	object := new(T)
	testkit.Must(t, yaml.UnmarshalStrict([]byte(text), object))
	return object
}

// newFixture returns a fixture with c1 healthy in both stages.
func newFixture(t *testing.T) *fixture {
	variant := `{metadata: {name: shop-%[1]s, namespace: team}, spec: {package: {name: shop-%[1]s}, upstream: shop, target: {}}}`
	fx := &fixture{
		T: t, now: time.Unix(1900000000, 0), revisions: map[string][]packagev1alpha1.PackageRevision{},
		dev: parse[changev1alpha1.Space](t, fmt.Sprintf(variant, "dev")), prod: parse[changev1alpha1.Space](t, fmt.Sprintf(variant, "prod")),
		base: parse[changev1alpha1.Space](t, `{metadata: {name: shop, namespace: team}, spec: {package: {name: shop}, git: {repo: repo, commitStatus: {provider: GitHub}},
  automaticOrders: {promoteTo: prod}, workflow: {stages: [{name: dev, target: {}}, {name: prod, target: {}}]}}}`),
	}
	fx.publish(1)
	fx.release(fx.dev, 1, healthy)
	fx.release(fx.prod, 1, healthy)
	fx.want("c1", "Success dev: 50 of 50 healthy", "Success prod: 50 of 50 healthy")
	return fx
}

func (fx *fixture) add(space *changev1alpha1.Space, name string) *packagev1alpha1.PackageRevision {
	all := append(fx.revisions[space.Name], packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)}})
	revision := &all[len(all)-1]
	fx.revisions[space.Name], revision.Status.Revision, revision.Status.PublishTimestamp = all, int64(len(all)), &metav1.Time{}
	return revision
}

func (fx *fixture) source(commit, revision, reason string) {
	fx.base.Status.Git = &changev1alpha1.GitSourceStatus{Commit: commit, PackageRevision: revision}
	meta.SetStatusCondition(&fx.base.Status.Conditions, metav1.Condition{Type: condition.SourceReady, Reason: reason})
}

func (fx *fixture) publish(n int) *packagev1alpha1.PackageRevision {
	revision := fx.add(fx.base, fmt.Sprint("r", n))
	revision.Spec.Commit = &packagev1alpha1.Commit{Repo: "repo", ID: fmt.Sprint("c", n), ContentHash: fmt.Sprint(n), Subject: "<b>subject</b>"}
	fx.source(revision.Spec.Commit.ID, revision.Name, condition.ReasonPublished)
	return revision
}

const (
	healthy     = `{clusters: {desired: 50, healthy: 50}, conditions: [{type: Healthy, status: "True"}]}`
	progressing = `{clusters: {desired: 50, healthy: 48}, conditions: [{type: Healthy, status: "False", reason: Progressing}]}`
	unhealthy   = `{clusters: {desired: 50, healthy: 48, failed: 2}, conditions: [{type: Healthy, status: "False", reason: Unhealthy}]}`
)

// promote publishes a revision of a variant that derives from revision n.
func (fx *fixture) promote(space *changev1alpha1.Space, n int) *packagev1alpha1.PackageRevision {
	revision := fx.add(space, fmt.Sprint(space.Name, len(fx.revisions[space.Name])))
	revision.Status.Upstream = fmt.Sprint("r", n)
	return revision
}

func (fx *fixture) release(space *changev1alpha1.Space, n int, status string) {
	revision := fx.promote(space, n)
	space.Status.Release = &changev1alpha1.Release{PackageRevision: revision.Name, UID: revision.UID, Revision: revision.Status.Revision}
	fx.health(space, status)
}

func (fx *fixture) health(space *changev1alpha1.Space, status string) {
	release := space.Status.Release
	space.Status = *parse[changev1alpha1.SpaceStatus](fx.T, status)
	space.Status.Release = release
}

// order creates or replaces the order of revision n, or its rollback.
func (fx *fixture) order(n int, text string) {
	order := parse[changev1alpha1.ChangeOrder](fx.T, text)
	if order.Name = fmt.Sprint("shop-", n); order.Spec.Reverts != "" {
		order.Name += "-back"
	}
	order.Spec.Space, order.Status.PackageRevisionUID, order.Status.Workflow = "shop", types.UID(fmt.Sprint("r", n)), &changev1alpha1.PinnedWorkflow{}
	fx.orders = append(slices.DeleteFunc(fx.orders, func(other *changev1alpha1.ChangeOrder) bool { return other.Name == order.Name }), order)
}

func ended(phase, reason string) string {
	return fmt.Sprintf(`{status: {phase: %s, conditions: [{type: Ready, reason: %s}]}}`, phase, reason)
}

// step decides, marks all as sent, and returns how many statuses were unsent.
func (fx *fixture) step(after time.Duration) (unsent int, postponed time.Duration) {
	spaces := []changev1alpha1.Space{*fx.base, *fx.dev, *fx.prod}
	var orders []changev1alpha1.ChangeOrder
	for _, order := range fx.orders {
		orders = append(orders, *order)
	}
	f := newFacts(fx.base, spaces, orders)
	for pkg := range f.packages() {
		f.addRevisions(pkg, fx.revisions[pkg.Name])
	}
	fx.now = fx.now.Add(after)
	fx.commits, postponed = decide(f, fx.commits, fx.now)
	for _, status := range statusesOf(&changev1alpha1.CommitStatusReport{Commits: fx.commits}) {
		if status.SentTime == nil && !fx.isDown {
			status.SentTime, unsent = &metav1.Time{Time: fx.now}, unsent+1
		}
	}
	return unsent, postponed
}

// want checks the statuses of a commit by prefix, and that deciding again changes nothing.
func (fx *fixture) want(commit string, want ...string) {
	fx.Helper()
	fx.step(time.Minute)
	if unsent, _ := fx.step(time.Minute); unsent > 0 {
		fx.Errorf("%d statuses are sent again", unsent)
	}
	var got []string
	for reported, status := range statusesOf(&changev1alpha1.CommitStatusReport{Commits: fx.commits}) {
		if reported.ID == commit {
			text := fmt.Sprint(status.State, " ", status.Description)
			if i := len(got); i < len(want) && strings.HasPrefix(text, want[i]) {
				text = want[i]
			}
			got = append(got, text)
		}
	}
	if difference := cmp.Diff(want, got); difference != "" {
		fx.Fatalf("the statuses of %s (-want +got):\n%s", commit, difference)
	}
}

// inProd delivers c2 to dev, where it is healthy, and starts it in prod.
func (fx *fixture) inProd(status string) {
	fx.publish(2)
	fx.order(2, `{status: {phase: Waiting}}`)
	fx.release(fx.dev, 2, healthy)
	fx.release(fx.prod, 2, status)
	fx.step(time.Minute)
}

func TestCommitPassesStages(t *testing.T) {
	fx := newFixture(t)
	fx.source("c2", "r2", condition.ReasonProgressing)
	fx.want("c2", "Pending dev: waiting", "Pending prod: waiting")
	fx.publish(2)
	fx.order(2, `{status: {phase: Promoting, next: dev}}`)
	fx.promote(fx.dev, 2) // dev is still healthy with c1
	if unsent, _ := fx.step(time.Minute); unsent != 0 {
		t.Errorf("%d statuses are sent, and nothing has changed for a user", unsent)
	}
	fx.release(fx.dev, 2, progressing)
	fx.want("c2", "Pending dev: 48 of 50 healthy", "Pending prod: waiting")
	fx.health(fx.dev, healthy)
	fx.order(2, `{status: {phase: Waiting, next: prod, waitingFor: Approval}}`)
	fx.want("c2", "Success dev: 50 of 50 healthy", "Pending prod: waiting for approval")
	fx.release(fx.prod, 2, `{clusters: {desired: 50, healthy: 49, offline: 1}, conditions: [{type: Healthy, status: Unknown, reason: ClustersOffline}]}`)
	fx.want("c2", "Success", "Pending prod: 49 of 50 healthy, 1 offline")
	fx.health(fx.prod, healthy)
	fx.want("c2", "Success", "Success prod: 50 of 50 healthy")
	fx.want("c1", "Success", "Success")

	fx.health(fx.prod, strings.Replace(progressing, "{", "{healthGaps: {}, ", 1))
	fx.want("c2", "Success", "Success prod: 50 of 50 healthy")
	fx.health(fx.prod, unhealthy)
	fx.want("c2", "Success", "Failure prod: 48 of 50 healthy, 2 failed; see wheel why space shop-prod -n team")
	fx.want("c1", "Success", "Success")
}

func TestStaleOrDriftedHealthStaysPending(t *testing.T) {
	fx := newFixture(t)
	fx.prod.Generation = 2
	fx.inProd(healthy)
	fx.want("c2", "Success", "Pending")
	fx.health(fx.prod, strings.Replace(healthy, "{", "{observedGeneration: 2, driftPause: {}, ", 1))
	fx.want("c2", "Success", "Pending")
}

func TestStoppedOrderLeavesNothingPending(t *testing.T) {
	const decisions = `{spec: {decisions: [{number: 1, type: Reject, stage: prod, by: bob}%s]}, status: {phase: Waiting, next: prod}}`
	for order, want := range map[string]string{
		ended("Aborted", "Aborted"):       "Failure prod: not delivered: ChangeOrder shop-2 was aborted",
		ended("Aborted", "RolledBack"):    "Failure prod: not delivered: the change was rolled back",
		ended("Aborted", "Withdrawn"):     "Canceled prod: reverted by a later commit",
		ended("Aborted", "Superseded"):    "Canceled prod: superseded",
		ended("Superseded", "Superseded"): "Canceled prod: superseded",
		ended("Refused", "PlanRefused"):   "Failure prod: not delivered: ChangeOrder shop-2 is refused",
		fmt.Sprintf(decisions, ""):        "Failure prod: not delivered: stage prod was rejected",
		fmt.Sprintf(decisions, ", {number: 2, type: Approve, stage: prod, by: eve}"):                                          "Failure",
		fmt.Sprintf(decisions, ", {number: 2, type: Approve, stage: prod, by: bob}"):                                          "Pending",
		fmt.Sprintf(decisions, ", {number: 2, type: Force, stage: prod, by: eve}"):                                            "Pending",
		`{status: {phase: Waiting, next: prod, stages: [{name: prod, failed: 1}], held: [{stage: prod, reason: Conflicts}]}}`: "Failure prod: not delivered: stage prod has failed",
		`{status: {phase: Waiting, next: prod, waitingFor: Checks, held: [{stage: dev, reason: Healthy}]}}`:                   "Pending prod: waiting for the checks",
	} {
		t.Run(want, func(t *testing.T) {
			fx := newFixture(t)
			fx.publish(2)
			fx.release(fx.dev, 2, healthy)
			fx.want("c2", "Success", "Pending")
			fx.order(2, order)
			fx.want("c2", "Success", want)
		})
	}
}

func TestAbortedRolloutFails(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(progressing)
	fx.order(2, ended("Aborted", "Aborted"))
	fx.prod.Status.Release.Paused = true
	fx.want("c2", "Success", "Failure prod: not delivered")
}

func TestRefusedReleaseFails(t *testing.T) {
	fx := newFixture(t)
	fx.publish(2)
	fx.promote(fx.dev, 2)
	fx.health(fx.dev, `{pendingRevision: 2, conditions: [{type: Healthy, status: "True"}, {type: Ready, reason: ReleaseRefused}]}`)
	fx.want("c2", "Failure dev: not delivered; see wheel why space shop-dev", "Pending")
}

func TestFailedCheckAndRollbackRevokeSuccess(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(healthy)
	fx.want("c2", "Success", "Success")
	fx.order(2, `{status: {phase: Waiting, measurements: [{space: shop-prod, revision: 2, result: Failed}]}}`)
	fx.want("c2", "Success", "Failure prod: 50 of 50 healthy, but a check has failed")
	fx.order(2, ended("Aborted", "RolledBack"))
	fx.order(2, `{spec: {reverts: shop-2}, status: {phase: Promoting, stages: [{name: prod, begun: "2030-01-01T00:00:00Z"}]}}`)
	fx.want("c2", "Success", "Failure prod: rolled back")
	fx.release(fx.prod, 1, progressing)
	fx.want("c2", "Success", "Failure prod: rolled back")
	fx.want("c1", "Success", "Pending")
	fx.health(fx.prod, healthy)
	fx.want("c1", "Success", "Success")

	t.Log("The same content gets no second order.")
	fx.order(2, `{spec: {reverts: shop-2}, status: {phase: Complete, stages: [{name: prod, begun: "2030-01-01T00:00:00Z"}]}}`)
	fx.publish(3).Spec.Commit.ContentHash = "2"
	fx.base.Status.AutomaticOrders = parse[changev1alpha1.AutomaticOrdersStatus](t, `{order: shop-2, failedContents: [x], comparison: {packageRevisionUID: r3}}`)
	fx.want("c3", "Success", "Failure prod: not delivered: the same content has failed before")

	t.Log("A revert needs no release in prod.")
	fx.publish(4).Spec.Commit.ContentHash = "1"
	fx.want("c4", "Pending", "Success")
	fx.want("c2", "Success", "Failure")
}

func TestUndoRevokesSuccess(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(healthy)
	fx.order(2, ended("Complete", "Ready"))
	fx.want("c2", "Success", "Success")
	fx.release(fx.prod, 1, healthy) // in the variant
	fx.want("c2", "Success", "Failure prod: rolled back")

	restored := fx.add(fx.base, "r3")
	restored.Annotations, restored.Spec.Tasks = map[string]string{packagev1alpha1.RestoresAnnotation: "1"}, []packagev1alpha1.Task{{}}
	fx.release(fx.dev, 3, unhealthy)
	fx.want("c2", "Failure dev: rolled back", "Failure")
	fx.want("c1", "Failure dev: 48 of 50 healthy", "Success")
}

func TestSupersededCommits(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(progressing)
	fx.publish(3)
	fx.publish(4) // before any reconcile has seen c3
	fx.want("c3", "Canceled dev: superseded", "Canceled prod: superseded")
	fx.want("c2", "Success", "Pending")
	fx.release(fx.dev, 4, healthy)
	fx.release(fx.prod, 4, healthy)
	fx.want("c4", "Success", "Success")
	fx.want("c3", "Canceled", "Canceled")
	fx.want("c2", "Success", "Canceled prod: superseded")
}

func TestCompletedOrderImpliesSuccess(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(progressing)
	fx.order(2, `{status: {phase: Complete, stages: [{name: prod, members: 1, healthy: 1, clusters: {desired: 50, healthy: 50}}]}}`)
	fx.publish(3)
	fx.release(fx.prod, 3, progressing)
	fx.want("c2", "Success", "Success prod: was healthy")
}

func TestUnpublishedCommits(t *testing.T) {
	fx := newFixture(t)
	fx.source("unrelated", "r1", condition.ReasonPublished)
	fx.want("unrelated")
	fx.source("broken", "", condition.ReasonInvalidSource)
	fx.want("broken", "Failure dev: not delivered: invalid; see wheel why space shop -n team", "Failure")
	fx.source("revert", "r1", condition.ReasonPublished)
	fx.want("revert", "Success", "Success")
	fx.want("broken", "Failure", "Failure")

	fx.source("revert", "r1", condition.ReasonGitFailed)
	fx.want("revert", "Success", "Success")
	fx.base.Status.Git.FailedCommit = "c2"
	fx.want("c2", "Failure dev: not delivered: a download has failed", "Failure")

	proposal := fx.publish(2)
	proposal.Status.PublishTimestamp, proposal.Spec.Lifecycle, proposal.Spec.ProposedBy = nil, packagev1alpha1.Proposed, "bob"
	fx.source("later", "r2", condition.ReasonApprovalRequired)
	fx.want("c2", "Pending dev: waiting for the approval of its package", "Pending")
	fx.want("later")
	proposal.Spec.Lifecycle = packagev1alpha1.Draft
	fx.want("c2", "Failure dev: not delivered: its package was rejected", "Failure")
	proposal.Spec.Lifecycle = packagev1alpha1.Proposed
	fx.source("broken too", "", condition.ReasonInvalidSource)
	fx.want("c2", "Pending", "Pending")
	fx.revisions["shop"] = fx.revisions["shop"][:1]
	fx.want("c2", "Canceled", "Canceled")
}

func TestRenamedStage(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(progressing)
	fx.base.Spec.Workflow.Stages[1].Name = "live"
	fx.want("c2", "Success dev", "Pending live: waiting", "Canceled prod: no longer reported")
	fx.want("c1", "Success dev", "Success prod")
	meta.SetStatusCondition(&fx.base.Status.Conditions, metav1.Condition{Type: condition.VariantsReady, Reason: condition.ReasonInvalidStage})
	fx.want("c2", "Success dev", "Failure live: not delivered: the stage has no Space", "Canceled")
}

func TestSpaceWithoutStages(t *testing.T) {
	fx := newFixture(t)
	fx.commits, fx.base.Spec.Workflow, fx.base.Spec.AutomaticOrders, fx.base.Spec.Target = nil, nil, nil, fx.dev.Spec.Target
	fx.want("c1", "Pending waiting")
	fx.base.Status.Release, fx.base.Status.Clusters = &changev1alpha1.Release{PackageRevision: "r1", UID: "r1"}, fx.dev.Status.Clusters
	fx.base.Status.Conditions = append(fx.base.Status.Conditions, fx.dev.Status.Conditions...)
	fx.want("c1", "Success 50 of 50 healthy")
	fx.base.Spec.Target.Hub = true
	fx.want("c1", "Success applied to the hub")
}

func TestProgressIsThrottled(t *testing.T) {
	fx := newFixture(t)
	fx.inProd(progressing)
	fx.prod.Status.Clusters.Healthy++
	if unsent, postponed := fx.step(10 * time.Second); unsent != 0 || postponed != 20*time.Second {
		t.Errorf("a new count is sent %d times, and is due in %s", unsent, postponed)
	}
	if unsent, postponed := fx.step(20 * time.Second); unsent != 1 || postponed != 0 {
		t.Errorf("when it is due, it is sent %d times, and is due in %s", unsent, postponed)
	}
	fx.health(fx.prod, healthy)
	if unsent, _ := fx.step(0); unsent != 1 {
		t.Error("a new state is held back")
	}

	fx = newFixture(t)
	fx.base.Spec.Git.CommitStatus.Provider = changev1alpha1.ProviderGitLab
	fx.inProd(progressing)
	fx.want("c2", "Success dev: 50 of 50 healthy", "Pending prod: in progress")
}

func TestReportIsBounded(t *testing.T) {
	fx := newFixture(t)
	fx.publish(2)
	fx.order(2, ended("Aborted", "Aborted"))
	breakCommits := func(name string) {
		for i := range 2 * maxCommits {
			fx.source(fmt.Sprint(name, i), "", condition.ReasonInvalidSource)
			fx.step(time.Minute)
		}
	}
	if breakCommits("broken"); len(fx.commits) != recentCommits+2 {
		t.Errorf("got %d commits, want the recent ones, the running one and the last published one", len(fx.commits))
	}
	fx.want("c1", "Success", "Success")
	fx.publish(3)
	fx.want("c3", "Pending", "Pending")
	fx.publish(4)
	fx.isDown = true
	if breakCommits("unsent"); len(fx.commits) != maxCommits {
		t.Errorf("got %d commits during an outage", len(fx.commits))
	}
	fx.want("c3", "Canceled", "Canceled")
	fx.want(fmt.Sprint("unsent", 2*maxCommits-1), "Failure", "Failure")
}
