package application

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/courier"
)

func TestIncrementalTallyMatchesFullTally(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	phases := []rollout.Phase{rollout.Waiting, rollout.Progressing, rollout.Succeeded, rollout.Failed, rollout.Offline, rollout.Blocked}
	samples := []dispatch.Feedback{
		newFeedback(dispatch.Healthy, condition.ReasonHealthy), newFeedback(dispatch.Unhealthy, condition.ReasonProgressing),
		newFeedback(dispatch.Unknown, condition.ReasonWaitingForRollout), newFeedback(dispatch.Unknown, condition.ReasonClaimed),
		newFeedback(dispatch.Unknown, dispatch.ReasonAgentOutdated), newFeedback(dispatch.Unknown, condition.ReasonWaitingForDependency),
	}
	result := reconcileResult{clusters: 30}
	for i := range result.clusters {
		name := fmt.Sprintf("c%02d", i)
		result.progress.Members = append(result.progress.Members, rollout.Member{Cluster: name, Phase: rollout.Succeeded})
		result.progress.Standings = append(result.progress.Standings, statusOn(name, "web", samples[0]), statusOn(name, "db", samples[0]))
	}
	updated := newTally(result.progress)
	status := func(tally *tally) corev1alpha1.ApplicationStatus {
		result.tally = tally
		next := nextStatus(&corev1alpha1.Application{}, result)
		for i := range next.Conditions {
			next.Conditions[i].LastTransitionTime = metav1.Time{}
		}
		return next
	}
	for step := range 200 {
		i := random.IntN(result.clusters)
		member, statuses := &result.progress.Members[i], result.progress.Standings[2*i:2*i+2]
		member.Phase = phases[random.IntN(len(phases))]
		for n := range statuses {
			statuses[n].Reading, statuses[n].Blocked = samples[random.IntN(len(samples))], member.Phase == rollout.Blocked
		}
		updated.set(member.Cluster, member.Phase, statuses)
		if diff := cmp.Diff(status(nil), status(updated)); diff != "" {
			t.Fatalf("step %d (-new +updated):\n%s", step, diff)
		}
	}
}

func TestStatusReportsBlockedCluster(t *testing.T) {
	blocked := statusOn("b", "web", newFeedback(dispatch.Unknown, "Missing"))
	blocked.Blocked = true
	next := nextStatus(&corev1alpha1.Application{}, reconcileResult{clusters: 2, revision: 3, progress: rollout.Progress{
		Members:   []rollout.Member{{Cluster: "a", Phase: rollout.Succeeded}, {Cluster: "b", Phase: rollout.Blocked}},
		Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Healthy, condition.ReasonHealthy)), blocked},
	}})
	if want := (corev1alpha1.ApplicationRollout{Revision: 3, StableRevision: 3, Updated: 1, Healthy: 1, Waiting: 1}); !cmp.Equal(*next.Rollout, want) {
		t.Errorf("the rollout is %+v", *next.Rollout)
	}
	for _, typ := range []string{condition.Ready, condition.RolledOut, condition.Dispatched} {
		got := meta.FindStatusCondition(next.Conditions, typ)
		if got.Status != metav1.ConditionFalse || got.Reason != "Missing" || typ != condition.Dispatched && !strings.Contains(got.Message, "web on b: says Missing") {
			t.Errorf("got %+v", got)
		}
	}
}

// A deadline and the delayed write of a status are requeues, which must not read the whole fleet either.
func TestWavesAndRequeuesAreIncremental(t *testing.T) {
	s := newShop(t)
	key := client.ObjectKeyFromObject(s.rollOut())
	s.dispatcher.Sick["a"] = true
	s.edit(func(app *corev1alpha1.Application) {
		setImage("b")(app)
		app.Spec.Placement.RolloutStrategy.Progressive.ProgressDeadline = "10m"
	})
	s.reconcile()
	s.dispatcher.Sick["a"], s.dispatcher.Reads = false, 0
	s.engine.Notice(key, rollout.Change{Cluster: "a", Work: "component"})
	result, err := s.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
	if err != nil || result.RequeueAfter != time.Second {
		t.Fatalf("the counts are not delayed: %+v, %v", result, err)
	}
	if app, log := s.reconcile(); log != "+b/store-front" || s.dispatcher.Reads != 3 || app.Status.Rollout.Healthy != 1 { // a, a from the API server, b
		t.Errorf("%q with %d reads, and %+v", log, s.dispatcher.Reads, app.Status.Rollout)
	}
	s.dispatcher.Sick["b"], s.now = true, s.now.Add(10*time.Minute)
	app, _ := s.reconcile()
	if got := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut); got.Reason != condition.ReasonTooManyFailures {
		t.Errorf("after the deadline: %+v", got)
	}
}

// cachedApplication serves one Application as cheaply as an informer does. The fake client would hide the cost of a reconcile.
type cachedApplication struct {
	client.Client
	app *corev1alpha1.Application
}

func (c *cachedApplication) Get(ctx context.Context, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
	if app, ok := into.(*corev1alpha1.Application); ok && c.app != nil {
		c.app.DeepCopyInto(app)
		return nil
	}
	return c.Client.Get(ctx, key, into, options...)
}

// BenchmarkFeedback reports the processor time of one feedback event during a rollout. Each cluster reports three times, as OCM's work
// agent does, and is healthy the third time. The time at 1,000 clusters should be at most twice that at 100. Delivery and status writes
// cost next to nothing here, which makes the ratio worse than on a real hub.
func BenchmarkFeedback(b *testing.B) {
	deadline := clusterv1alpha1.RolloutConfig{ProgressDeadline: "10m"}
	for _, tc := range []struct {
		name     string
		strategy *clusterv1alpha1.RolloutStrategy
	}{
		{"none", nil},
		{"deadline", &clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.All, All: &clusterv1alpha1.RolloutAll{RolloutConfig: deadline}}},
		{"waves", &clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{
			RolloutConfig: deadline, MaxConcurrency: intstr.FromString("10%"),
		}}},
	} {
		for _, components := range []int{1, 100} {
			for _, clusters := range []int{100, 1000} {
				b.Run(fmt.Sprintf("strategy=%s/components=%d/clusters=%d", tc.name, components, clusters), func(b *testing.B) {
					benchmarkFeedback(b, tc.strategy, components, clusters)
				})
			}
		}
	}
}

func benchmarkFeedback(b *testing.B, strategy *clusterv1alpha1.RolloutStrategy, components, clusters int) {
	app := applicationWith("web")
	for i := 1; i < components; i++ {
		app.Spec.Components = append(app.Spec.Components, app.Spec.Components[0])
		app.Spec.Components[i].Name = fmt.Sprint("part-", i)
	}
	app.Spec.Placement.ClusterSelector = &metav1.LabelSelector{}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "global"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{}}
	objects := []client.Object{app, set, componentDefinition("web", webSource), &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "global"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "global"},
	}}
	names := make([]string, clusters)
	for i := range names {
		names[i] = fmt.Sprintf("cluster-%04d", i)
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: names[i]}}
		cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
		objects = append(objects, cluster)
	}
	s := &shop{Reconciler: hubWith(b, objects...), t: b, dispatcher: courier.New(), now: time.Unix(1_000_000, 0)}
	cached := &cachedApplication{Client: s.hubClient}
	s.hubClient = cached
	s.start()
	s.reconcile()

	request, used, events := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(app)}, time.Duration(0), 0
	for round := 0; b.Loop(); round++ {
		for _, name := range names {
			s.dispatcher.Sick[name] = true
		}
		s.edit(func(app *corev1alpha1.Application) {
			setImage(fmt.Sprint(round))(app)
			app.Spec.Placement.RolloutStrategy = strategy
		})
		cached.app, _ = s.reconcile()
		runtime.GC()
		used -= processorTime(b)
		for _, name := range names {
			for report := range 3 {
				s.dispatcher.Sick[name] = report < 2
				s.engine.Notice(request.NamespacedName, rollout.Change{Cluster: name, Work: "component"})
				if _, err := s.Reconcile(b.Context(), request); err != nil {
					b.Fatal(err)
				}
			}
		}
		used, events, cached.app = used+processorTime(b), events+3*clusters, nil
		if app, _ := s.reconcile(); int(app.Status.Rollout.Healthy) != clusters {
			b.Fatalf("the rollout ends at %+v", app.Status.Rollout)
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(used.Microseconds())/float64(events), "cpu-µs/event")
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
