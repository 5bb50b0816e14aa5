package gate_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const (
	healthy = simulation.Healthy
	failed  = simulation.Failed
	offline = simulation.Offline
)

// Each scenario covers a bug reported against another staged rollout tool.
func TestReportedFaults(t *testing.T) {
	for name, run := range map[string]func(*fleet){
		"argoproj/argo-cd#29410: health from before the change opens nothing": func(f *fleet) {
			f.change("change")
			f.expect("dev was healthy before", f.run(), "dev staging", "waiting for Space shop-staging of stage staging: 0 of 2 clusters are healthy")
		},
		"argoproj/argo-cd#22852: a later stage waits for all of the one before": func(f *fleet) {
			f.Settle = time.Hour
			f.change("change")
			f.run()
			f.set("shop-staging", healthy)
			f.expect("one cluster of staging is healthy", f.run(), "dev staging", "waiting for Space shop-staging of stage staging: 1 of 2 clusters are healthy")
			f.set("shop-staging", healthy, healthy)
			f.expect("both are", f.run(), "dev staging prod-eu prod-us", "")
		},
		"argoproj/argo-cd#19771: the blocking Space is reported": func(f *fleet) {
			f.change("change")
			f.run()
			f.set("shop-staging", healthy, failed)
			decision := f.run()
			f.expect("a cluster of staging fails", decision, "dev staging", "waiting for Space shop-staging of stage staging: 1 cluster failed")
			if len(decision.Held) != 1 || decision.Held[0].Space != "shop-staging" {
				f.Errorf("it is held by %+v", decision.Held)
			}
		},
		"kubefleet-dev/kubefleet#733, #845: a Space that joins an earlier stage gets the change first": func(f *fleet) {
			f.change("change")
			f.run()
			f.Add("shop-staging-us", "shop", 1, labels("Staging"))
			latest := f.Latest(f.Spaces["shop-staging-us"])
			latest.Status.Upstream = "simulated.shop.r1"
			f.set("shop-staging", healthy, healthy)
			f.expect("it joins staging", f.run(), "dev staging staging-us", "waiting for Space shop-staging-us")
			if joined := f.get("change").Status.Stages[2].Joined; len(joined) != 1 {
				f.Errorf("joined: %v", joined)
			}
			delete(f.Spaces, "shop-staging-us")
			f.expect("it is gone", f.run(), "dev staging staging-us prod-eu prod-us", "")
			f.Spaces["shop-dev"].Labels = labels("Retired")
			f.run()
			if left := f.get("change").Status.Stages[1].Left; len(left) != 1 {
				f.Errorf("left: %v", left)
			}
		},
		"kubefleet#638: all Spaces in no stage are named": func(f *fleet) {
			for _, name := range []string{"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"} {
				f.Add("shop-"+name, "shop", 1, labels("Sandbox"))
			}
			f.change("change")
			want := "in no stage, and so unchanged: shop-a, shop-b, shop-c, shop-d, shop-e, shop-f, shop-g, shop-h, shop-i, shop-j, shop-k, shop-l"
			if got := f.get("change").Status.Warnings; len(got) != 1 || got[0] != want {
				f.Errorf("got %q", got)
			}
		},
		"kubefleet#610: a stage without Spaces does not succeed": func(f *fleet) {
			f.workflow.Stages[2].WhereSpace = "Labels.Stage = 'Stageing'"
			f.change("change")
			f.expect("staging is empty", f.run(), "dev", "stage staging has no Spaces")
			if got := f.get("change").Status.Warnings[0]; got != "stage staging has no Spaces: no Space has Labels.Stage = 'Stageing': did you mean 'Staging'?" {
				f.Errorf("got %s", got)
			}
		},
		"kubefleet troubleshooting guide: overlapping changes are queued": func(f *fleet) {
			f.Settle = time.Hour
			f.change("first")
			f.run()
			f.change("second")
			f.expect("both want dev", f.run(), "dev", "")
			f.expect("staging is still the proof of the first", f.run(), "dev", "it waits for ChangeOrder first, which is in progress")
			f.Pass(2 * time.Hour)
			f.order = "first"
			f.expect("the first proceeds, although dev has the second", f.run(), "dev staging prod-eu prod-us", "waiting for Space shop-prod-eu")
			f.order = "second"
			f.expect("staging is free", f.run(), "dev staging", "waiting for Space shop-staging")
		},
		"Azure/AKS#5338: some failures are tolerated": func(f *fleet) {
			f.workflow.Stages[2].MaxFailures = &intstr.IntOrString{Type: intstr.Int, IntVal: 1}
			f.Add("shop-staging-us", "shop", 1, labels("Staging"))
			f.Add("shop-staging-ap", "shop", 1, labels("Staging"))
			f.change("change")
			f.run()
			f.set("shop-staging", failed, healthy)
			f.set("shop-staging-us", healthy)
			f.expect("one failed, one is not done", f.run(), "dev staging staging-ap staging-us", "waiting for Space shop-staging-ap")
			f.set("shop-staging-ap", failed)
			f.expect("two failed", f.run(), "dev staging staging-ap staging-us", "1 cluster failed")
			f.set("shop-staging-ap", healthy)
			f.expect("one failed", f.run(), "dev staging staging-ap staging-us prod-eu prod-us", "")
		},
		"Azure/AKS#5655, rancher/fleet#594: an offline cluster is not a failure, and blocks or stays pending": func(f *fleet) {
			f.change("change")
			f.run()
			f.set("shop-staging", healthy, offline)
			decision := f.run()
			f.expect("Hold", decision, "dev staging", "1 cluster offline")
			if f.get("change").Status.Stages[2].Failed != 0 {
				f.Error("an offline cluster counts as a failure")
			}
			f.get("change").Status.Workflow.Stages[2].Offline = changev1alpha1.OfflineOwe
			f.set("shop-staging", offline, offline)
			f.expect("all offline", f.run(), "dev staging", "2 clusters offline")
			f.set("shop-staging", healthy, offline)
			f.expect("Owe", f.run(), "dev staging prod-eu prod-us", "")
		},
		"akuity/kargo#7032: unknown health holds": func(f *fleet) {
			f.change("change")
			f.run()
			f.Spaces["shop-staging"].Status.Conditions = nil
			f.expect("nothing is known", f.run(), "dev staging", "its health is not known")
		},
		"akuity/kargo#4586: a soak ends at its time, and counts from when the stage before is healthy": func(f *fleet) {
			f.workflow.Stages[3].Soak = minutes(30)
			f.change("change")
			f.run()
			f.Pass(2 * time.Minute)
			done := f.Now
			decision := f.run()
			f.expect("it soaks", decision, "dev staging", "when staging has been healthy for 30m0s")
			if !decision.At.Equal(done.Add(30 * time.Minute)) {
				f.Errorf("At = %s, want %s", decision.At, done.Add(30*time.Minute))
			}
			f.Pass(10 * time.Minute)
			f.set("shop-staging", failed)
			f.run()
			f.set("shop-staging", healthy)
			f.Pass(25 * time.Minute)
			f.expect("it was not healthy in between", f.run(), "dev staging", "when staging has been healthy for 30m0s")
			f.Pass(5 * time.Minute)
			f.expect("it has soaked", f.run(), "dev staging prod-eu prod-us", "")
		},
		"akuity/kargo#4237: a stage can be forced": func(f *fleet) {
			f.workflow.Stages[3].Soak, f.workflow.Stages[3].Approvals = minutes(30), 2
			f.change("change")
			f.run()
			f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionForce, Stage: "prod", By: "carol", Reason: "outage"})
			f.expect("forced", f.run(), "dev staging prod-eu prod-us", "")
		},
		"akuity/kargo#1776: an order is never promoting when nothing happens": func(f *fleet) {
			f.change("change")
			for range 20 {
				if decision := f.run(); decision.Phase == changev1alpha1.PhasePromoting && len(decision.Promote) == 0 {
					f.Errorf("promoting, and nothing is: %s", decision.Message)
				}
				f.Pass(time.Minute)
			}
		},
		"akuity/kargo#1422: a freeze allows exceptions": func(f *fleet) {
			f.Windows = []changev1alpha1.ChangeWindow{{ObjectMeta: metav1.ObjectMeta{Name: "freeze"}, Spec: changev1alpha1.ChangeWindowSpec{
				Reason: "black friday", Until: &metav1.Time{Time: f.Now.Add(time.Hour)},
			}}}
			f.change("change")
			f.expect("stopped", f.run(), "", "ChangeWindow freeze is closed until 2026-01-05T10:00:00Z: black friday")
			f.Windows[0].Spec.Exceptions = []string{"simulation/change"}
			f.expect("an exception", f.run(), "dev staging", "")
		},
		"rancher/fleet#192: a paused order moves nothing": func(f *fleet) {
			f.change("change", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Paused = true })
			f.expect("paused", f.run(), "", "it is paused")
		},
		"rancher/fleet#2891: maxConcurrency is independent of maxFailures": func(f *fleet) {
			f.Settle = time.Hour
			f.workflow.Stages[3].MaxConcurrency = &intstr.IntOrString{Type: intstr.String, StrVal: "50%"}
			f.change("change")
			f.run()
			f.set("shop-staging", healthy, healthy)
			f.expect("half of prod", f.run(), "dev staging prod-eu", "")
			f.set("shop-prod-eu", healthy, healthy, failed)
			f.expect("the first half fails", f.run(), "dev staging prod-eu", "stage prod has stopped, since Space shop-prod-eu failed")
			f.set("shop-prod-eu", healthy, healthy, healthy)
			f.expect("it recovers", f.run(), "dev staging prod-eu prod-us", "")
		},
		"a Space that occupies a slot without settling is reported": func(f *fleet) {
			f.workflow.Stages[3].MaxConcurrency = &intstr.IntOrString{Type: intstr.Int, IntVal: 1}
			f.change("change")
			f.run()
			f.Pass(time.Hour)
			f.run()
			f.set("shop-prod-eu", healthy, healthy, offline)
			decision := f.run()
			f.expect("a cluster of the first Space is offline", decision, "dev staging prod-eu", "Space shop-prod-eu of stage prod: 1 cluster offline")
			if decision.Phase != changev1alpha1.PhaseWaiting || len(decision.Held) != 1 || decision.Held[0].Space != "shop-prod-eu" {
				f.Errorf("it is %s, and held by %+v", decision.Phase, decision.Held)
			}
			f.set("shop-prod-eu", healthy, healthy, healthy)
			f.expect("it is back", f.run(), "dev staging prod-eu prod-us", "")
		},
		"open-cluster-management-io/ocm MaxFailures: a stage that degrades closes the gate ahead, also within a stage": func(f *fleet) {
			f.Settle = time.Hour
			f.workflow.Stages[3].MaxConcurrency = &intstr.IntOrString{Type: intstr.Int, IntVal: 1}
			f.change("change")
			f.run()
			f.set("shop-staging", healthy, healthy)
			f.run()
			f.set("shop-prod-eu", healthy, healthy, healthy)
			f.set("shop-staging", failed)
			f.expect("staging degrades while prod is half done", f.run(), "dev staging prod-eu", "waiting for Space shop-staging of stage staging")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newFleet(t))
		})
	}
}

func TestPromotionThroughAllStages(t *testing.T) {
	f := newFleet(t)
	f.change("change", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "" })
	f.expect("not promoted", f.run(), "", "stage dev is waiting for promotion")
	f.get("change").Spec.PromoteTo = "staging"
	f.expect("up to staging", f.run(), "dev staging", "waiting for Space shop-staging")
	f.Pass(time.Hour)
	f.expect("staging is healthy", f.run(), "dev staging", "stage prod is waiting for promotion")
	f.get("change").Spec.PromoteTo = "prod"
	f.expect("up to prod", f.run(), "dev staging prod-eu prod-us", "all stages have the change; waiting for Space shop-prod-eu")
	f.Pass(time.Hour)
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseComplete || f.get("change").Status.EndTime == nil {
		t.Errorf("got %s: %s", decision.Phase, decision.Message)
	}
	f.workflow.Final = changev1alpha1.WorkflowFinal{}
	f.change("more")
	f.run()
	f.Pass(time.Hour)
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseUnverified {
		t.Errorf("without final prerequisites, it is %s: %s", decision.Phase, decision.Message)
	}
}

func TestApprovals(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[3].Approvals = 1
	f.change("change")
	f.run()
	f.Pass(time.Hour)
	f.expect("no approvals", f.run(), "dev staging", "stage prod needs 1 more approval from users other than alice")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "alice"})
	f.expect("the author has", f.run(), "dev staging", "needs 1 more approval")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	order := f.get("change")
	order.Spec.Decisions[1].Contents = "other"
	f.expect("bob has approved something else", f.run(), "dev staging", "needs 1 more approval")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionReject, Stage: "prod", By: "carol", Reason: "too late"})
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	f.expect("carol has rejected it", f.run(), "dev staging", "carol has rejected stage prod: too late")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "carol"})
	f.expect("both have approved", f.run(), "dev staging prod-eu prod-us", "")
}

// An order delivers all revisions that its Spaces lack, so none of their proposers can approve it.
func TestProposersCannotApprove(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[3].Approvals = 1
	f.Spaces["shop-prod-eu"].Spec.Upstream = "shop-staging"
	f.Publish(f.Spaces["shop-prod-eu"], f.Latest(f.Spaces["shop-staging"]).Name, "")
	propose := func(space, upstream, by string) { f.Publish(f.Spaces[space], upstream, "").Spec.ProposedBy = by }
	propose("shop", "", "mallory")
	propose("shop-staging", f.upstreamOf("shop-staging"), "trudy")
	changed := f.Publish(f.Spaces["shop-staging"], f.upstreamOf("shop-staging"), "earlier")
	changed.Spec.ProposedBy, changed.Status.Pushed = "dave", "push-mine"
	propose("shop", "", "bob")
	f.create("change")
	f.run()
	f.Pass(time.Hour)
	for _, by := range []string{"alice", "mallory", "trudy", "dave", "bob"} {
		f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: by})
	}
	f.expect("only authors have approved", f.run(), "dev staging", "stage prod needs 1 more approval from users other than alice and bob and dave and mallory and trudy")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "carol"})
	f.expect("carol has", f.run(), "dev staging prod-eu prod-us", "")

	propose("shop", "", "bob") // all Spaces already have mallory's revision
	f.create("more")
	f.run()
	f.Pass(time.Hour)
	f.expect("earlier proposers can approve", f.run(), "dev staging", "from users other than alice and bob: ")
}

func TestClonedWorkflowWarning(t *testing.T) {
	f := newFleet(t)
	f.change("change", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Workflow.Space = "shop" })
	want := "the ChangeWorkflow is in Space shop, from where each variant gets a copy: put it into a Space of its own"
	if got := f.get("change").Status.Warnings; len(got) != 1 || got[0] != want {
		t.Errorf("got %q", got)
	}
}

func TestInvalidPlansAreRefused(t *testing.T) {
	for want, edit := range map[string]func(*fleet){
		"Space shop-dev is in stage dev and in stage staging":                       func(f *fleet) { f.workflow.Stages[2].WhereSpace = "Labels.Stage IN ('Staging', 'Development')" },
		"takes its changes from shop-staging, which does not have this one by then": func(f *fleet) { f.Spaces["shop-dev"].Spec.Upstream = "shop-staging" },
	} {
		f := newFleet(t)
		edit(f)
		if _, err := f.Create("change", changev1alpha1.ChangeOrderSpec{Space: "shop"}, f.workflow); err == nil || !contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	f := newFleet(t)
	f.change("first")
	f.rollBack("first-back", "first")
	for want, spec := range map[string]changev1alpha1.ChangeOrderSpec{
		"there is no Space store":         {Space: "store"},
		"names Space shop-x":              {Space: "shop", InScopeSpaces: []string{"shop-x"}},
		"names stage live":                {Space: "shop", PromoteTo: "live"},
		"has no published revision a.b.c": {Space: "shop", PackageRevision: "a.b.c"},
		"there is no ChangeOrder x":       {Space: "shop", Reverts: "x"},
		"first-back is itself a rollback": {Space: "shop", Reverts: "first-back"},
	} {
		if _, err := f.Create("change", spec, f.workflow); err == nil || !contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestWindowHours(t *testing.T) {
	hours := &changev1alpha1.WeeklyHours{Days: []changev1alpha1.Weekday{"Mon", "Fri"}, From: "22:00", To: "02:00", TimeZone: "Europe/Zurich"}
	windows := []*changev1alpha1.ChangeWindow{{ObjectMeta: metav1.ObjectMeta{Name: "night"}, Spec: changev1alpha1.ChangeWindowSpec{Reason: "r", Hours: hours}}}
	for at, want := range map[string]struct {
		open bool
		next string
	}{
		"2026-01-05T20:59:00Z": {false, "2026-01-05T21:00:00Z"}, // a Monday, when Zurich is an hour ahead
		"2026-01-05T21:00:00Z": {true, "2026-01-06T01:00:00Z"},
		"2026-01-06T00:59:00Z": {true, "2026-01-06T01:00:00Z"},
		"2026-01-06T01:00:00Z": {false, "2026-01-09T21:00:00Z"},
		"2026-07-10T20:30:00Z": {true, "2026-07-11T00:00:00Z"}, // two hours in summer
	} {
		now, _ := time.Parse(time.RFC3339, at)
		next, _ := time.Parse(time.RFC3339, want.next)
		closed, transition := gate.CheckWindows(windows, gate.Attributes(&changev1alpha1.Space{}, nil), "", now)
		if closed == nil != want.open || !transition.Equal(next) {
			t.Errorf("at %s: %v until %s, want %+v", at, closed, transition, want)
		}
	}
}

// An invalid window blocks the whole fleet, so its message must say what to correct.
func TestInvalidWindowMessage(t *testing.T) {
	for want, spec := range map[string]changev1alpha1.ChangeWindowSpec{
		"closed until it is deleted: r; it applies to all Spaces until its whereSpace is corrected: ": {WhereSpace: "Label.Stage = 'Production'"},
		"r; it never opens until its timeZone is corrected: unknown time zone Europe/Zurch":           {Hours: &changev1alpha1.WeeklyHours{From: "09:00", To: "16:00", TimeZone: "Europe/Zurch"}},
	} {
		spec.Reason = "r"
		windows := []*changev1alpha1.ChangeWindow{{ObjectMeta: metav1.ObjectMeta{Name: "freeze"}, Spec: spec}}
		closed, _ := gate.CheckWindows(windows, gate.Attributes(&changev1alpha1.Space{}, nil), "", time.Now())
		if closed == nil || !contains(closed.String(), want) {
			t.Errorf("got %v, want %s", closed, want)
		}
	}
}

func TestIndefiniteWindowIsReportedOverTimedOne(t *testing.T) {
	freeze := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: "freeze"}}
	night := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: "night"}}
	night.Spec.Hours = &changev1alpha1.WeeklyHours{Days: []changev1alpha1.Weekday{"Mon"}, From: "22:00", To: "23:00", TimeZone: "UTC"}
	noon := time.Date(2026, time.January, 5, 12, 0, 0, 0, time.UTC)
	for _, windows := range [][]*changev1alpha1.ChangeWindow{{freeze, night}, {night, freeze}} {
		closed, _ := gate.CheckWindows(windows, gate.Attributes(&changev1alpha1.Space{}, nil), "", noon)
		if closed == nil || !closed.Opens.IsZero() {
			t.Errorf("%s first: got %v, want the window without an end", windows[0].Name, closed)
		}
	}
}
