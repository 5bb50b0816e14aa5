package order

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/querytest"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/courier"
)

// prodGate is a fixture for the gate of stage prod. Its evidence is the Spaces a and b, with one cluster each.
type prodGate struct {
	t          *testing.T
	reconciler *Reconciler
	liveReads  int
	queries    *querytest.Dispatcher
	facts      gate.Facts
	decision   gate.Decision
}

func newProdGate(t *testing.T, stage changev1alpha1.WorkflowStage) *prodGate {
	scheme := runtime.NewScheme()
	if err := errors.Join(clusterv1.Install(scheme), clusterv1beta2.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "all"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{}}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(set, &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "all"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "all"},
	})
	stage.Name = "prod"
	order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "change", UID: "order", Generation: 1}}
	order.Status.Workflow = &changev1alpha1.PinnedWorkflow{}
	order.Status.Workflow.Stages = []changev1alpha1.WorkflowStage{stage}
	g := &prodGate{
		t: t, facts: gate.Facts{Order: order, Spaces: map[string]*changev1alpha1.Space{}, Now: time.Unix(1000, 0)},
		decision: gate.Decision{Next: "prod", Promote: []string{"prod"}, Confirm: true},
	}
	for _, name := range []string{"a", "b"} {
		builder.WithObjects(&clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}})
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{name}}
		space.Status.Objects = []changev1alpha1.ReleasedObject{{Kind: "Application", Name: name, UID: types.UID(name)}}
		g.facts.Spaces[name] = space
		g.decision.Evidence = append(g.decision.Evidence, changev1alpha1.RecordedSpace{Name: name, Health: string(dispatch.Healthy), Since: &metav1.Time{Time: g.facts.Now}})
	}
	// Each owner is healthy on one cluster, which has the owner's UID as its name.
	owners := courier.New()
	owners.OnOwned = func(owner dispatch.Owner) []dispatch.Work { return []dispatch.Work{{Cluster: string(owner.UID)}} }
	owners.OnConfirm = func(owner types.UID) (healthy, others []string) {
		g.liveReads++
		return []string{string(owner)}, nil
	}
	g.queries = querytest.New(t, owners, func() time.Time { return g.facts.Now }, "a", "b")
	g.reconciler = &Reconciler{hubClient: builder.Build(), engine: rollout.New(g.queries, rollout.Options{})}
	return g
}

// after advances the clock and checks whether the clusters confirm.
func (g *prodGate) after(wait time.Duration, confirmed bool) {
	g.t.Helper()
	g.facts.Now = g.facts.Now.Add(wait)
	g.reconciler.trackGate(g.facts, &g.decision)
	if missing, err := g.reconciler.unconfirmed(g.t.Context(), g.facts, &g.decision); err != nil || (missing == "") != confirmed {
		g.t.Fatalf("after %s more: %q, %v, want confirmed %t", wait, missing, err, confirmed)
	}
}

// answer advances the clock, makes the clusters answer, and returns how often the order is enqueued.
func (g *prodGate) answer(wait time.Duration, clusters ...string) (woken int) {
	g.facts.Now = g.facts.Now.Add(wait)
	for _, work := range g.queries.Answer(clusters...) {
		woken += len(g.reconciler.engine.Awaiting(work))
	}
	return woken
}

func TestWaitRequiresFreshAnswers(t *testing.T) {
	for name, tc := range map[string]struct {
		stage      changev1alpha1.WorkflowStage
		generation int64
		age        time.Duration
		confirmed  bool
	}{
		"no wait":                {generation: 1, age: 9 * time.Second, confirmed: true},
		"no wait, an old answer": {generation: 1, age: 10 * time.Second},
		"a soak":                 {stage: changev1alpha1.WorkflowStage{Soak: &metav1.Duration{Duration: time.Hour}}, generation: 1, age: time.Second},
		"an approval":            {stage: changev1alpha1.WorkflowStage{Approvals: 1}, generation: 1, age: time.Second},
		"a manual promotion":     {generation: 2, age: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			g := newProdGate(t, tc.stage)
			g.facts.Order.Generation = tc.generation
			for _, cluster := range []string{"a", "b"} { // for another gate
				if _, err := g.queries.Answers(t.Context(), cluster); err != nil {
					t.Fatal(err)
				}
			}
			g.answer(0, "a", "b")
			g.after(tc.age, tc.confirmed)
			g.answer(time.Second/2, "a", "b")
			g.after(0, true)
		})
	}
}

func TestAnswerExpiry(t *testing.T) {
	begin := func(t *testing.T) *prodGate {
		g := newProdGate(t, changev1alpha1.WorkflowStage{Approvals: 1})
		g.after(0, false)
		if woken := g.answer(20*time.Second, "a"); woken > 0 || g.queries.Asked.Load() != 2 {
			t.Fatalf("%d clusters are queried concurrently, and the first answer wakes the order %d times", g.queries.Asked.Load(), woken)
		}
		return g
	}
	t.Run("answers are minutes apart", func(t *testing.T) {
		g := begin(t)
		g.after(2*time.Minute, false)
		if woken := g.answer(2*time.Minute, "b"); woken != 1 || g.liveReads > 0 {
			t.Errorf("woken %d times, after %d live reads", woken, g.liveReads)
		}
		g.after(30*time.Second, true)
		if g.queries.Asked.Load() != 2 || g.liveReads != 2 {
			t.Errorf("%d queries and %d live reads for two clusters", g.queries.Asked.Load(), g.liveReads)
		}
		g.after(0, false) // the next Spaces of the stage
	})
	for name, expire := range map[string]func(*prodGate){
		"five minutes pass":     func(g *prodGate) { g.facts.Now = g.facts.Now.Add(5 * time.Minute) },
		"the gate closes":       func(g *prodGate) { g.reconciler.trackGate(g.facts, &gate.Decision{Next: "prod"}) },
		"it is approved again":  func(g *prodGate) { g.facts.Order.Generation++ },
		"the soak begins again": func(g *prodGate) { g.decision.Evidence[1].Since = &metav1.Time{Time: g.facts.Now} },
	} {
		t.Run(name, func(t *testing.T) {
			g := begin(t)
			expire(g)
			g.answer(0, "b")
			g.after(0, false)
			g.answer(20*time.Second, "a", "b")
			g.after(0, true)
		})
	}
}
