package rollout

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
)

const hubDeadline = 10 * time.Minute

// feedbackFleet runs an engine against real ManifestWorks whose feedback the test controls.
type feedbackFleet struct {
	dispatch.Dispatcher
	t        *testing.T
	engine   *Engine
	now      time.Time
	plan     Plan
	progress Progress
	mutex    sync.Mutex
	works    map[[2]string]*workv1.ManifestWork
	// feedback is "false" or "absent" for a cluster, or for a cluster/object, that is not healthy.
	feedback map[string]string
}

func newFeedbackFleet(t *testing.T, strategy clusterv1alpha1.RolloutStrategy, clusters string) *feedbackFleet {
	f := &feedbackFleet{t: t, now: time.Unix(1e9, 0), works: map[[2]string]*workv1.ManifestWork{}, feedback: map[string]string{}}
	f.plan = Plan{Owner: shop, Revision: "1", Objects: web(t, "1"), Strategy: strategy, Fleet: Fleet{Clusters: map[string]*clusterv1.ManagedCluster{}}}
	for _, name := range strings.Fields(clusters) {
		cluster := member(name)
		cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: capability.CrashDetection}}
		f.plan.Fleet.Clusters[name], f.plan.Members = cluster, append(f.plan.Members, Member{Cluster: name})
	}
	f.engine = New(f, Options{Now: func() time.Time { return f.now }})
	return f
}

func (f *feedbackFleet) EnsureNamespace(context.Context, string, string) error { return nil }

func (f *feedbackFleet) Answers(context.Context, string) (bool, error) { return true, nil }

func (f *feedbackFleet) Deliver(_ context.Context, d dispatch.Delivery) error {
	packed, err := dispatch.Pack(d, dispatch.Terms{}, 1)
	if err != nil {
		return err
	}
	work := &workv1.ManifestWork{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(packed.Object, work); err != nil {
		return err
	}
	_, name, _ := strings.Cut(d.Content.Describe(), "/")
	applied := metav1.Condition{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(f.now)}
	work.Status.Conditions = []metav1.Condition{applied}
	work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{{
		ResourceMeta: workv1.ManifestResourceMeta{Kind: "ConfigMap", Namespace: "shop", Name: name},
		Conditions:   []metav1.Condition{applied, {Type: workv1.ManifestAvailable, Status: metav1.ConditionTrue}},
	}}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.works[[2]string{d.Cluster, work.Name}] = work
	return nil
}

func (f *feedbackFleet) Read(_ context.Context, d dispatch.Delivery) (dispatch.Feedback, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	work := f.works[[2]string{d.Cluster, d.Content.WorkName()}].DeepCopy()
	if work != nil {
		manifest := &work.Status.ResourceStatus.Manifests[0]
		if feedback := f.feedback[d.Cluster] + f.feedback[d.Cluster+"/"+manifest.ResourceMeta.Name]; feedback != "absent" {
			manifest.StatusFeedbacks.Values = []workv1.FeedbackValue{{
				Name: dispatch.FeedbackName(dispatch.Revision(work)), Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: ptr.To(feedback == "")},
			}}
		}
	}
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	addon.Status.Conditions = []metav1.Condition{{Type: addonv1alpha1.ManagedClusterAddOnConditionAvailable, Status: metav1.ConditionTrue}}
	return dispatch.Read(d, dispatch.Source{Work: work, Cluster: f.plan.Fleet.Clusters[d.Cluster], Addon: addon, Now: f.now, ProgressDeadline: hubDeadline}), nil
}

func (f *feedbackFleet) ReadLive(ctx context.Context, d dispatch.Delivery) (dispatch.Feedback, error) {
	return f.Read(ctx, d)
}

func (f *feedbackFleet) Owned(context.Context, dispatch.Owner) ([]dispatch.Work, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	var works []dispatch.Work
	for _, work := range f.works {
		works = append(works, dispatch.Work{Cluster: work.Namespace, Name: work.Name, Annotations: work.Annotations})
	}
	return works, nil
}

// after advances the clock, reconciles, and checks the first letters of the phases.
func (f *feedbackFleet) after(elapsed time.Duration, want string) {
	f.t.Helper()
	f.now = f.now.Add(elapsed)
	works, err := f.engine.Works(f.t.Context(), shop)
	if err == nil {
		f.progress, err = f.engine.Roll(f.t.Context(), f.plan, works)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	f.check(want)
}

func (f *feedbackFleet) check(want string) {
	f.t.Helper()
	got := ""
	for _, member := range f.progress.Members {
		got += string(member.Phase[0])
	}
	if got != want {
		f.t.Fatalf("the phases are %s, want %s: %+v", got, want, f.progress.Standings)
	}
}

// report changes the feedback of a cluster or of one of its objects, and reconciles.
func (f *feedbackFleet) report(key, feedback, want string) {
	f.t.Helper()
	f.feedback[key] = feedback
	f.after(0, want)
}

func withDeadline(strategy clusterv1alpha1.RolloutStrategy, deadline time.Duration) clusterv1alpha1.RolloutStrategy {
	strategy.Progressive.ProgressDeadline = deadline.String()
	return strategy
}

// deadlines are the strategies with each kind of deadline.
var deadlines = map[time.Duration]clusterv1alpha1.RolloutStrategy{
	hubDeadline:      progressive("1", "0", 0),
	2 * time.Minute:  withDeadline(progressive("1", "0", 0), 2*time.Minute),
	30 * time.Minute: withDeadline(progressive("1", "0", 0), 30*time.Minute),
}

func TestDeadlineStartsAtHealthLoss(t *testing.T) {
	for deadline, strategy := range deadlines {
		t.Run(deadline.String(), func(t *testing.T) {
			f := newFeedbackFleet(t, strategy, "a")
			f.after(0, "P")
			f.after(time.Second, "S")
			for range 2 { // each gap has the whole deadline
				f.after(time.Hour, "S")
				f.report("a", "false", "P")
				if want := f.now.Add(deadline); !f.progress.Due.Equal(want) {
					t.Errorf("the next reconcile is due at %s, want %s", f.progress.Due, want)
				}
				f.after(deadline-time.Second, "P")
				f.report("a", "", "S")
			}
			f.report("a", "false", "P")
			f.after(deadline, "F")
			f.report("a", "", "S")

			t.Log("the health of an earlier revision does not count")
			f.plan.Revision, f.plan.Objects = "2", web(t, "2")
			f.report("a", "absent", "P")
			f.now = f.now.Add(deadline)
			f.report("a", "false", "F")
		})
	}
}

func TestWithheldHealthBlocksWithoutFailing(t *testing.T) {
	f := newFeedbackFleet(t, withDeadline(progressive("1", "0", time.Hour), time.Minute), "a b")
	f.after(0, "PW")
	f.after(time.Second, "SW")
	f.after(30*time.Minute, "SW")
	f.report("a", "absent", "PW")
	f.after(24*time.Hour, "PW")
	f.report("a", "", "SW")
	f.after(time.Hour-time.Second, "SW")
	f.after(time.Second, "SP")

	t.Log("a revision that has never been healthy still fails")
	f.report("b", "absent", "SP")
	f.after(time.Minute, "SF")
}

// restart discards all state except the owner's status.
func (f *feedbackFleet) restart() {
	f.plan.LastStatus = LastStatus{Revision: f.plan.Revision, OthersWereHealthy: true}
	for _, status := range f.progress.Standings {
		if status.Reading.State != dispatch.Healthy {
			f.plan.LastStatus.Unhealthy = append(f.plan.LastStatus.Unhealthy, status)
		}
	}
	f.engine = New(f, f.engine.options)
}

func TestRestartPreservesFailureState(t *testing.T) {
	for deadline, strategy := range deadlines {
		t.Run(deadline.String(), func(t *testing.T) {
			f := newFeedbackFleet(t, strategy, "a")
			f.after(0, "P")
			f.report("a", "false", "P")
			f.restart()
			f.after(deadline, "F") // it has never been healthy
			f.restart()
			f.after(0, "F")
			f.report("a", "", "S")

			f.restart()
			f.feedback["a"] = "false" // while the hub is down
			f.after(time.Hour, "P")
			f.restart()
			f.after(time.Hour, "P") // this may be another gap
			f.after(deadline, "F")
			before := f.progress.Standings[0].Reading.Message
			f.restart()
			f.after(0, "F")
			if after := f.progress.Standings[0].Reading.Message; after != before {
				t.Errorf("the message changes from %q to %q", before, after)
			}

			f.report("a", "", "S")
			f.report("a", "absent", "P")
			f.restart()
			f.after(time.Hour, "P")
			f.after(time.Hour, "P")
		})
	}
}

func TestWorkNewerThanStatusHasNoHistory(t *testing.T) {
	f := newFeedbackFleet(t, clusterv1alpha1.RolloutStrategy{}, "a")
	f.after(0, "P")
	f.after(0, "S")
	f.plan.Revision, f.plan.Objects = "2", web(t, "2")
	f.report("a", "false", "P")
	f.restart()
	f.plan.LastStatus = LastStatus{Revision: "1", OthersWereHealthy: true}
	f.after(hubDeadline, "F")
}

func TestGapPausesMinSuccessTime(t *testing.T) {
	for claim, left := range map[string]time.Duration{capability.CrashDetection: 20 * time.Minute, capability.Helm: time.Hour} {
		t.Run(claim, func(t *testing.T) {
			f := newFeedbackFleet(t, progressive("1", "0", time.Hour), "a b")
			f.plan.Fleet.Clusters["a"].Status.ClusterClaims[0].Value = claim
			f.after(0, "PW")
			f.after(0, "SW")
			f.after(40*time.Minute, "SW")
			for range 6 { // a node pool is drained
				f.report("a", "false", "PW")
				if recovering := f.progress.Recovering == 1; recovering != (claim == capability.CrashDetection) {
					t.Fatalf("%d clusters are recovering", f.progress.Recovering)
				}
				f.after(time.Minute, "PW")
				f.report("a", "", "SW")
			}
			f.after(left-time.Second, "SW")
			f.after(time.Second, "SP")
		})
	}
}

func TestFlappingClusterRestartsSoak(t *testing.T) {
	for _, cycle := range [][2]time.Duration{{time.Minute, time.Minute}, {2 * time.Second, time.Second}, {10 * time.Minute, 9 * time.Minute}} {
		f := newFeedbackFleet(t, progressive("1", "0", 5*cycle[0]), "a b")
		f.after(0, "PW")
		f.after(0, "SW")
		for range 100 {
			f.after(cycle[0], "SW")
			f.report("a", "false", "PW")
			f.after(cycle[1], "PW")
			f.report("a", "", "SW")
		}
		f.after(5*cycle[0], "SP")
	}
}

func TestGapBlocksAdmission(t *testing.T) {
	for maxFailures, want := range map[string]string{"0": "PSW", "1": "PSP"} {
		f := newFeedbackFleet(t, progressive("2", maxFailures, time.Minute), "a b c")
		f.after(0, "PPW")
		f.after(0, "SSW")
		f.report("a", "false", "PSW")
		f.after(time.Minute, want)
		if f.progress.Stopped || TooManyFailures(f.plan.Strategy, f.progress.Members) {
			t.Error("the rollout has failed")
		}
	}
}

func TestGapDeadlinesArePerObject(t *testing.T) {
	f := newFeedbackFleet(t, withDeadline(progressive("1", "0", 0), time.Minute), "a")
	objects := func(value string) []Object {
		return []Object{object(t, "db", "1"), object(t, "cache", value), object(t, "web", value, "db")}
	}
	f.plan.Objects = objects("1")
	f.after(0, "P")
	f.after(0, "P")
	f.after(0, "S")
	f.after(time.Hour, "S")

	t.Log("a dependent waits for as long as the health of an unchanged object is withheld")
	f.plan.Revision, f.plan.Objects = "2", objects("2")
	f.report("a/db", "absent", "P")
	f.after(0, "P")
	f.after(time.Hour, "P")
	f.report("a/db", "", "P")
	f.after(0, "S")

	t.Log("a changed object fails in time, although another one is in a gap")
	f.plan.Revision, f.plan.Objects = "3", objects("3")
	f.report("a/cache", "false", "P")
	f.after(50*time.Second, "P")
	f.report("a/db", "false", "P")
	f.after(10*time.Second, "F")
}

func TestUpdateProgressFollowsAGap(t *testing.T) {
	f := newFeedbackFleet(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	f.after(0, "PP")
	f.after(time.Hour, "SS")
	update := func(want string, recovering int, changes ...Change) {
		t.Helper()
		if handled, err := f.engine.UpdateProgress(t.Context(), f.plan, &f.progress, changes); !handled || err != nil || f.progress.Recovering != recovering {
			t.Fatalf("handled: %t, with %d recovering: %v", handled, f.progress.Recovering, err)
		}
		f.check(want)
	}
	f.feedback["a"] = "false"
	update("PS", 1, Change{Cluster: "a", Work: nameOf("web")})
	f.now = f.progress.Due
	update("FS", 0)
}
