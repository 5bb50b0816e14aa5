package rollout

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// departureFixture is an owner that is healthy on all clusters and then selects fewer. Its policy stands in for the
// owner's status.
type departureFixture struct {
	*rollFixture
	policy Policy
	// liveError is returned by SelectLive.
	liveError error
}

func newDepartureFixture(t *testing.T, clusters string) *departureFixture {
	f := &departureFixture{rollFixture: newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, clusters)}
	f.reconcile(clusters)
	f.fake.Take()
	return f
}

func (f *departureFixture) tryReconcile(clusters string) (Left, error) {
	f.t.Helper()
	works, err := f.Works(f.t.Context(), shop)
	if err != nil {
		f.t.Fatal(err)
	}
	selected := strings.Fields(clusters)
	plan := Plan{Owner: shop, Revision: "1", Objects: web(f.t, "1"), Fleet: f.fleet, Members: Selection{Clusters: selected}.Members()}
	progress, err := f.Roll(f.t.Context(), plan, works)
	if err != nil {
		f.t.Fatal(err)
	}
	f.policy.Members = progress.Members
	left, err := f.Remove(f.t.Context(), Removal{
		Owner: shop.UID, Works: works, Wanted: progress.Wanted, Fleet: f.fleet, Policy: f.policy, IsCurrent: isCurrent,
		SelectLive: func(context.Context) (Fleet, sets.Set[string], error) {
			return f.fleet, sets.New(selected...), f.liveError
		},
	})
	f.policy.Pending = left.Pending
	return left, err
}

func (f *departureFixture) reconcile(clusters string) Left {
	f.t.Helper()
	left, err := f.tryReconcile(clusters)
	if err != nil {
		f.t.Fatal(err)
	}
	return left
}

// after reconciles before and after a wait, and checks the deletions.
func (f *departureFixture) after(wait time.Duration, clusters string, log ...string) Left {
	f.t.Helper()
	f.reconcile(clusters)
	f.now = f.now.Add(wait)
	left := f.reconcile(clusters)
	f.want("with "+clusters, log...)
	return left
}

func (f *departureFixture) confirm(clusters ...string) {
	f.policy.Confirmed = append(f.policy.Confirmed, corev1alpha1.ClusterRemoval{ID: f.policy.Pending.ID, Clusters: clusters})
}

func TestRemovalFollowsStrategy(t *testing.T) {
	f := newDepartureFixture(t, "a b c d e f")
	f.policy.Strategy = progressive("2", "0", 10*time.Minute)
	f.after(time.Hour, "a b c d e f")
	f.after(settle, "a", "-b/web", "-c/web")
	f.after(time.Hour, "a") // they are not gone yet
	f.fake.Finish()
	if left := f.after(9*time.Minute, "a"); !left.Next.Equal(f.now.Add(time.Minute)) {
		t.Errorf("Next = %s, want in a minute", left.Next)
	}
	f.after(time.Minute, "a", "-d/web", "-e/web")
	f.fake.Finish()
	f.restart()
	f.after(9*time.Minute, "a")
	f.after(time.Minute, "a", "-f/web")
}

func TestRemovalWaitsForSelectedClusters(t *testing.T) {
	f := newDepartureFixture(t, "a")
	f.policy.Strategy = progressive("1", "0", 0)
	f.join("b")
	f.fake.Sick["b"] = true
	f.after(time.Hour, "b", "+b/web")
	f.fake.Late = true
	f.after(time.Hour, "b")
	f.fake.Sick["b"] = false
	f.after(0, "b", "-a/web")
}

func TestBatchSizes(t *testing.T) {
	members := []Member{{Group: Group{Index: 0}}, {Group: Group{Index: 1}}, {Group: Group{Index: 1}}}
	for want, strategy := range map[int]clusterv1alpha1.RolloutStrategy{
		0: {}, 2: {Type: clusterv1alpha1.ProgressivePerGroup}, 3: progressive("25%", "0", 0), 10: {Type: clusterv1alpha1.Progressive},
	} {
		if got := (Policy{Strategy: strategy, Members: members}).batchSize(10); got != want {
			t.Errorf("%+v: got %d, want %d", strategy, got, want)
		}
	}
}

func TestHeldRemovalIsReported(t *testing.T) {
	for _, held := range []*Problem{HeldBy(true, nil), HeldBy(false, map[string]string{corev1alpha1.HoldRemovalAnnotation: "freeze"})} {
		f := newDepartureFixture(t, "a b")
		f.policy.Held = held
		if left := f.after(time.Hour, "a"); len(left.Leaving) != 1 || left.Leaving[0].Problem != *held {
			t.Errorf("got %+v, want %+v", left, held)
		}
		f.policy.Held = HeldBy(false, nil)
		f.after(0, "a", "-b/web")
	}
}

func TestExceeds(t *testing.T) {
	for _, test := range []struct {
		emptied, total int
		limit          string
		want           bool
	}{{1, 10, "10%", false}, {1, 9, "10%", true}, {2, 10, "10%", true}, {2, 2, "2", false}, {1, 50, "0", true}, {5, 5, "100%", false}, {1, 5, "few", true}} {
		if got := Exceeds(test.emptied, test.total, intstr.Parse(test.limit)); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

func TestConfirmationIsScopedAndSingleUse(t *testing.T) {
	f := newDepartureFixture(t, "a b c d e")
	f.policy.Limit = ptr.To(intstr.FromInt32(1))
	f.after(settle, "a b c d", "-e/web")
	f.fake.Finish()
	left := f.after(time.Hour, "a b")
	if !slices.Equal(left.Pending.Clusters, []string{"c", "d"}) || left.Leaving[0].Reason != condition.ReasonConfirmationRequired {
		t.Fatalf("got %+v", left)
	}
	f.confirm("c")
	f.after(0, "a b", "-c/web")
	f.fake.Finish()
	f.restart()
	f.after(time.Hour, "a b") // d alone is within the limit, and was not confirmed
	f.confirm("d")
	f.after(time.Hour, "a", "-d/web") // b has left after the confirmation
	f.fake.Finish()
	if left := f.after(0, "a b c d", "+c/web", "+d/web"); left.Pending != nil {
		t.Errorf("%+v is still pending", left.Pending)
	}
	f.after(time.Hour, "a b")
}

// Unreachable clusters would be emptied one by one as they return.
func TestUnavailableClustersCountTowardTheLimit(t *testing.T) {
	f := newDepartureFixture(t, "a b c")
	f.policy.Limit = ptr.To(intstr.FromInt32(1))
	f.join("c", "down")
	if left := f.after(time.Hour, "a"); !slices.Equal(left.Pending.Clusters, []string{"b"}) {
		t.Errorf("got %+v", left.Pending)
	}
}

// With a limit of 0, a cluster is emptied only after a confirmation that was given since it last left.
func TestRemovalRequiresConfirmation(t *testing.T) {
	names := strings.Fields("b c d e")
	emptied := 0
	for seed := range uint64(20) {
		random, f := rand.New(rand.NewPCG(seed, 0)), newDepartureFixture(t, "a b c d e")
		f.policy.Limit = &intstr.IntOrString{}
		selected, confirmed := sets.New(names...).Insert("a"), sets.New[string]()
		for range 100 {
			switch name := names[random.IntN(len(names))]; random.IntN(6) {
			case 0:
				selected.Insert(name)
				confirmed.Delete(name)
			case 1, 2:
				selected.Delete(name)
			case 3:
				if pending := f.policy.Pending; pending != nil && slices.Contains(pending.Clusters, name) {
					f.confirm(name)
					confirmed.Insert(name)
				}
			case 4:
				f.restart()
			case 5:
				f.fake.Finish()
			}
			f.now = f.now.Add(settle)
			f.reconcile(strings.Join(sets.List(selected), " "))
			for _, entry := range strings.Fields(f.fake.Take()) {
				if cluster, isDeletion := strings.CutPrefix(strings.TrimSuffix(entry, "/web"), "-"); isDeletion {
					if emptied++; !confirmed.Has(cluster) {
						t.Fatalf("seed %d: %s is emptied without confirmation", seed, cluster)
					}
				}
			}
		}
	}
	if emptied == 0 {
		t.Error("no cluster was ever emptied")
	}
}

func TestFailedListDeletesNothing(t *testing.T) {
	f := newDepartureFixture(t, "a b")
	f.reconcile("a")
	f.now, f.liveError = f.now.Add(settle), errors.New("the API server is unreachable")
	if _, err := f.tryReconcile("a"); !errors.Is(err, f.liveError) {
		t.Errorf("got %v", err)
	}
	f.want("the listing has failed")
}

func TestDeniedDeletionIsRetried(t *testing.T) {
	f := newDepartureFixture(t, "a b")
	f.reconcile("a")
	f.now, f.fake.WithdrawError = f.now.Add(settle), errors.New("denied")
	if left, err := f.tryReconcile("a"); err == nil || len(left.Leaving) != 1 {
		t.Errorf("got %+v, %v", left, err)
	}
	f.fake.WithdrawError = nil
	f.after(0, "a", "-b/web")
}
