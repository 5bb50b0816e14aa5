package rollout

import (
	"fmt"
	"strings"
	"testing"
	"time"

	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/hub/internal/querytest"
)

// gateFixture is a rollout whose clusters answer heartbeats only on demand.
type gateFixture struct {
	*rollFixture
	queries *querytest.Dispatcher
	// groups has the decision group of each cluster that is not in the first one.
	groups map[string]int32
}

func newGateFixture(t *testing.T, strategy clusterv1alpha1.RolloutStrategy, clusters string) *gateFixture {
	f := &gateFixture{rollFixture: newRollFixture(t, strategy, clusters)}
	f.queries = querytest.New(t, f.fake, func() time.Time { return f.now }, f.clusters...)
	f.restart()
	return f
}

func (f *gateFixture) restart() {
	f.queries.Restart()
	f.Engine = New(f.queries, Options{Now: func() time.Time { return f.now }})
}

// after advances the clock, reconciles, and checks the writes.
func (f *gateFixture) after(wait time.Duration, objects []Object, log ...string) {
	f.t.Helper()
	f.now = f.now.Add(wait)
	works, err := f.Works(f.t.Context(), shop)
	if err != nil {
		f.t.Fatal(err)
	}
	plan := Plan{Owner: shop, Revision: "1", Objects: objects, Strategy: f.strategy, Paused: f.paused, Fleet: f.fleet}
	for _, cluster := range f.clusters {
		plan.Members = append(plan.Members, Member{Cluster: cluster, Group: Group{Index: f.groups[cluster]}})
	}
	if _, err := f.Roll(f.t.Context(), plan, works); err != nil {
		f.t.Fatal(err)
	}
	f.want(fmt.Sprintf("after %s more", wait), log...)
}

// answer advances the clock and answers the clusters' queries. It reports whether the owner was enqueued.
func (f *gateFixture) answer(wait time.Duration, clusters ...string) (enqueued bool) {
	f.now = f.now.Add(wait)
	for _, work := range f.queries.Answer(clusters...) {
		enqueued = len(f.Awaiting(work)) > 0 || enqueued
	}
	return enqueued
}

func TestSoakEndsWithFreshQuery(t *testing.T) {
	for name, interrupt := range map[string]func(*gateFixture){
		"an answer from just before its end": func(f *gateFixture) { f.answer(0, "a"); f.now = f.now.Add(time.Second) },
		"a query from just before its end": func(f *gateFixture) {
			f.after(time.Second, web(f.t, "1"))
			if !f.answer(time.Second, "a") {
				f.t.Error("the owner was not enqueued to query again")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, objects := newGateFixture(t, progressive("1", "0", time.Minute), "a b"), web(t, "1")
			f.after(0, objects, "+a/web")
			f.after(0, objects)
			f.answer(0, "a")
			f.after(0, objects) // the soak begins
			f.now = f.now.Add(59 * time.Second)
			if _, err := f.queries.Answers(t.Context(), "a"); err != nil { // another gate asks
				t.Fatal(err)
			}
			interrupt(f)
			f.after(0, objects)
			f.after(time.Minute, objects)
			if !f.answer(0, "a") {
				t.Fatal("the answer did not enqueue the owner")
			}
			f.after(0, objects, "+b/web") // without a second soak
		})
	}
}

// Cluster a is healthy long before b, and may have died since.
func TestGroupIsVerifiedAtGate(t *testing.T) {
	begin := func(t *testing.T) (*gateFixture, []Object) {
		f, objects := newGateFixture(t, perGroup("0"), "a b c"), web(t, "1")
		f.groups, f.fake.Sick["b"] = map[string]int32{"c": 1}, true
		f.after(0, objects, "+a/web", "+b/web")
		f.after(time.Second, objects)
		if f.answer(0, "a", "b"); f.queries.Asked.Load() > 0 {
			t.Error("a cluster was queried although no gate can open")
		}
		f.fake.Sick["b"] = false
		f.after(59*time.Second, objects)
		f.answer(20*time.Second, "a")
		f.after(0, objects)
		return f, objects
	}
	t.Run("answers are minutes apart", func(t *testing.T) {
		f, objects := begin(t)
		f.after(2*time.Minute, objects)
		f.answer(2*time.Minute, "b")
		f.after(30*time.Second, objects, "+c/web")
		if got := f.queries.Asked.Load(); got != 2 {
			t.Errorf("%d queries to two clusters", got)
		}
	})
	for name, expire := range map[string]func(*gateFixture, []Object){
		"five minutes pass": func(f *gateFixture, _ []Object) { f.now = f.now.Add(5 * time.Minute) },
		"the hub restarts":  func(f *gateFixture, objects []Object) { f.restart(); f.after(time.Second, objects) },
		"it is paused": func(f *gateFixture, objects []Object) {
			f.paused = true
			f.after(time.Minute, objects)
			f.paused = false
		},
		"the other cluster is unhealthy for a while": func(f *gateFixture, objects []Object) {
			f.fake.Sick["b"] = true
			f.after(time.Minute, objects)
			f.fake.Sick["b"] = false
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, objects := begin(t)
			expire(f, objects)
			f.answer(0, "b")
			f.after(0, objects)
			f.answer(20*time.Second, "a")
			f.after(0, objects, "+c/web")
		})
	}
}

// Queries cost writes. A busy hub with slow feedback must not send more than a fast one.
func TestRolloutQueriesEachClusterOnce(t *testing.T) {
	for soak, perCluster := range map[time.Duration]int{0: 1, time.Minute: 2} { // a soak begins and ends with a query
		f, objects := newGateFixture(t, progressive("2", "0", soak), "a b c d e f"), web(t, "1")
		for round := 0; strings.Trim(f.roll("1", objects...), "S") != ""; round++ {
			if round == 30 {
				t.Fatalf("soak %s: the rollout does not end", soak)
			}
			f.answer(20*time.Second, f.clusters...)
			f.now = f.now.Add(30 * time.Second)
		}
		if got, want := f.queries.Asked.Load(), int64(4*perCluster); got != want { // the last two clusters open no gate
			t.Errorf("soak %s: %d queries, want %d", soak, got, want)
		}
	}
}

func TestDependentsNeedRecentAnswer(t *testing.T) {
	objects := []Object{object(t, "db", "1"), object(t, "api", "1", "db"), object(t, "web", "1", "db"), object(t, "edge", "1", "web")}
	f := newGateFixture(t, clusterv1alpha1.RolloutStrategy{}, "a")
	f.after(0, objects, "+a/db")
	f.after(time.Minute, objects)
	f.answer(20*time.Second, "a")
	f.after(time.Minute, objects, "+a/api", "+a/web") // a busy hub is late, but both were waiting for this answer
	f.after(0, objects)                               // edge was not

	f.answer(20*time.Second, "a")
	f.fake.Sick["web"] = true
	f.after(0, objects)
	f.fake.Sick["web"] = false
	f.after(10*time.Second, objects)
	f.answer(0, "a")
	f.after(0, objects, "+a/edge")
}

// Workloads move to cluster c, which may have died since it became healthy.
func TestRemovalNeedsHeartbeat(t *testing.T) {
	f := newDepartureFixture(t, "a b c")
	queries := querytest.New(t, f.fake, func() time.Time { return f.now }, "c")
	f.Engine = New(queries, f.options)
	f.policy.Strategy = progressive("1", "0", 10*time.Minute)
	f.after(9*time.Minute, "c")
	if left := f.after(time.Minute, "c"); !strings.Contains(left.Leaving[0].Message, "to confirm") {
		t.Errorf("message = %q", left.Leaving[0].Message)
	}
	f.after(2*time.Minute, "c")
	queries.Answer("c")
	f.now = f.now.Add(time.Minute)
	f.after(0, "c", "-a/web")
	f.fake.Finish()
	f.after(10*time.Minute, "c", "-b/web")
	if got := queries.Asked.Load(); got != 1 {
		t.Errorf("%d queries to one cluster", got)
	}
}
