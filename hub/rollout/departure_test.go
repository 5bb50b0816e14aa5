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

// shrinking is an owner that is healthy on all of its clusters, and then selects fewer. Its policy holds what its status would.
type shrinking struct {
	*waves
	policy Policy
	// liveError is what reading the selection from the API fails with.
	liveError error
}

func newShrinking(t *testing.T, clusters string) *shrinking {
	s := &shrinking{waves: newWaves(t, clusterv1alpha1.RolloutStrategy{}, clusters)}
	s.selects(clusters)
	s.by.Take()
	return s
}

func (s *shrinking) try(clusters string) (Left, error) {
	s.t.Helper()
	works, err := s.Works(s.t.Context(), shop)
	if err != nil {
		s.t.Fatal(err)
	}
	selected := strings.Fields(clusters)
	plan := Plan{Owner: shop, Revision: "1", Objects: web(s.t, "1"), Fleet: s.fleet, Members: Selection{Clusters: selected}.Members()}
	progress, err := s.Roll(s.t.Context(), plan, works)
	if err != nil {
		s.t.Fatal(err)
	}
	s.policy.Members = progress.Members
	left, err := s.Remove(s.t.Context(), Removal{
		Owner: shop.UID, Works: works, Wanted: progress.Wanted, Fleet: s.fleet, Policy: s.policy, IsCurrent: isCurrent,
		SelectLive: func(context.Context) (Fleet, sets.Set[string], error) {
			return s.fleet, sets.New(selected...), s.liveError
		},
	})
	s.policy.Pending = left.Pending
	return left, err
}

func (s *shrinking) selects(clusters string) Left {
	s.t.Helper()
	left, err := s.try(clusters)
	if err != nil {
		s.t.Fatal(err)
	}
	return left
}

// after reconciles now and after a time, and checks what was deleted.
func (s *shrinking) after(wait time.Duration, clusters string, log ...string) Left {
	s.t.Helper()
	s.selects(clusters)
	s.now = s.now.Add(wait)
	left := s.selects(clusters)
	s.want("with "+clusters, log...)
	return left
}

func (s *shrinking) confirm(clusters ...string) {
	s.policy.Confirmed = append(s.policy.Confirmed, corev1alpha1.ClusterRemoval{ID: s.policy.Pending.ID, Clusters: clusters})
}

func TestRemovalFollowsTheStrategy(t *testing.T) {
	s := newShrinking(t, "a b c d e f")
	s.policy.Strategy = progressive("2", "0", 10*time.Minute)
	s.after(time.Hour, "a b c d e f")
	s.after(settle, "a", "-b/web", "-c/web")
	s.after(time.Hour, "a") // they are not gone yet
	s.by.Finish()
	if left := s.after(9*time.Minute, "a"); !left.Next.Equal(s.now.Add(time.Minute)) {
		t.Errorf("it continues at %s, want in a minute", left.Next)
	}
	s.after(time.Minute, "a", "-d/web", "-e/web")
	s.by.Finish()
	s.restart()
	s.after(9*time.Minute, "a")
	s.after(time.Minute, "a", "-f/web")
}

func TestRemovalWaitsForTheSelectedClusters(t *testing.T) {
	s := newShrinking(t, "a")
	s.policy.Strategy = progressive("1", "0", 0)
	s.join("b")
	s.by.Sick["b"] = true
	s.after(time.Hour, "b", "+b/web")
	s.by.Late = true
	s.after(time.Hour, "b")
	s.by.Sick["b"] = false
	s.after(0, "b", "-a/web")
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

func TestAHeldRemovalIsReported(t *testing.T) {
	for _, held := range []*Problem{HeldBy(true, nil), HeldBy(false, map[string]string{corev1alpha1.HoldRemovalAnnotation: "freeze"})} {
		s := newShrinking(t, "a b")
		s.policy.Held = held
		if left := s.after(time.Hour, "a"); len(left.Leaving) != 1 || left.Leaving[0].Problem != *held {
			t.Errorf("got %+v, want %+v", left, held)
		}
		s.policy.Held = HeldBy(false, nil)
		s.after(0, "a", "-b/web")
	}
}

func TestExceeds(t *testing.T) {
	for _, row := range []struct {
		emptied, of int
		limit       string
		want        bool
	}{{1, 10, "10%", false}, {1, 9, "10%", true}, {2, 10, "10%", true}, {2, 2, "2", false}, {1, 50, "0", true}, {5, 5, "100%", false}, {1, 5, "few", true}} {
		if got := Exceeds(row.emptied, row.of, intstr.Parse(row.limit)); got != row.want {
			t.Errorf("%+v: got %t", row, got)
		}
	}
}

func TestAConfirmationReleasesExactlyItsClustersOnce(t *testing.T) {
	s := newShrinking(t, "a b c d e")
	s.policy.Limit = ptr.To(intstr.FromInt32(1))
	s.after(settle, "a b c d", "-e/web")
	s.by.Finish()
	left := s.after(time.Hour, "a b")
	if !slices.Equal(left.Pending.Clusters, []string{"c", "d"}) || left.Leaving[0].Reason != condition.ReasonConfirmationRequired {
		t.Fatalf("got %+v", left)
	}
	s.confirm("c")
	s.after(0, "a b", "-c/web")
	s.by.Finish()
	s.restart()
	s.after(time.Hour, "a b") // d alone is within the limit, and was not confirmed
	s.confirm("d")
	s.after(time.Hour, "a", "-d/web") // b has left after the confirmation
	s.by.Finish()
	if left := s.after(0, "a b c d", "+c/web", "+d/web"); left.Pending != nil {
		t.Errorf("%+v is still pending", left.Pending)
	}
	s.after(time.Hour, "a b")
}

// Unreachable clusters would be emptied one by one as they return.
func TestUnavailableClustersCountTowardTheLimit(t *testing.T) {
	s := newShrinking(t, "a b c")
	s.policy.Limit = ptr.To(intstr.FromInt32(1))
	s.join("c", "down")
	if left := s.after(time.Hour, "a"); !slices.Equal(left.Pending.Clusters, []string{"b"}) {
		t.Errorf("got %+v", left.Pending)
	}
}

// With a limit of 0, a cluster is emptied only after a confirmation that was given since it last left.
func TestNoClusterIsEmptiedWithoutItsConfirmation(t *testing.T) {
	names := strings.Fields("b c d e")
	emptied := 0
	for seed := range uint64(20) {
		random, s := rand.New(rand.NewPCG(seed, 0)), newShrinking(t, "a b c d e")
		s.policy.Limit = &intstr.IntOrString{}
		selected, confirmed := sets.New(names...).Insert("a"), sets.New[string]()
		for range 100 {
			switch name := names[random.IntN(len(names))]; random.IntN(6) {
			case 0:
				selected.Insert(name)
				confirmed.Delete(name)
			case 1, 2:
				selected.Delete(name)
			case 3:
				if pending := s.policy.Pending; pending != nil && slices.Contains(pending.Clusters, name) {
					s.confirm(name)
					confirmed.Insert(name)
				}
			case 4:
				s.restart()
			case 5:
				s.by.Finish()
			}
			s.now = s.now.Add(settle)
			s.selects(strings.Join(sets.List(selected), " "))
			for _, entry := range strings.Fields(s.by.Take()) {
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

func TestAFailedListingDeletesNothing(t *testing.T) {
	s := newShrinking(t, "a b")
	s.selects("a")
	s.now, s.liveError = s.now.Add(settle), errors.New("the API server is unreachable")
	if _, err := s.try("a"); !errors.Is(err, s.liveError) {
		t.Errorf("got %v", err)
	}
	s.want("the listing has failed")
}

func TestADeniedDeletionIsRetried(t *testing.T) {
	s := newShrinking(t, "a b")
	s.selects("a")
	s.now, s.by.WithdrawError = s.now.Add(settle), errors.New("denied")
	if left, err := s.try("a"); err == nil || len(left.Leaving) != 1 {
		t.Errorf("got %+v, %v", left, err)
	}
	s.by.WithdrawError = nil
	s.after(0, "a", "-b/web")
}
