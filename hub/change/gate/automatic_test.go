package gate_test

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// pipeline is a base that follows git and has automatic orders, with real files. A key that begins with "slow" breaks the metric of the Space
// that has it, one with "mute" makes the metric disappear, and one with "crash" makes its clusters unhealthy.
type pipeline struct {
	*packages
	log []string
	// commits is how many revisions the base has.
	commits int
	// proven are the keys that staging has had when a change entered prod, or at the start.
	proven  string
	isNoisy func() bool
}

func newPipeline(t *testing.T) *pipeline {
	f := newFleet(t)
	f.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
	f.workflow.Stages[3].Soak = minutes(3)
	f.workflow.Stages[3].Checks = []changev1alpha1.Check{{Name: "errors", Query: `errors{app="{{ space }}"}`, Max: ptr.To(0.05)}}
	f.Spaces["shop"].Spec.Git = &changev1alpha1.GitSource{}
	f.Spaces["shop"].Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: "alice"}
	return &pipeline{packages: newPackages(f), commits: 1, proven: "first", isNoisy: func() bool { return false }}
}

func (p *pipeline) fail(format string, args ...any) {
	p.Helper()
	p.Fatalf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(p.log[max(0, len(p.log)-40):], "\n"))
}

// commit adds keys, and removes those that begin with a minus.
func (p *pipeline) commit(keys ...string) {
	base := p.Spaces["shop"]
	files := maps.Clone(p.files[p.Latest(base).Name])
	for _, key := range keys {
		if gone, isRemoved := strings.CutPrefix(key, "-"); isRemoved {
			files[settings] = strings.Replace(files[settings], "  "+gone+": set\n", "", 1)
		} else {
			files[settings] += "  " + key + ": set\n"
		}
	}
	p.commits++
	p.log = append(p.log, fmt.Sprint("commit ", p.commits, keys))
	p.publish(base, nil, files, "", "")
}

// shared lists the keys of a Space that are not its own.
func (p *pipeline) shared(space string) string {
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(p.keys(space))), func(key string) bool { return strings.HasPrefix(key, "own") }), " ")
}

func (p *pipeline) expectKeys(want string, spaces ...string) {
	p.Helper()
	for _, space := range spaces {
		if got := p.shared(space); got != want {
			p.fail("%s has %q, want %q", space, got, want)
		}
	}
}

func (p *pipeline) expectOrder(name string, phase changev1alpha1.ChangeOrderPhase, reason, message string) {
	p.Helper()
	order := p.get(name)
	if ready := meta.FindStatusCondition(order.Status.Conditions, condition.Ready); order.Status.Phase != phase || ready.Reason != reason || !contains(ready.Message, message) {
		p.fail("%s is %s, %s: %s; want %s, %s: %s", name, order.Status.Phase, ready.Reason, ready.Message, phase, reason, message)
	}
}

func (p *pipeline) names() string {
	var names []string
	for _, order := range p.Orders {
		name, _, isRollback := strings.Cut(order.Name, "-back-")
		names = append(names, name+map[bool]string{true: "-back"}[isRollback])
	}
	return strings.Join(names, " ")
}

// tick advances the clock, and runs every controller once per minute.
func (p *pipeline) tick(minutes int) {
	for range minutes {
		p.Pass(time.Minute)
		for name, space := range p.Spaces {
			if space.Spec.Target != nil && contains(p.shared(name), "crash") {
				p.set(name, failed)
			}
		}
		base := p.Spaces["shop"]
		automation := gate.Automate(p.Facts(&changev1alpha1.ChangeOrder{}), base, p.files[p.Latest(base).Name].Hash())
		base.Status.AutomaticOrders = &automation.Status
		p.compare()
		p.add(automation.Create)
		for _, name := range namesOf(automation.Delete) {
			p.remove(name)
		}
		for i := 0; i < len(p.Orders); i++ {
			if !p.Orders[i].Status.Phase.HasEnded() {
				p.add(p.reconcile(&p.Orders[i]))
			}
		}
	}
}

// compare writes whether the newest revision undoes the running order.
func (p *pipeline) compare() {
	base := p.Spaces["shop"]
	comparison, err := gate.CompareNewest(p.Facts(&changev1alpha1.ChangeOrder{}), base, func(revision *packagev1alpha1.PackageRevision) (content.Files, error) {
		return p.files[revision.Name], nil
	})
	testkit.Must(p, err)
	base.Status.AutomaticOrders.Comparison = comparison
}

func namesOf(orders []*changev1alpha1.ChangeOrder) (names []string) {
	for _, order := range orders {
		names = append(names, order.Name)
	}
	return names
}

// remove does what the order's finalizer does.
func (p *pipeline) remove(name string) {
	for i := range p.Revisions {
		if order := p.get(name); gate.HasMade(order, &p.Revisions[i]) && gate.Stopped(order) != "" {
			p.Revisions[i].Labels[changev1alpha1.StoppedLabel] = "true"
		}
	}
	p.Orders = slices.DeleteFunc(p.Orders, func(order changev1alpha1.ChangeOrder) bool { return order.Name == name })
}

func (p *pipeline) add(order *changev1alpha1.ChangeOrder) {
	if order == nil {
		return
	}
	if order.Spec.Reverts != "" && p.get(order.Spec.Reverts).Spec.Reverts != "" {
		p.fail("%s rolls back a rollback", order.Name)
	}
	if _, err := p.Create(order.Name, order.Spec, p.workflow); err != nil {
		p.fail("%s is refused: %v", order.Name, err)
	}
}

func (p *pipeline) metric(space string) gate.Sample {
	switch keys := p.shared(space); {
	case p.isNoisy():
		return gate.Sample{Err: errors.New("connection refused")}
	case contains(keys, "mute"):
		return gate.Sample{}
	case contains(keys, "slow"):
		return gate.Sample{Values: map[string]float64{"": 0.3}}
	}
	return gate.Sample{Values: map[string]float64{"": 0}}
}

// reconcile does what the hub does for an order, checks what that publishes, and returns the rollback to create.
func (p *pipeline) reconcile(order *changev1alpha1.ChangeOrder) *changev1alpha1.ChangeOrder {
	facts := p.Facts(order)
	decision, samples := gate.Decide(facts), map[gate.Probe]gate.Sample{}
	for _, probe := range decision.Probes {
		samples[probe] = p.metric(probe.Space)
	}
	decision.Measure(samples, p.Now)
	p.log = append(p.log, fmt.Sprintf("%s %s %s: %s %v", p.Now.Format("15:04"), order.Name, decision.Phase, decision.Message, decision.Promote))
	for _, name := range decision.Promote {
		draft, err := gate.Upgrade(facts, p.Spaces[name])
		if err != nil || name == "shop" {
			p.fail("%s changes %s: %v", order.Name, name, err)
		}
		own := len(p.keys(name)) - len(strings.Fields(p.shared(name)))
		files, upstream := p.apply(draft)
		p.publish(p.Spaces[name], draft.Spec.Tasks, files, upstream, order.Name)
		if has := p.shared(name); len(p.keys(name))-len(strings.Fields(has)) != own {
			p.fail("%s has removed an edit of %s itself", order.Name, name)
		}
		if order.Spec.Reverts == "" { // cumulative, whatever was rolled back before
			p.expectKeys(strings.Join(slices.Sorted(maps.Keys(keysIn(p.files[order.Status.PackageRevision]))), " "), name)
		}
		if decision.Next == "prod" && order.Spec.Reverts == "" {
			p.proven = p.shared("shop-staging")
			p.expectKeys(p.proven, name)
		}
	}
	order.Status = decision.Status(facts)
	return decision.Rollback
}

var variants = allSpaces[1:]

// For any commits and Prometheus failures: no bad change reaches prod, a rollback restores the proven state, the base
// is never edited, and the last fix arrives without user action.
func TestPipelineInvariants(t *testing.T) {
	seen := map[string]int{}
	for seed := range *seeds / 2 {
		p, random := newPipeline(t), rand.New(rand.NewPCG(seed, 13))
		p.isNoisy = func() bool { return random.IntN(10) == 0 }
		p.edit("shop-staging", "own")
		var bad []string
		ended := map[string]bool{}
		for step := range 120 {
			switch key := fmt.Sprintf("%s-%03d", []string{"good", "good", "slow", "mute", "crash"}[random.IntN(5)], step); random.IntN(12) {
			case 0:
				p.commit(key)
				if !contains(key, "good") {
					bad = append(bad, "-"+key)
				}
			case 1:
				p.commit(bad...) // a fix, or the same contents again
				bad = nil
			}
			p.tick(1)
			if has := p.shared("shop-prod-eu"); contains(has, "slow") || contains(has, "mute") || contains(has, "crash") {
				p.fail("seed %d: prod has %s", seed, has)
			}
			for _, order := range p.Orders {
				if order.Status.Phase.HasEnded() && !ended[order.Name] {
					ended[order.Name] = true
					seen[meta.FindStatusCondition(order.Status.Conditions, condition.Ready).Reason]++
					if order.Spec.Reverts != "" {
						p.expectKeys(p.proven, "shop-staging")
					}
				}
			}
		}
		p.isNoisy = func() bool { return false }
		p.commit(append(bad, "last")...)
		p.tick(40)
		p.expectKeys(p.shared("shop"), variants...)
	}
	t.Log(seen)
	for _, reason := range []string{condition.ReasonReady, condition.ReasonRolledBack, condition.ReasonSuperseded} {
		if seen[reason] == 0 {
			t.Errorf("no order ended as %s, so coverage is too low: %v", reason, seen)
		}
	}
}

func TestFrequentCommitsAreBatched(t *testing.T) {
	p, measured := newPipeline(t), 0
	p.isNoisy = func() bool { // as with little traffic
		measured++
		return measured%3 != 0
	}
	for i := range 30 {
		p.commit(fmt.Sprint("good-", i))
		p.tick(1)
	}
	if !contains(p.shared("shop-prod-eu"), "good-5") || len(p.Orders) > 4 {
		p.fail("prod has %s, by the orders %s", p.shared("shop-prod-eu"), p.names())
	}
}

func TestStageRollsBackOnceAndResumes(t *testing.T) {
	p := newPipeline(t)
	p.tick(1)
	p.commit("slow")
	p.tick(10)
	p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonRolledBack, "rolls back stage staging, since Space shop-staging failed: check errors failed: 0.3 is above the maximum 0.05")
	p.expectKeys("first", "shop-staging", "shop-prod-eu")
	p.expectKeys("first slow", "shop", "shop-dev")
	p.commit("crash")
	p.tick(10)
	p.commit("-crash") // the contents of revision 2
	p.remove("shop-2")
	p.tick(10)
	if got := p.names(); got != "shop-2-back shop-3 shop-3-back" || !contains(p.Spaces["shop"].Status.AutomaticOrders.Message, "are not tried again") {
		p.fail("the orders are %s, and the base says %+v", got, p.Spaces["shop"].Status.AutomaticOrders)
	}
	p.commit("-slow", "fix")
	p.tick(12)
	p.expectKeys("first fix", variants...)
}

// A revision that was replaced before it was proven is not a rollback target.
func TestRollbackSkipsUnprovenRevision(t *testing.T) {
	p := newPipeline(t)
	p.commit("mute")
	p.tick(10)
	p.expectOrder("shop-2", changev1alpha1.PhaseWaiting, condition.ReasonCheckInconclusive, "the query returns no data")
	p.commit("slow")
	p.tick(12)
	p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonSuperseded, "revision 3 takes its place")
	p.commit("-mute")
	p.tick(16)
	p.expectOrder("shop-3", changev1alpha1.PhaseAborted, condition.ReasonWithdrawn, "revision 4 undoes its change")
	p.expectKeys("first", "shop-staging")
}

func TestFixSupersedesFailedOrder(t *testing.T) {
	for name, stall := range map[string]func(*pipeline){
		"unhealthy":    func(p *pipeline) { p.commit("crash") },
		"failed check": func(p *pipeline) { p.commit("slow") },
		"rejected": func(p *pipeline) {
			p.commit("good")
			p.tick(1)
			p.order = "shop-2"
			p.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionReject, Stage: "prod", By: "bob", Reason: "no"})
		},
		"failed rollback": func(p *pipeline) {
			p.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
			p.commit("slow")
			for len(p.Orders) < 2 {
				p.tick(1)
			}
			p.Fails = 1
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPipeline(t)
			p.workflow.Stages[2].OnFailure = ""
			stall(p)
			p.tick(10)
			stalled := p.Orders[len(p.Orders)-1]
			if stalled.Status.Phase != changev1alpha1.PhaseWaiting {
				p.fail("%s is %s", stalled.Name, stalled.Status.Phase)
			}
			p.Fails = 0
			p.commit("-crash", "-slow", "-good", "fix")
			p.tick(14)
			p.expectOrder(stalled.Name, changev1alpha1.PhaseAborted, condition.ReasonSuperseded, "revision 3 takes its place, since it was blocked")
			p.expectKeys("first fix", variants...)
		})
	}
}

func TestApprovalQueuesLaterCommits(t *testing.T) {
	p := newPipeline(t)
	p.workflow.Stages[3].Approvals = 1
	p.commit("a")
	p.tick(10)
	p.commit("b")
	p.order = "shop-2"
	p.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "alice"})
	p.tick(3)
	p.expectOrder("shop-2", changev1alpha1.PhaseWaiting, condition.ReasonGateClosed, "1 more approval from users other than alice")
	if got := p.get("shop-2").Status.WaitingFor; got != changev1alpha1.WaitingForApproval || p.names() != "shop-2" {
		p.fail("it waits for %q, and the orders are %s", got, p.names())
	}
	p.Spaces["shop"].Spec.AutomaticOrders.PromoteTo = "staging"
	p.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	p.tick(12)
	p.commit("c")
	p.tick(5)
	p.expectOrder("shop-3", changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, "was not promoted beyond stage staging")
	p.expectKeys("a b c first", "shop-staging")
	p.expectKeys("a first", "shop-prod-eu")
}

func TestManualRollbackKeepsGitBase(t *testing.T) {
	p := newPipeline(t)
	p.commit("a")
	p.tick(10)
	p.create("back", reverting("shop-2"))
	p.tick(20)
	p.expectOrder("back", changev1alpha1.PhaseComplete, condition.ReasonReady, "back in all stages")
	p.expectKeys("first", variants...) // and no automatic order restores it

	p.commit("b")
	p.tick(10)
	p.commit("c")
	p.tick(2)
	p.expectKeys("a b c first", "shop-dev")
	p.create("back-again", reverting("shop-3"))
	for !p.get("back-again").Status.Phase.HasEnded() {
		p.tick(1)
	}
	p.expectKeys("first", variants...)
	p.tick(12)
	p.expectOrder("shop-4", changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, "rolls back change 3")
	p.expectOrder("shop-4-2", changev1alpha1.PhaseComplete, condition.ReasonReady, "")
	p.expectKeys("a b c first", allSpaces...)

	_, err := p.Create("too-late", changev1alpha1.ChangeOrderSpec{Space: "shop", Reverts: "shop-3"}, p.workflow)
	if err == nil || !contains(err.Error(), "roll that change back first") {
		t.Errorf("rolling back what is not the newest change: %v", err)
	}
}

func TestFinalChecksRollBackLastStage(t *testing.T) {
	p := newPipeline(t)
	prod := &p.workflow.Stages[3]
	p.workflow.Final = changev1alpha1.WorkflowFinal{Soak: prod.Soak, Checks: prod.Checks}
	prod.Soak, prod.Checks, prod.OnFailure, prod.Approvals = nil, nil, changev1alpha1.StageFailureRollback, 1
	p.commit("slow")
	p.tick(1)
	p.order = "shop-2"
	p.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	p.tick(10)
	p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonRolledBack, "rolls back stage prod")
	p.expectKeys("first", "shop-prod-eu", "shop-prod-us")
}

func TestOldAutomaticOrdersAreDeleted(t *testing.T) {
	f := newFleet(t)
	base := f.Spaces["shop"]
	base.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: "alice"}
	for i := range 23 {
		f.Pass(time.Minute)
		order := f.create(fmt.Sprint("order-", i), func(spec *changev1alpha1.ChangeOrderSpec) { spec.Automatic = i > 0 })
		order.Status.Phase = changev1alpha1.PhaseComplete
	}
	f.Pass(time.Minute)
	refused := f.create("refused", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Automatic = true })
	refused.Status = changev1alpha1.ChangeOrderStatus{Phase: changev1alpha1.PhaseRefused, ObservedGeneration: refused.Generation}
	f.Publish(base, "", "").Spec.Commit = &packagev1alpha1.Commit{ID: "0123456789", Subject: "Fix it"}
	if automation := gate.Automate(f.Facts(&changev1alpha1.ChangeOrder{}), base, "new"); fmt.Sprint(namesOf(automation.Delete)) != "[refused order-2 order-1]" || automation.Create != nil {
		t.Errorf("Delete = %v, Create = %v", namesOf(automation.Delete), automation.Create)
	}
	f.Orders = nil
	if automation := gate.Automate(f.Facts(&changev1alpha1.ChangeOrder{}), base, "new"); automation.Create.Name != "shop-2" || automation.Create.Spec.Description != "0123456 Fix it" {
		t.Errorf("Create = %+v", automation.Create)
	}
}

func TestLastCompletedOrderIsKept(t *testing.T) {
	f := newFleet(t)
	base := f.Spaces["shop"]
	base.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "staging", Author: "alice"}
	for i := range 23 {
		f.Pass(time.Minute)
		f.create(fmt.Sprint("order-", i), func(spec *changev1alpha1.ChangeOrderSpec) { spec.Automatic = true }).Status.Phase = changev1alpha1.PhaseSuperseded
	}
	f.get("order-0").Status.Phase, f.get("order-1").Status.Phase = changev1alpha1.PhaseComplete, changev1alpha1.PhaseComplete
	if automation := gate.Automate(f.Facts(&changev1alpha1.ChangeOrder{}), base, "new"); fmt.Sprint(namesOf(automation.Delete)) != "[order-2 order-0]" {
		t.Errorf("Delete = %v", namesOf(automation.Delete))
	}
}

func TestAutomaticOrderRejectsSharedPackage(t *testing.T) {
	for stage, isRefused := range map[string]bool{"Development": true, "None": true, "Production": false} {
		f := newFleet(t)
		f.Add("twin", "shop", 1, labels(stage)).Spec.Package = f.Spaces["shop-prod-eu"].Spec.Package
		f.Publish(f.Spaces["shop"], "", "")
		_, err := f.Create("shop-2", changev1alpha1.ChangeOrderSpec{Space: "shop", Automatic: true}, f.workflow)
		if (err != nil) != isRefused || err != nil && !contains(err.Error(), "has the same package as") {
			t.Errorf("with a twin of prod in stage %s: %v", stage, err)
		}
	}
}

// checked is a fleet whose change soaks in staging, where the metric has the given values.
func checked(t *testing.T, check changev1alpha1.Check, sample *gate.Sample) *fleet {
	f := newFleet(t)
	f.Metric = func(gate.Probe) gate.Sample { return *sample }
	check.Name, check.Query, check.Min, check.Max = "rate", `rate{tier="{{ labels.Stage }}"}`, ptr.To(0.9), ptr.To(1.0)
	f.workflow.Stages[3].Soak, f.workflow.Stages[3].Checks = minutes(3), []changev1alpha1.Check{check}
	f.change("change")
	f.run()
	f.Pass(time.Minute)
	return f
}

func (f *fleet) runFor(minutes int) (last gate.Decision) {
	for range minutes {
		f.Pass(time.Minute)
		if decision := f.run(); decision.Phase != "" {
			last = decision
		}
	}
	return last
}

func values(all ...float64) gate.Sample {
	sample := gate.Sample{Values: map[string]float64{}}
	for i, value := range all {
		sample.Values[fmt.Sprintf("{pod=%d}", i)] = value
	}
	return sample
}

func TestCheckResults(t *testing.T) {
	const held, arrived = "dev staging", "dev staging prod-eu prod-us"
	for _, test := range []struct {
		sample       gate.Sample
		has, message string
	}{
		{values(0.9, 1), arrived, "prod is healthy with it"},
		{values(), held, "holds the gate: the query returns no data"},
		{values(1, math.NaN()), held, "holds the gate: the query returns NaN for {pod=1}"},
		{values(math.Inf(1)), held, "holds the gate: the query returns +Inf"},
		{gate.Sample{Err: errors.New("connection refused")}, held, "holds the gate: connection refused"},
		{values(1, 0.5, 0.8), held, "rolls back stage staging, since Space shop-staging failed: check rate failed: 0.5 is below the minimum 0.9 for {pod=1}"},
		{values(math.NaN(), 1.5), held, "rolls back stage staging, since Space shop-staging failed: check rate failed: 1.5 is above the maximum 1"},
	} {
		f := checked(t, changev1alpha1.Check{}, &test.sample)
		f.get("change").Status.Workflow.Stages[3].OnFailure = changev1alpha1.StageFailureRollback // the stage that has the check
		f.expect(fmt.Sprint(test.sample), f.runFor(6), test.has, test.message)
	}
}

func TestSoakRequiresMeasurements(t *testing.T) {
	sample := values(1)
	f := checked(t, changev1alpha1.Check{}, &sample)
	f.Pass(time.Hour) // the hub is down
	f.expect("after the soak", f.run(), "dev staging", "has passed 1 of 3 measurements")
	f.set("shop-staging", failed)
	f.runFor(1)
	f.set("shop-staging", healthy)
	f.expect("in a new soak", f.runFor(2), "dev staging", "when staging has been healthy for 3m")
	f.Publish(f.Spaces["shop-staging"], f.Latest(f.Spaces["shop"]).Name, "")
	f.expect("with another revision", f.runFor(3), "dev staging", "when staging has been healthy for 3m")
	if got := f.get("change").Status.Measurements; len(got) != 1 || got[0].Passed != 2 || got[0].Query != `rate{tier="Staging"}` {
		t.Errorf("the measurements are %+v", got)
	}
	f.expect("at last", f.runFor(2), "dev staging prod-eu prod-us", "healthy with it")
}

func TestFailedCheckPersistsUntilRetry(t *testing.T) {
	sample := values(0)
	f := checked(t, changev1alpha1.Check{FailureLimit: 1}, &sample)
	f.expect("within the limit", f.runFor(1), "dev staging", "when staging has been healthy for 3m")
	f.runFor(1)
	sample = values(1)
	f.expect("with good values", f.runFor(5), "dev staging", "check rate failed: 0 is below the minimum 0.9")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionRetry, By: "bob"})
	f.expect("after a retry", f.runFor(4), "dev staging prod-eu prod-us", "healthy with it")
}

func TestPausedOrForcedOrderIsNotRolledBack(t *testing.T) {
	sample := values(0)
	f := checked(t, changev1alpha1.Check{}, &sample)
	f.get("change").Status.Workflow.Stages[2].OnFailure, f.get("change").Spec.Paused = changev1alpha1.StageFailureRollback, true
	f.expect("paused", f.runFor(3), "dev staging", "waiting for Space shop-staging of stage staging: check rate failed")
	f.get("change").Spec.Paused = false
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionForce, Stage: "prod", By: "bob", Reason: "the metric is wrong"})
	f.expect("forced", f.runFor(2), "dev staging prod-eu prod-us", "healthy with it")
}

// An order that is queued behind the failed one must not get between it and its rollback.
func TestStageRollbackPrecedesQueuedOrder(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
	f.change("first")
	f.run()
	f.change("second")
	f.expect("queued", f.run(), "dev", "waits for ChangeOrder first")
	f.set("shop-staging", failed)
	f.order = "first"
	f.Orders = append(f.Orders, *f.run().Rollback) // not accepted yet
	f.order = "second"
	f.expect("after the failure", f.run(), "dev", "waits for ChangeOrder first-back-")
}

func TestRollbackNameCollision(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
	f.change("first")
	f.run()
	f.set("shop-staging", failed)
	for range 2 {
		userOrder := *f.run().Rollback
		userOrder.Spec.Automatic, userOrder.Spec.Reverts = false, ""
		f.Orders = append(f.Orders, userOrder)
		f.get("first").Status.Phase = changev1alpha1.PhaseWaiting
		if next := f.run().Rollback; next == nil || next.Name == userOrder.Name {
			t.Fatalf("with a user's order %s, the rollback is %+v", userOrder.Name, next)
		}
		f.get("first").Status.Phase = changev1alpha1.PhaseWaiting
	}
	rollback := *f.run().Rollback
	f.Orders = append(f.Orders, rollback)
	f.get("first").Status.Phase = changev1alpha1.PhaseWaiting
	if decision := f.run(); decision.Rollback != nil || !strings.Contains(decision.Message, rollback.Name) {
		t.Errorf("rollback %s is not recognized: %s", rollback.Name, decision.Message)
	}
}
