package ocm

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Health is bound to one write, so healthy feedback for a recent write makes a heartbeat unnecessary.
func TestRecentHealthCountsAsHeartbeat(t *testing.T) {
	for _, tc := range []struct {
		name    string
		after   time.Duration
		healthy bool
		answers bool
	}{
		{"NotHealthyYet", time.Second, false, false},
		{"JustWritten", time.Second, true, true},
		{"WrittenLongAgo", dispatch.DefaultAnswerHolds, true, false},
		{"WrittenByAClockAhead", -time.Minute, true, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			h, ring, now := newHub(t), sign.NewRing(), time.Now()
			p, d := h.dispatcher(), delivery(t, "one", "web:1")
			p.now, p.ring = func() time.Time { return now }, func() *sign.Ring { return ring }
			deliver(t, p, d)
			if tc.healthy {
				h.answer(t, d)
			}
			now = now.Add(tc.after)
			if got, err := p.ReadLive(t.Context(), d); err != nil || (got.State == dispatch.Healthy) != tc.healthy {
				t.Fatalf("ReadLive() = %+v, %v", got, err)
			}
			answers, err := p.Answers(t.Context(), d.Cluster)
			if err != nil || answers != tc.answers {
				t.Errorf("answers: %t, %v", answers, err)
			}
			if asked := h.writes > 1; asked == tc.answers {
				t.Errorf("asked: %t", asked)
			}
			if tc.answers {
				return
			}
			query := *p.heartbeats.forCluster(d.Cluster).pendingQuery()
			h.answer(t, query)
			if !p.IsAnswer(h.work(t, query)) {
				t.Fatal("its answer does not count")
			}
			for range 2 { // further reads must not trigger another query
				if answers, err := p.Answers(t.Context(), d.Cluster); err != nil || !answers || h.writes != 2 {
					t.Errorf("after the answer: %t, %v, with %d writes", answers, err, h.writes)
				}
				if _, err := p.ReadLive(t.Context(), d); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// A recent write proves nothing until the cluster reports on it.
func TestUnansweredWorkIsNotHeartbeat(t *testing.T) {
	h := newHub(t)
	p, d := h.dispatcher(), delivery(t, "one", "web:1")
	ring := sign.NewRing()
	p.ring = func() *sign.Ring { return ring }
	deliver(t, p, d)
	for _, answered := range []bool{false, true} {
		if answered {
			h.answer(t, d)
		}
		healthy, others, err := p.Confirm(t.Context(), d.Owner.UID)
		if err != nil || len(healthy) == 1 != answered || len(others) == 0 != answered {
			t.Fatalf("answered %t: healthy %v, others %v, %v", answered, healthy, others, err)
		}
		if holds := p.heartbeats.forCluster(d.Cluster).opens(dispatch.Gate{}, p.now()); holds != answered {
			t.Errorf("answered %t: the cluster counts as alive: %t", answered, holds)
		}
	}
}

// The agent answers while it runs, and gates wait for that answer. A missing addon is not an error.
func TestHeartbeatWithDisabledAddon(t *testing.T) {
	h := newHub(t)
	p, key := h.dispatcher(), types.NamespacedName{Namespace: "dev-eu", Name: dispatch.AddonName}
	addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
	if err := h.api.Delete(t.Context(), addon); err != nil { // its finalizer keeps it
		t.Fatal(err)
	}
	if answers, err := p.Answers(t.Context(), "dev-eu"); err != nil || answers || h.writes != 1 {
		t.Fatalf("while it is being disabled: %t, %v, with %d writes", answers, err, h.writes)
	}
	if err := h.api.Patch(t.Context(), addon, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
		t.Fatal(err)
	}
	if answers, err := h.dispatcher().Answers(t.Context(), "dev-eu"); err != nil || answers || h.writes != 1 {
		t.Errorf("when it is disabled: %t, %v, with %d writes", answers, err, h.writes)
	}
}

// An answer arrives as a work event. Answers to earlier queries do not count.
func TestIsAnswer(t *testing.T) {
	h := newHub(t)
	p, ring := h.dispatcher(), sign.NewRing()
	p.ring = func() *sign.Ring { return ring }
	if answers, err := p.Answers(t.Context(), "dev-eu"); err != nil || answers {
		t.Fatalf("before it was asked: %t, %v", answers, err)
	}
	query := *p.heartbeats.forCluster("dev-eu").pendingQuery()
	if p.IsAnswer(h.work(t, query)) {
		t.Error("the query itself counts as an answer")
	}
	h.answer(t, query)
	answer := h.work(t, query)
	for range 2 { // several controllers see the event
		if !p.IsAnswer(answer) {
			t.Error("the answer does not count")
		}
	}
	if answers, err := p.Answers(t.Context(), "dev-eu"); err != nil || !answers || h.writes != 1 {
		t.Errorf("after the answer: %t, %v, with %d writes", answers, err, h.writes)
	}
	p.heartbeats.forCluster("dev-eu").open(&dispatch.Delivery{Cluster: "dev-eu", Content: delivery(t, "one", "web:1").Content}, p.now())
	if p.IsAnswer(answer) {
		t.Error("an answer to an earlier query counts")
	}
}

func TestAnswersForGate(t *testing.T) {
	start := time.Unix(1000, 0)
	asked, answered := start, start.Add(20*time.Second)
	for name, tc := range map[string]struct {
		holds time.Duration
		gate  dispatch.Gate
		age   time.Duration
		opens bool
	}{
		"recent":                         {age: 9 * time.Second, opens: true},
		"too old":                        {age: 10 * time.Second},
		"within a configured time":       {holds: time.Minute, age: 59 * time.Second, opens: true},
		"beyond a configured time":       {holds: time.Second, age: time.Second},
		"the clock was set back":         {age: -time.Second},
		"asked after the wait":           {gate: dispatch.Gate{WaitEnded: asked}, opens: true},
		"only answered after the wait":   {gate: dispatch.Gate{WaitEnded: asked.Add(time.Second)}},
		"awaited by the gate":            {gate: dispatch.Gate{Asking: asked}, age: 5*time.Minute - time.Second, opens: true},
		"awaited, five minutes ago":      {gate: dispatch.Gate{Asking: asked}, age: 5 * time.Minute},
		"given before the gate asked":    {gate: dispatch.Gate{Asking: answered.Add(time.Second)}, age: 10 * time.Second},
		"awaited, asked before the wait": {gate: dispatch.Gate{WaitEnded: asked.Add(time.Second), Asking: asked.Add(time.Second)}},
	} {
		t.Run(name, func(t *testing.T) {
			h, now := newHub(t), asked
			p := New(Options{HubClient: h.api, HubReader: h.api, AnswerHolds: tc.holds, Now: func() time.Time { return now }})
			if answers, err := p.Answers(t.Context(), "dev-eu"); err != nil || answers {
				t.Fatalf("before it was asked: %t, %v", answers, err)
			}
			query := *p.heartbeats.forCluster("dev-eu").pendingQuery()
			now = answered
			h.answer(t, query)
			p.IsAnswer(h.work(t, query))
			now = now.Add(tc.age)
			p.IsAnswer(h.work(t, query)) // a repeated event is not a new answer
			if opens, err := p.AnswersFor(t.Context(), "dev-eu", tc.gate); err != nil || opens != tc.opens {
				t.Errorf("AnswersFor() = %t, %v", opens, err)
			}
			if again := p.heartbeats.forCluster("dev-eu").pendingQuery() != nil; again == tc.opens {
				t.Errorf("queried again: %t", again)
			}
		})
	}
}

// With slow feedback, gates that replaced each other's queries would never get an answer.
func TestPendingQueryIsNotReplaced(t *testing.T) {
	h, now := newHub(t), time.Unix(1000, 0)
	p := h.dispatcher()
	p.now = func() time.Time { return now }
	for range 3 {
		now = now.Add(5 * time.Second)
		if opens, err := p.AnswersFor(t.Context(), "dev-eu", dispatch.Gate{WaitEnded: now, Asking: now}); err != nil || opens || h.writes != 1 {
			t.Fatalf("AnswersFor() = %t, %v, with %d writes", opens, err, h.writes)
		}
	}
}

// A previous leader whose clock was ahead leaves works with write times that look recent, or lie in the future.
func TestHeartbeatIgnoresPreviousLeaderWrites(t *testing.T) {
	h, ring, now := newHub(t), sign.NewRing(), time.Unix(1000, 0)
	start := func() *Dispatcher {
		p := h.dispatcher()
		p.now, p.ring = func() time.Time { return now }, func() *sign.Ring { return ring }
		return p
	}
	d := delivery(t, "one", "web:1")
	deliver(t, start(), d)
	h.answer(t, d)
	p := start()
	now = now.Add(time.Second)
	if got, err := p.ReadLive(t.Context(), d); err != nil || got.State != dispatch.Healthy {
		t.Fatalf("ReadLive() = %+v, %v", got, err)
	}
	if answers, err := p.Answers(t.Context(), d.Cluster); err != nil || answers {
		t.Errorf("answers: %t, %v", answers, err)
	}
}

func TestFeedbackCountsFromArrival(t *testing.T) {
	const slow = time.Minute
	for name, tc := range map[string]struct {
		// took is the time from the write to its feedback, and age the time since.
		took, age time.Duration
		// waitEnded is relative to the write.
		waitEnded             time.Duration
		isRelisted, isForeign bool
		opens                 bool
	}{
		"just arrived":              {took: slow, age: time.Second, opens: true},
		"expired":                   {took: slow, age: dispatch.DefaultAnswerHolds},
		"written before a soak end": {took: slow, waitEnded: time.Second},
		"for a very old write":      {took: dispatch.MaxAnswerHolds},
		"from a list":               {took: slow, isRelisted: true},
		"written by another leader": {took: slow, isForeign: true},
	} {
		t.Run(name, func(t *testing.T) {
			h, ring, written := newHub(t), sign.NewRing(), time.Now()
			p, d, now := h.dispatcher(), delivery(t, "one", "web:1"), written
			p.now, p.ring = func() time.Time { return now }, func() *sign.Ring { return ring }
			deliver(t, p, d)
			before := h.work(t, d)
			h.answer(t, d)
			after := h.work(t, d)
			if tc.isRelisted {
				before.Annotations[dispatch.SequenceAnnotation] = "1"
			}
			if tc.isForeign {
				p.heartbeats.forCluster(d.Cluster).writes = nil
			}
			now = now.Add(tc.took)
			p.observe(before, after)
			now = now.Add(tc.age)
			p.observe(before, after) // recovered health does not prove recent liveness
			if opens := p.heartbeats.forCluster(d.Cluster).opens(dispatch.Gate{WaitEnded: written.Add(tc.waitEnded)}, now); opens != tc.opens {
				t.Errorf("the gate opens: %t, want %t", opens, tc.opens)
			}
		})
	}
}
