package rollout

import (
	"fmt"
	"strings"
	"testing"
	"time"

	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/hub/internal/questiontest"
)

// asked is a rollout whose clusters answer only when a test says so.
type asked struct {
	*waves
	questions *questiontest.Dispatcher
	// groups has the decision group of each cluster that is not in the first one.
	groups map[string]int32
}

func newAsked(t *testing.T, strategy clusterv1alpha1.RolloutStrategy, clusters string) *asked {
	a := &asked{waves: newWaves(t, strategy, clusters)}
	a.questions = questiontest.New(t, a.by, func() time.Time { return a.now }, a.clusters...)
	a.restart()
	return a
}

func (a *asked) restart() {
	a.questions.Restart()
	a.Engine = New(a.questions, Options{Now: func() time.Time { return a.now }})
}

// after lets time pass, reconciles, and checks what is written.
func (a *asked) after(wait time.Duration, objects []Object, log ...string) {
	a.t.Helper()
	a.now = a.now.Add(wait)
	works, err := a.Works(a.t.Context(), shop)
	if err != nil {
		a.t.Fatal(err)
	}
	plan := Plan{Owner: shop, Revision: "1", Objects: objects, Strategy: a.strategy, Paused: a.paused, Fleet: a.fleet}
	for _, cluster := range a.clusters {
		plan.Members = append(plan.Members, Member{Cluster: cluster, Group: Group{Index: a.groups[cluster]}})
	}
	if _, err := a.Roll(a.t.Context(), plan, works); err != nil {
		a.t.Fatal(err)
	}
	a.want(fmt.Sprintf("after %s more", wait), log...)
}

// answer lets time pass, and has clusters answer. It tells whether that wakes the owner.
func (a *asked) answer(wait time.Duration, clusters ...string) (woken bool) {
	a.now = a.now.Add(wait)
	for _, work := range a.questions.Answer(clusters...) {
		woken = len(a.Awaiting(work)) > 0 || woken
	}
	return woken
}

func TestASoakEndsWithANewQuestion(t *testing.T) {
	for name, interrupt := range map[string]func(*asked){
		"an answer from just before its end": func(a *asked) { a.answer(0, "a"); a.now = a.now.Add(time.Second) },
		"a question from just before its end": func(a *asked) {
			a.after(time.Second, web(a.t, "1"))
			if !a.answer(time.Second, "a") {
				a.t.Error("nobody is woken to ask again")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, objects := newAsked(t, progressive("1", "0", time.Minute), "a b"), web(t, "1")
			a.after(0, objects, "+a/web")
			a.after(0, objects)
			a.answer(0, "a")
			a.after(0, objects) // the soak begins
			a.now = a.now.Add(59 * time.Second)
			if _, err := a.questions.Answers(t.Context(), "a"); err != nil { // another gate asks
				t.Fatal(err)
			}
			interrupt(a)
			a.after(0, objects)
			a.after(time.Minute, objects)
			if !a.answer(0, "a") {
				t.Fatal("the answer wakes nobody")
			}
			a.after(0, objects, "+b/web") // without a second soak
		})
	}
}

// Cluster a is healthy long before b, and may have died since.
func TestAGroupIsProvenWhenItsGateOpens(t *testing.T) {
	begin := func(t *testing.T) (*asked, []Object) {
		a, objects := newAsked(t, perGroup("0"), "a b c"), web(t, "1")
		a.groups, a.by.Sick["b"] = map[string]int32{"c": 1}, true
		a.after(0, objects, "+a/web", "+b/web")
		a.after(time.Second, objects)
		if a.answer(0, "a", "b"); a.questions.Asked.Load() > 0 {
			t.Error("a cluster is asked although no gate can open")
		}
		a.by.Sick["b"] = false
		a.after(59*time.Second, objects)
		a.answer(20*time.Second, "a")
		a.after(0, objects)
		return a, objects
	}
	t.Run("answers are minutes apart", func(t *testing.T) {
		a, objects := begin(t)
		a.after(2*time.Minute, objects)
		a.answer(2*time.Minute, "b")
		a.after(30*time.Second, objects, "+c/web")
		if got := a.questions.Asked.Load(); got != 2 {
			t.Errorf("%d questions to two clusters", got)
		}
	})
	for name, expire := range map[string]func(*asked, []Object){
		"five minutes pass": func(a *asked, _ []Object) { a.now = a.now.Add(5 * time.Minute) },
		"the hub restarts":  func(a *asked, objects []Object) { a.restart(); a.after(time.Second, objects) },
		"it is paused": func(a *asked, objects []Object) {
			a.paused = true
			a.after(time.Minute, objects)
			a.paused = false
		},
		"the other cluster is unhealthy for a while": func(a *asked, objects []Object) {
			a.by.Sick["b"] = true
			a.after(time.Minute, objects)
			a.by.Sick["b"] = false
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, objects := begin(t)
			expire(a, objects)
			a.answer(0, "b")
			a.after(0, objects)
			a.answer(20*time.Second, "a")
			a.after(0, objects, "+c/web")
		})
	}
}

// Questions are writes. A busy hub with slow feedback needs no more of them than a fast one.
func TestARolloutAsksEachClusterOnce(t *testing.T) {
	for soak, each := range map[time.Duration]int{0: 1, time.Minute: 2} { // a soak begins and ends with one
		a, objects := newAsked(t, progressive("2", "0", soak), "a b c d e f"), web(t, "1")
		for round := 0; strings.Trim(a.roll("1", objects...), "S") != ""; round++ {
			if round == 30 {
				t.Fatalf("soak %s: the rollout does not end", soak)
			}
			a.answer(20*time.Second, a.clusters...)
			a.now = a.now.Add(30 * time.Second)
		}
		if got, want := a.questions.Asked.Load(), int64(4*each); got != want { // nobody waits for the last two
			t.Errorf("soak %s: %d questions, want %d", soak, got, want)
		}
	}
}

func TestDependentsNeedARecentAnswer(t *testing.T) {
	objects := []Object{object(t, "db", "1"), object(t, "api", "1", "db"), object(t, "web", "1", "db"), object(t, "edge", "1", "web")}
	a := newAsked(t, clusterv1alpha1.RolloutStrategy{}, "a")
	a.after(0, objects, "+a/db")
	a.after(time.Minute, objects)
	a.answer(20*time.Second, "a")
	a.after(time.Minute, objects, "+a/api", "+a/web") // a busy hub is late, but both were waiting for this answer
	a.after(0, objects)                               // edge was not

	a.answer(20*time.Second, "a")
	a.by.Sick["web"] = true
	a.after(0, objects)
	a.by.Sick["web"] = false
	a.after(10*time.Second, objects)
	a.answer(0, "a")
	a.after(0, objects, "+a/edge")
}

// Workloads move to cluster c, which may have died since it became healthy.
func TestARemovalNeedsAnAnswerOfTheSelectedClusters(t *testing.T) {
	s := newShrinking(t, "a b c")
	questions := questiontest.New(t, s.by, func() time.Time { return s.now }, "c")
	s.Engine = New(questions, s.options)
	s.policy.Strategy = progressive("1", "0", 10*time.Minute)
	s.after(9*time.Minute, "c")
	if left := s.after(time.Minute, "c"); !strings.Contains(left.Leaving[0].Message, "to confirm") {
		t.Errorf("it waits with %q", left.Leaving[0].Message)
	}
	s.after(2*time.Minute, "c")
	questions.Answer("c")
	s.now = s.now.Add(time.Minute)
	s.after(0, "c", "-a/web")
	s.by.Finish()
	s.after(10*time.Minute, "c", "-b/web")
	if got := questions.Asked.Load(); got != 1 {
		t.Errorf("%d questions to one cluster", got)
	}
}
