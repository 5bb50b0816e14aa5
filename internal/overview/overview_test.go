package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/dispatch"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func newCondition(typ string, status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: typ, Status: status, Reason: reason, Message: message}
}

// healthyApplication is at its revision 7 on the clusters a and b.
func healthyApplication(name string) *corev1alpha1.Application {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: name, UID: types.UID("app-" + name), Generation: 1}}
	app.Status = corev1alpha1.ApplicationStatus{
		ObservedGeneration: 1, AcceptedGeneration: 1, Counts: corev1alpha1.ApplicationCounts{Clusters: 2, Desired: 2, Healthy: 2},
		Rollout:    &corev1alpha1.ApplicationRollout{Revision: 7, StableRevision: 7, Updated: 2, Healthy: 2},
		Conditions: []metav1.Condition{newCondition(condition.Ready, "True", condition.ReasonReady, "all is well")},
		Deliveries: &corev1alpha1.ApplicationDeliveries{
			Clusters: []string{"a", "b"}, Components: []corev1alpha1.DeliveredComponent{{FullName: name, Clusters: "0-1", Healthy: "0-1", Revision: 7}},
		},
	}
	return app
}

func version(base int64, app string, revision int64) changev1alpha1.ReleaseVersion {
	return changev1alpha1.ReleaseVersion{
		Revision: base + 10, BaseRevision: base, Hash: fmt.Sprint("hash", base), Commit: strings.Repeat(fmt.Sprint(base), 40),
		Charts: []changev1alpha1.ChartVersion{{Name: "shop", Version: fmt.Sprintf("1.%d.0", base)}}, Applications: map[string]int64{app: revision},
	}
}

// fixture is the base shop, whose stages dev and prod are healthy at revision 2.
type fixture struct {
	base, dev, prod *changev1alpha1.Space
	app             *corev1alpha1.Application // of prod
	Objects
}

func newFixture() *fixture {
	f := &fixture{base: &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop", UID: "shop"}}}
	f.base.Spec.Workflow = &changev1alpha1.SpaceWorkflow{Stages: []changev1alpha1.WorkflowStage{{Name: "dev"}, {Name: "prod"}}}
	f.base.Status.Conditions = []metav1.Condition{newCondition(condition.Ready, "True", condition.ReasonNoTarget, "no target")}
	f.prod, f.app = f.addStage("prod")
	f.dev, _ = f.addStage("dev")
	f.Spaces = append(f.Spaces, f.base)
	return f
}

func (f *fixture) addStage(stage string) (*changev1alpha1.Space, *corev1alpha1.Application) {
	name := "shop-" + stage
	app := healthyApplication(name)
	app.Labels = map[string]string{changev1alpha1.SpaceUIDLabel: name}
	space := &changev1alpha1.Space{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: name, UID: types.UID(name), Labels: map[string]string{changev1alpha1.StageLabel: stage}},
		Spec:       changev1alpha1.SpaceSpec{Upstream: "shop", Target: &corev1alpha1.ApplicationPlacement{}},
		Status: changev1alpha1.SpaceStatus{
			Release: &changev1alpha1.Release{Revision: 12, Hash: "hash2"}, Versions: []changev1alpha1.ReleaseVersion{version(2, name, 7), version(1, name, 6)},
			Objects:  []changev1alpha1.ReleasedObject{{Kind: "Application", Name: name, UID: app.UID}},
			Clusters: changev1alpha1.ClusterCounts{Desired: 2, Healthy: 2},
		},
	}
	setHealth(space, "True", condition.ReasonHealthy, "healthy on 2 clusters")
	f.Spaces, f.Applications = append(f.Spaces, space), append(f.Applications, app)
	return space, app
}

func setHealth(space *changev1alpha1.Space, status metav1.ConditionStatus, reason, message string) {
	space.Status.Conditions = []metav1.Condition{newCondition(condition.Ready, status, reason, message), newCondition(condition.Healthy, status, reason, message)}
}

// addOrder adds an order for revision 3 that is about to enter prod.
func (f *fixture) addOrder(phase changev1alpha1.ChangeOrderPhase, message string) *changev1alpha1.ChangeOrder {
	order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop-3"}, Spec: changev1alpha1.ChangeOrderSpec{Space: "shop"}}
	order.Status = changev1alpha1.ChangeOrderStatus{
		Phase: phase, RevisionNumber: 3, Next: "prod", Conditions: []metav1.Condition{newCondition(condition.Ready, "False", string(phase), message)},
		Stages: []changev1alpha1.StageStatus{{Name: "dev", Spaces: []string{"shop-dev"}}, {Name: "prod", Spaces: []string{"shop-prod"}}},
	}
	f.Orders = append(f.Orders, order)
	f.dev.Status.Versions[0].BaseRevision = 3
	return order
}

// rollOut starts a rollout in prod. Cluster b stays at the previous revision, and cluster a reports onA for the new
// one.
func (f *fixture) rollOut(onA ...corev1alpha1.ComponentReading) {
	status := &f.app.Status
	status.Rollout = &corev1alpha1.ApplicationRollout{Revision: 7, StableRevision: 6, Updated: 1, Healthy: int32(1 - len(onA)), Waiting: 1}
	status.Counts.Healthy = status.Rollout.Healthy
	status.Deliveries.Components = []corev1alpha1.DeliveredComponent{{Clusters: "0", Healthy: "0", Revision: 7}, {Clusters: "1", Healthy: "1", Revision: 6}}
	status.UnhealthyComponents = append(onA, corev1alpha1.ComponentReading{Component: "chart", Cluster: "b", Reason: condition.ReasonWaitingForRollout, Message: "it is not its turn"})
	status.Conditions = []metav1.Condition{newCondition(condition.Ready, "False", condition.ReasonProgressing, "0 of 2 healthy")}
	f.prod.Status.Clusters.Healthy = status.Rollout.Healthy
	setHealth(f.prod, "False", condition.ReasonProgressing, "Application shop-prod: 0 of 2 healthy")
}

var rejected = corev1alpha1.ComponentReading{
	Component: "chart", Cluster: "a", Reason: condition.ReasonUnhealthy, Message: "it is not healthy", Cause: "the label is invalid", CannotApply: true,
}

func lines(rows []Row) (all []string) {
	for _, row := range rows {
		all = append(all, strings.Join(strings.Fields(fmt.Sprintf("%s %s %d %s %d/%d %s %s",
			row.Name, row.Stage, row.Revision, row.Label(), row.Clusters.Healthy, row.Clusters.Desired, row.State, row.Message)), " "))
	}
	return all
}

const (
	dev2  = "shop dev 2 shop-1.2.0 2222222 2/2 "
	dev3  = "shop dev 3 shop-1.2.0 2222222 2/2 Healthy"
	prod2 = "shop prod 2 shop-1.2.0 2222222 2/2 "
)

func TestRowsOfStages(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*fixture)
		want   []string
	}{
		"healthy": {func(*fixture) {}, []string{dev2 + "Healthy", prod2 + "Healthy"}},
		"an invalid commit shows in every stage": {func(f *fixture) {
			f.base.Status.Conditions = append(f.base.Status.Conditions, newCondition(condition.SourceReady, "False", condition.ReasonInvalidSource, "commit 3333333: oops.yaml"))
		}, []string{dev2 + "Blocked commit 3333333: oops.yaml", prod2 + "Blocked commit 3333333: oops.yaml"}},
		"a failure comes before an invalid commit": {func(f *fixture) {
			f.base.Status.Conditions = append(f.base.Status.Conditions, newCondition(condition.SourceReady, "False", condition.ReasonGitFailed, "no access"))
			f.rollOut(rejected)
		}, []string{dev2 + "Blocked no access", "shop prod 2 shop-1.2.0 2222222 0/2 Failed chart on a: the label is invalid; no access"}},
		"a rollout in batches is progress": {func(f *fixture) { f.rollOut() },
			[]string{dev2 + "Healthy", "shop prod 2 shop-1.2.0 2222222 1/2 Progressing chart on b: it is not its turn"}},
		"an automatic rollback shows what runs": {func(f *fixture) {
			f.app.Status.Rollback = &corev1alpha1.ApplicationRollback{FromRevision: 7, ToRevision: 6, Message: "it failed on a"}
			setHealth(f.prod, "False", condition.ReasonUnhealthy, "revision 7 is rolled back to revision 6")
		}, []string{dev2 + "Healthy", "shop prod 1 shop-1.1.0 1111111 2/2 Failed the newest revision was rolled back: it failed on a"}},
		"an approval": {func(f *fixture) { f.addOrder(changev1alpha1.PhaseWaiting, "prod needs 1 approval") },
			[]string{dev3, prod2 + "Waiting revision 3, ChangeOrder shop-3: prod needs 1 approval"}},
		"a conflict": {func(f *fixture) {
			status := &f.addOrder(changev1alpha1.PhaseWaiting, "it is held").Status
			status.Stages[1].Failed, status.Held = 1, []changev1alpha1.HeldSpace{{Space: "shop-prod", Reason: condition.ReasonConflicts, Message: "1 conflict"}}
		}, []string{dev3, prod2 + "Blocked revision 3, ChangeOrder shop-3: 1 conflict"}},
		"an order in an earlier stage": {func(f *fixture) { f.addOrder(changev1alpha1.PhasePromoting, "dev takes it").Status.Next = "dev" },
			[]string{dev3, prod2 + "Healthy revision 3 is not promoted to this stage"}},
		"a change that was rolled back everywhere": {func(f *fixture) {
			f.addOrder(changev1alpha1.PhaseAborted, "dev failed")
			f.dev.Status.Versions[0].BaseRevision = 2
		}, []string{dev2 + "Blocked revision 3, ChangeOrder shop-3: dev failed", prod2 + "Blocked revision 3, ChangeOrder shop-3: dev failed"}},
		"an aborted order of an earlier revision": {func(f *fixture) {
			f.addOrder(changev1alpha1.PhaseAborted, "dev failed")
			f.dev.Status.Versions[0].BaseRevision, f.prod.Status.Versions[0].BaseRevision = 4, 4
		}, []string{"shop dev 4 shop-1.2.0 2222222 2/2 Healthy", "shop prod 4 shop-1.2.0 2222222 2/2 Healthy"}},
		"failed contents are not retried": {func(f *fixture) {
			f.dev.Status.Versions[0].BaseRevision = 3
			f.base.Status.AutomaticOrders = &changev1alpha1.AutomaticOrdersStatus{Contents: "c", FailedContents: []string{"c"}, Message: "publish a fix"}
		}, []string{dev3, prod2 + "Blocked publish a fix"}},
		"a paused base": {func(f *fixture) { f.base.Spec.Paused = true }, []string{dev2 + "Paused Space shop is paused", prod2 + "Paused Space shop is paused"}},
		"a refused release": {func(f *fixture) {
			f.prod.Status.Conditions[0] = newCondition(condition.Ready, "False", condition.ReasonReleaseRefused, "it is too large")
		}, []string{dev2 + "Healthy", prod2 + "Blocked it is too large"}},
		"an invalid stage gives the base a row": {func(f *fixture) {
			f.base.Status.Conditions = append(f.base.Status.Conditions, newCondition(condition.VariantsReady, "False", condition.ReasonInvalidStage, "stage qa is invalid"))
		}, []string{"shop 0 0/0 Blocked stage qa is invalid; no target", dev2 + "Healthy", prod2 + "Healthy"}},
		"the number of a variant is never shown": {func(f *fixture) { f.prod.Status.Versions = nil }, []string{dev2 + "Healthy", "shop prod 0 2/2 Healthy"}},
		"an edit":                                {func(f *fixture) { f.prod.Generation++ }, []string{dev2 + "Healthy", prod2 + "Progressing " + unprocessed.Message}},
		"a deletion":                             {func(f *fixture) { f.prod.DeletionTimestamp = &metav1.Time{} }, []string{dev2 + "Healthy", prod2 + "Deleting"}},
		"upstreams in a cycle": {func(f *fixture) {
			f.Spaces, f.dev.Spec.Upstream, f.prod.Spec.Upstream = f.Spaces[:2], "shop-prod", "shop-dev"
		},
			[]string{"shop-dev dev 2 shop-1.2.0 2222222 2/2 Healthy", "shop-prod prod 2 shop-1.2.0 2222222 2/2 Healthy"}},
		"Applications of Spaces that the user cannot read": {func(f *fixture) { f.Spaces = nil }, []string{"shop-dev 7 2/2 Healthy", "shop-prod 7 2/2 Healthy"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			tc.change(f)
			if diff := cmp.Diff(tc.want, lines(Rows(Deployments(f.Objects)))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestRowsOfOneSpace(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*changev1alpha1.Space)
		want   string
	}{
		"older hub": {func(s *changev1alpha1.Space) { s.Status.Versions = nil }, "shop-prod 12 2/2 Healthy"},
		"undone":    {func(s *changev1alpha1.Space) { s.Status.Release.Restores = 1 }, "shop-prod 2 shop-1.2.0 2222222 2/2 Healthy restores revision 1"},
		"tag":       {func(s *changev1alpha1.Space) { s.Status.Versions[0].Ref = "refs/tags/v2" }, "shop-prod 2 shop-1.2.0 v2@2222222 2/2 Healthy"},
		"paused with a newer revision": {func(s *changev1alpha1.Space) {
			s.Spec.Paused, s.Status.Pause, s.Status.PendingRevision = true, &changev1alpha1.SpacePause{}, 3
			s.Status.Conditions[0] = newCondition(condition.Ready, "False", condition.ReasonPaused, "spec.paused holds it")
		}, "shop-prod 2 shop-1.2.0 2222222 2/2 Paused Space shop-prod is paused, and revision 3 waits"},
		"invalid first commit": {func(s *changev1alpha1.Space) {
			s.Spec.Git, s.Status = &changev1alpha1.GitSource{}, changev1alpha1.SpaceStatus{Conditions: []metav1.Condition{
				newCondition(condition.Ready, "False", condition.ReasonNotPublished, "see SourceReady"), newCondition(condition.SourceReady, "False", condition.ReasonInvalidSource, "oops.yaml"),
			}}
		}, "shop-prod 0 0/0 Blocked oops.yaml"},
		"on the hub, applied in part": {func(s *changev1alpha1.Space) {
			s.Spec.Target.Hub, s.Status.Objects, s.Status.Clusters = true, nil, changev1alpha1.ClusterCounts{}
			setHealth(s, "False", condition.ReasonApplyFailed, "a Secret is forbidden")
		}, "shop-prod 2 shop-1.2.0 2222222 0/0 Failed a Secret is forbidden"},
	} {
		f := newFixture()
		f.prod.Spec.Upstream, f.prod.Labels = "", nil
		tc.change(f.prod)
		if got := lines(Rows(Deployments(Objects{Spaces: f.Spaces[:1], Applications: f.Applications[:1]}))); !slices.Equal(got, []string{tc.want}) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestApplicationVersion(t *testing.T) {
	raw := func(text string) *runtime.RawExtension { return &runtime.RawExtension{Raw: []byte(text)} }
	app := healthyApplication("web")
	app.Spec = corev1alpha1.ApplicationSpec{
		Parameters: raw(`{"image": "web:1"}`),
		Components: []corev1alpha1.ApplicationComponent{
			{Name: "web", Type: "webservice", Properties: raw(`{"image": {"fromParameter": "image"}}`)},
			{Name: "cache", Type: "helm", Properties: raw(`{"chart": "redis", "version": "1.0.0"}`)},
		},
		Overrides: []corev1alpha1.Override{{Components: []corev1alpha1.ComponentOverride{
			{Name: "web", Properties: raw(`{"image": "web:2"}`)}, {Name: "cache", Properties: raw(`{"version": "1.1.0"}`)},
		}}},
	}
	got := applicationRow(app)
	if got.Revision != 7 || got.Chart() != "redis-1.0.0,redis-1.1.0" || !slices.Equal(got.Images, []string{"web:1", "web:2"}) || got.Incomplete == "" {
		t.Errorf("got %+v", got.Version)
	}
	app.Generation, app.Status.ObservedGeneration = 2, 2
	app.Status.Conditions = []metav1.Condition{newCondition(condition.Accepted, "False", "", ""), newCondition(condition.Ready, "False", condition.ReasonInvalidProperties, "port is missing")}
	if got := applicationRow(app); got.Revision != 7 || got.Images != nil || got.State != Blocked || got.Message != "port is missing" {
		t.Errorf("a rejected spec must not be shown as what runs: %+v", got)
	}
}

func TestOnCluster(t *testing.T) {
	for name, tc := range map[string]struct {
		cluster Cluster
		change  func(*fixture)
		want    []string
		warning string
	}{
		"nothing delivered": {cluster: Cluster{Name: "c"}, change: func(*fixture) {}},
		"waiting": {cluster: Cluster{Name: "b"}, change: func(f *fixture) { f.rollOut(rejected) },
			want: []string{"shop prod 1 shop-1.1.0 1111111 0/1 Waiting chart: it is not its turn"}},
		"failed": {cluster: Cluster{Name: "a"}, change: func(f *fixture) { f.rollOut(rejected) },
			want: []string{"shop prod 2 shop-1.2.0 2222222 0/1 Failed chart: the label is invalid"}},
		"updated": {cluster: Cluster{Name: "a"}, change: func(f *fixture) { f.rollOut() }, want: []string{"shop prod 2 shop-1.2.0 2222222 1/1 Healthy"}},
		"unchanged content": {cluster: Cluster{Name: "a"}, change: func(f *fixture) { f.app.Status.Deliveries.Components[0].Revision = 3 },
			want: []string{"shop prod 2 shop-1.2.0 2222222 1/1 Healthy"}},
		"truncated feedback list": {cluster: Cluster{Name: "b"}, change: func(f *fixture) { f.rollOut(); f.app.Status.UnhealthyComponents = nil },
			want: []string{"shop prod 1 shop-1.1.0 1111111 0/1 Waiting the rollout may not have reached the cluster yet"}},
		"unrecorded version": {cluster: Cluster{Name: "b"}, change: func(f *fixture) { f.rollOut(); f.prod.Status.Versions = f.prod.Status.Versions[:1] },
			want: []string{"shop prod 0 0/1 Waiting chart: it is not its turn"}},
		"unreachable": {cluster: Cluster{Name: "a", Unreachable: true}, change: func(*fixture) {},
			want: []string{"shop prod 2 shop-1.2.0 2222222 0/1 Offline the cluster is unreachable"}},
		"no agent yet": {cluster: Cluster{Name: "c"}, change: func(f *fixture) {
			f.app.Status.UnhealthyComponents = []corev1alpha1.ComponentReading{{Component: "chart", Cluster: "c", Reason: dispatch.ReasonAddonNotEnabled, Message: "no agent"}}
		}, want: []string{"shop prod 0 0/1 Blocked chart: no agent"}},
		"standalone Application": {cluster: Cluster{Name: "b"}, change: func(f *fixture) { f.rollOut(); f.Spaces = nil },
			want: []string{"shop-prod 6 0/1 Waiting chart: it is not its turn"}},
		"without a summary": {cluster: Cluster{Name: "a"}, warning: "split the Application",
			change: func(f *fixture) { f.app.Status.Deliveries = &corev1alpha1.ApplicationDeliveries{TooLarge: true} }},
		"without access": {cluster: Cluster{Name: "a"}, change: func(f *fixture) { f.Applications = nil }, warning: "cannot read"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			f.Spaces, f.Applications = []*changev1alpha1.Space{f.base, f.prod}, f.Applications[:1]
			tc.change(f)
			rows, warnings := OnCluster(f.Objects, tc.cluster)
			if diff := cmp.Diff(tc.want, lines(rows)); diff != "" {
				t.Error(diff)
			}
			if got := strings.Join(warnings, "\n"); !strings.Contains(got, tc.warning) || tc.warning == "" && got != "" {
				t.Errorf("warnings: got %q, want %q", got, tc.warning)
			}
		})
	}
}

func TestMatrixStageOrder(t *testing.T) {
	var deployments []Deployment
	for _, stages := range [][]string{{"dev", "prod"}, {""}, {"dev", "qa", "staging", "prod", "prod"}, {"prod", "archive"}} {
		deployment := Deployment{}
		for _, stage := range stages {
			deployment.Rows = append(deployment.Rows, Row{Stage: stage})
		}
		deployments = append(deployments, deployment)
	}
	matrix := NewMatrix(deployments)
	if diff := cmp.Diff([]string{"", "dev", "qa", "staging", "prod", "archive"}, matrix.Stages); diff != "" {
		t.Error(diff)
	}
	var sizes []int
	for _, cell := range matrix.Lines[2].Cells {
		sizes = append(sizes, len(cell))
	}
	if diff := cmp.Diff([]int{0, 1, 1, 1, 2, 0}, sizes); diff != "" {
		t.Error(diff)
	}
}

func TestRevisionsAndLoadsDuringRollout(t *testing.T) {
	f := newFixture()
	f.rollOut(rejected)
	if diff := cmp.Diff(map[string]int64{"a": 2, "b": 1}, Revisions(f.prod, f.app)); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(map[string]int64{"a": 7, "b": 6}, Revisions(nil, f.app)); diff != "" {
		t.Error(diff)
	}
	loads, _ := Loads(f.Applications)
	if diff := cmp.Diff(map[string]Load{"a": {Healthy: 1, Total: 2}, "b": {Healthy: 2, Total: 2}}, loads); diff != "" {
		t.Error(diff)
	}
}
