package dashboard_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func inTeam(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "team", Name: name, UID: types.UID("uid-" + name)}
}

// pay follows git. Dev runs its revision 2, and prod runs revision 1 until order pay-2 is approved.
type pay struct {
	base, dev, prod *changev1alpha1.Space
	app             *corev1alpha1.Application
	order           *changev1alpha1.ChangeOrder
	others          []client.Object
}

func newPay() *pay {
	p := &pay{base: &changev1alpha1.Space{ObjectMeta: inTeam("pay")}}
	p.base.Spec.Package = changev1alpha1.SpacePackage{Repository: "default", Name: "pay"}
	p.base.Spec.Git = &changev1alpha1.GitSource{Repo: "https://user:hunter2@github.com/example/pay.git", Directory: markup}
	p.base.Spec.Workflow = &changev1alpha1.SpaceWorkflow{}
	p.base.Spec.Workflow.Stages = []changev1alpha1.WorkflowStage{{Name: "dev"}, {Name: "prod", Approvals: 1}}
	p.dev, p.prod = p.variant("dev", 2), p.variant("prod", 1)
	p.app = &corev1alpha1.Application{ObjectMeta: inTeam("pay-prod")}
	p.app.Labels, p.app.Annotations = map[string]string{changev1alpha1.SpaceUIDLabel: string(p.prod.UID)}, map[string]string{changev1alpha1.SpaceAnnotation: "team/pay-prod"}
	p.app.Status.Conditions = []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionTrue}}
	p.prod.Status.Objects = []changev1alpha1.ReleasedObject{{Kind: "Application", Name: p.app.Name, UID: p.app.UID}}
	p.order = &changev1alpha1.ChangeOrder{ObjectMeta: inTeam("pay-2"), Spec: changev1alpha1.ChangeOrderSpec{Space: "pay"}}
	p.order.Status = changev1alpha1.ChangeOrderStatus{
		Phase: changev1alpha1.PhaseWaiting, WaitingFor: changev1alpha1.WaitingForApproval, RevisionNumber: 2, Next: "prod",
		Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Message: "stage prod needs 1 more approval"}},
		Stages:     []changev1alpha1.StageStatus{{Name: "dev", Spaces: []string{"pay-dev"}, Members: 1, Taken: 1}, {Name: "prod", Spaces: []string{"pay-prod"}, Members: 1}},
	}
	return p
}

// variant adds a revision of the base, and returns a healthy variant that runs it.
func (p *pay) variant(stage string, number int64) *changev1alpha1.Space {
	commit := strings.Repeat(fmt.Sprint(number), 40)
	upstream := p.revision("pay", number)
	upstream.Spec.Commit = &packagev1alpha1.Commit{Repo: p.base.Spec.Git.Repo, ID: commit, Author: markup, Subject: "Subject " + markup}
	own := p.revision("pay-"+stage, 1)
	own.Status.Upstream = upstream.Name
	space := &changev1alpha1.Space{ObjectMeta: inTeam("pay-" + stage)}
	space.Spec = changev1alpha1.SpaceSpec{Upstream: "pay", Package: changev1alpha1.SpacePackage{Repository: "default", Name: space.Name}, Target: &corev1alpha1.ApplicationPlacement{}}
	space.Status = changev1alpha1.SpaceStatus{
		Release: &changev1alpha1.Release{Revision: 1, PackageRevision: own.Name, UID: own.UID}, Clusters: changev1alpha1.ClusterCounts{Desired: 3, Healthy: 3},
		Versions: []changev1alpha1.ReleaseVersion{{
			UID: own.UID, BaseRevision: number, Commit: commit, Images: []string{markup}, Charts: []changev1alpha1.ChartVersion{{Name: "pay", Version: fmt.Sprintf("1.%d.0", number)}},
		}},
		Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionTrue}, {Type: condition.Healthy, Status: metav1.ConditionTrue}},
	}
	return space
}

func (p *pay) revision(packageName string, number int64) *packagev1alpha1.PackageRevision {
	revision := &packagev1alpha1.PackageRevision{ObjectMeta: inTeam(fmt.Sprintf("default.%s.v%d", packageName, number))}
	revision.Spec.Repository, revision.Spec.PackageName = "default", packageName
	revision.Status.Revision, revision.Status.PublishTimestamp = number, &metav1.Time{Time: time.Unix(number, 0)}
	revision.Status.Resources = revision.Name + "-files"
	p.others = append(p.others, revision)
	return revision
}

// hub returns the common hub with the objects of pay.
func (p *pay) hub(t *testing.T) client.WithWatch {
	t.Helper()
	hubClient := hub(t)
	for _, object := range append(p.others, p.base, p.dev, p.prod, p.app, p.order) {
		testkit.Must(t, hubClient.Create(t.Context(), object))
	}
	return hubClient
}

// expectInOrder checks that a page has texts in this order, and neither a tenant's markup nor the credentials of a repository.
func expectInOrder(t *testing.T, hubClient client.WithWatch, pages map[string][]string) {
	t.Helper()
	do := open(t, hubClient)
	for path, texts := range pages {
		page := do(http.MethodGet, path, nil).Body.String()
		if strings.Count(page, "<script") != 2 || strings.Contains(page, "<img src=x") || strings.Contains(page, "hunter2") {
			t.Errorf("%s has markup or credentials: %s", path, page)
		}
		rest, found := page, false
		for _, text := range texts {
			if _, rest, found = strings.Cut(rest, text); !found {
				t.Errorf("%s lacks %q, or has it too early: %s", path, text, page)
				break
			}
		}
	}
}

func TestDeploymentPages(t *testing.T) {
	const commit = `<a href="https://github.com/example/pay/commit/1111111111111111111111111111111111111111">1111111</a> Subject &#34;&#39;&gt;&lt;script&gt;`
	expectInOrder(t, newPay().hub(t), map[string][]string{
		"/deployments": {
			`>dev</th>`, `>prod <span class="behind">1 behind`, `href="/spaces/team/pay"`, `class="cell healthy"`, "pay-1.2.0 2222222", "3/3 clusters",
			`class="cell waiting lacking"`, "revision 1", "lacks revision 2", "pay-1.1.0 1111111", `href="/changes/team/pay-2">needs approval`,
			"Without stages", `href="/applications/team/shop"`,
		},
		"/deployments?only=behind":   {`href="/spaces/team/pay"`},
		"/deployments?q=pay-1.1":     {"all 1", `href="/spaces/team/pay"`},
		"/deployments?q=%3Cscript+x": {"No deployment matches"},
		"/deployments?only=old":      {"must be behind or unhealthy"},
		"/spaces/team/pay": {
			`href="https://github.com/example/pay"`, `href="/do/space/team/pay/pause"`, `href="/do/space/team/pay/undo"`, "Stages", "pay-dev", "pay-prod",
			"Changes", "needs approval", "History", "2222222", "<td>pay-prod</td>", commit,
		},
		"/spaces/team/pay-prod":       {"pay-1.1.0", "lacks revision 2", "Images", `href="/spaces/team/pay"`, commit, `href="/applications/team/pay-prod"`},
		"/spaces/team/shop-prod":      {"Space team/shop-prod"},
		"/spaces/team/none":           {"it does not exist"},
		"/applications/team/pay-prod": {`href="/spaces/team/pay-prod"`, commit, `href="/packages/team/default.pay-prod.v1"`, `/pay-prod/objects"`, `href="/do/space/team/pay-prod/pause"`},
		"/changes/team/pay-2":         {`href="/spaces/team/pay"`, "Reject for prod", `href="/spaces/team/pay-prod"`},
	})
}

func TestOtherStagesGetTheirOwnTable(t *testing.T) {
	p, other := newPay(), &changev1alpha1.Space{ObjectMeta: inTeam("blog")}
	other.Labels = map[string]string{changev1alpha1.StageLabel: "live"}
	p.others = append(p.others, other)
	expectInOrder(t, p.hub(t), map[string][]string{"/deployments": {">prod ", "/spaces/team/pay", "</table>", ">live</th>", "/spaces/team/blog"}})
}

func TestFiltersLeaveOutOtherDeployments(t *testing.T) {
	do := open(t, newPay().hub(t))
	for path, absent := range map[string]string{"/deployments?only=behind": "team/shop", "/deployments?only=unhealthy": "team/pay", "/deployments?q=SHOP": "team/pay"} {
		if page := do(http.MethodGet, path, nil); page.Code != http.StatusOK || strings.Contains(page.Body.String(), absent) {
			t.Errorf("%s has %s: %s", path, absent, page.Body)
		}
	}
}

// The hub still counts the cluster as progressing, because its deadline has not passed.
func TestRejectedObjectShowsCause(t *testing.T) {
	p, bad := newPay(), &corev1alpha1.Application{ObjectMeta: inTeam("bad")}
	bad.Status = corev1alpha1.ApplicationStatus{
		Rollout: &corev1alpha1.ApplicationRollout{Revision: 1, Updated: 1}, Counts: corev1alpha1.ApplicationCounts{Clusters: 1, Desired: 1},
		Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing}},
		UnhealthyComponents: []corev1alpha1.ComponentReading{
			{Component: "objects", Cluster: "dev-eu", Reason: condition.ReasonProgressing, Cause: "the label is invalid", CannotApply: true},
		},
	}
	p.others = append(p.others, bad)
	entry := []string{"failed</span>", "team/bad</a>", "objects on dev-eu: the label is invalid", "team/shop</a>"}
	expectInOrder(t, p.hub(t), map[string][]string{
		"/": append([]string{`<a class="failed" href="/clusters/dev-eu"`, "needs approval"}, entry...), "/applications": entry, "/deployments": entry,
		"/applications/team/bad": {"failed</span></h1>", "the label is invalid", `aria-label="1 failed "`},
	})
}

func TestBrokenCommitIsListedOnce(t *testing.T) {
	p := newPay()
	p.order.Status.Phase, p.prod.Status.Versions[0].BaseRevision = changev1alpha1.PhaseComplete, 2
	p.base.Status.Conditions = []metav1.Condition{{Type: condition.SourceReady, Status: metav1.ConditionFalse, Reason: condition.ReasonContentInvalid, Message: "commit 333 is broken"}}
	hubClient := p.hub(t)
	expectInOrder(t, hubClient, map[string][]string{"/deployments": {`class="cell blocked"`, "333 is broken"}, "/spaces/team/pay": {"blocked</span></h1>", "333 is broken"}})
	if page := open(t, hubClient)(http.MethodGet, "/", nil).Body.String(); strings.Count(page, "333 is broken") != 1 {
		t.Errorf("the fleet does not name the commit once: %s", page)
	}
}

func TestOpenDecisionsComeFirst(t *testing.T) {
	p := newPay()
	for i, phase := range []changev1alpha1.ChangeOrderPhase{changev1alpha1.PhaseAborted, changev1alpha1.PhaseComplete} {
		ended := &changev1alpha1.ChangeOrder{ObjectMeta: inTeam(strings.ToLower(string(phase)))}
		ended.Status.Phase, ended.Status.EndTime = phase, &metav1.Time{Time: time.Unix(int64(i+1), 0)}
		p.others = append(p.others, ended)
	}
	waiting := &corev1alpha1.Application{ObjectMeta: inTeam("waiting")}
	waiting.Status.PendingRemoval = &corev1alpha1.ClusterRemoval{ID: "1", Clusters: []string{"eu-1"}}
	p.others = append(p.others, waiting)
	expectInOrder(t, p.hub(t), map[string][]string{
		"/changes":      {"team/pay-2<", "team/fix<", "team/complete<", "team/aborted<"},
		"/applications": {"needs confirmation", "team/waiting<", "team/shop<"},
		"/":             {"team/waiting<", "team/pay-2<", "team/shop<"},
	})
}

func TestReject(t *testing.T) {
	p := newPay()
	hubClient := p.hub(t)
	do := open(t, hubClient)
	for _, step := range []struct {
		stage, reason     string
		status, decisions int
	}{{"prod", " ", http.StatusBadRequest, 0}, {"none", "no", http.StatusNotFound, 0}, {"dev", "no", http.StatusConflict, 0}, {"prod", "not today", http.StatusSeeOther, 1}} {
		response := do(http.MethodPost, "/do/changeorder/team/pay-2/reject?stage="+step.stage, url.Values{"reason": {step.reason}})
		testkit.Must(t, hubClient.Get(t.Context(), client.ObjectKeyFromObject(p.order), p.order))
		if response.Code != step.status || len(p.order.Spec.Decisions) != step.decisions {
			t.Fatalf("%+v: got %d and %+v: %s", step, response.Code, p.order.Spec.Decisions, response.Body)
		}
	}
	if got, want := p.order.Spec.Decisions[0], (changev1alpha1.Decision{Number: 1, Type: changev1alpha1.DecisionReject, Stage: "prod", By: markup, Reason: "not today"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	expectInOrder(t, hubClient, map[string][]string{"/changes/team/pay-2": {"Approve to prod"}}) // an approval withdraws the rejection
}

func TestPauseReleasedApplicationPausesSpace(t *testing.T) {
	p := newPay()
	hubClient := interceptor.NewClient(p.hub(t), interceptor.Funcs{
		Patch: func(ctx context.Context, next client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			if space, ok := object.(*changev1alpha1.Space); ok && space.Spec.Paused { // simulate the hub
				space.Status.Pause = &changev1alpha1.SpacePause{Space: space.Name, Since: metav1.Now()}
			}
			return next.Patch(ctx, object, patch, options...)
		},
	})
	const pause = "/do/application/team/pay-prod/pause"
	expectInOrder(t, hubClient, map[string][]string{pause: {"This holds Space pay-prod, on 3 clusters", "wheel rollout pause space pay-prod -n team"}})
	response := open(t, hubClient)(http.MethodPost, pause, nil)
	testkit.Must(t, hubClient.Get(t.Context(), client.ObjectKeyFromObject(p.prod), p.prod), hubClient.Get(t.Context(), client.ObjectKeyFromObject(p.app), p.app))
	if response.Header().Get("Location") != "/spaces/team/pay-prod" || !p.prod.Spec.Paused || p.app.Spec.Paused {
		t.Errorf("the Space is paused: %t, and the Application: %t; %s", p.prod.Spec.Paused, p.app.Spec.Paused, response.Body)
	}
	expectInOrder(t, hubClient, map[string][]string{"/spaces/team/pay-prod": {"paused</span></h1>", `href="/do/space/team/pay-prod/resume"`}})
}

func TestStaleSpaceUndoIsRejected(t *testing.T) {
	p := newPay()
	p.base.Spec.Target = &corev1alpha1.ApplicationPlacement{}
	hubClient := p.hub(t)
	const undo = "/do/space/team/pay/undo"
	expectInOrder(t, hubClient, map[string][]string{undo: {"returns to the files of revision 1", "git revert 222222222222", "wheel rollout undo space pay -n team"}})
	do := open(t, hubClient)
	form := formOf(do(http.MethodGet, undo, nil))
	testkit.Must(t, hubClient.Create(t.Context(), p.revision("pay", 3)))
	if response := do(http.MethodPost, undo, form); form.Get("about") == "" || response.Code != http.StatusConflict {
		t.Errorf("after another revision, %v gets %d: %s", form, response.Code, response.Body)
	}
}
