package rollout

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// driver reconciles like a controller: incrementally if possible, and otherwise in full.
type driver struct {
	*rollFixture
	members  []Member
	revision string
	objects  []Object
	// formerFor is Former.For.
	formerFor func(context.Context, string, []dispatch.Work) (Former, error)
	progress  Progress
	updates   int
}

func newDriver(t *testing.T, clusters string) *driver {
	d := &driver{rollFixture: newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, clusters)}
	for i, name := range d.clusters {
		d.members = append(d.members, Member{Cluster: name, Group: Group{Index: int32(i / 3)}})
	}
	return d
}

func (d *driver) plan() Plan {
	return Plan{
		Owner: shop, Revision: d.revision, Objects: d.objects, Members: d.members, Strategy: d.strategy, Paused: d.paused, Fleet: d.fleet,
		Former: func(context.Context) (Former, error) { return Former{Contents: d.contents, For: d.formerFor}, nil },
	}
}

// full runs a full reconcile and returns the phases.
func (d *driver) full() string {
	d.t.Helper()
	d.contents.Add(d.objects)
	for _, m := range d.members {
		if m.Blocked == nil {
			d.contents.Add(m.Objects)
		}
	}
	works, err := d.Works(d.t.Context(), shop)
	if err == nil {
		d.progress, err = d.Roll(d.t.Context(), d.plan(), works)
	}
	if err == nil {
		_, err = d.Remove(d.t.Context(), Removal{
			Owner: shop.UID, Works: works, Wanted: d.progress.Wanted, Standings: d.progress.Standings, Fleet: d.fleet, IsCurrent: isCurrent,
		})
	}
	if err != nil {
		d.t.Fatal(err)
	}
	return d.phases()
}

func (d *driver) update(clusters ...string) string {
	d.t.Helper()
	var changes []Change
	for _, name := range clusters {
		changes = append(changes, Change{Cluster: name, Work: "some"})
	}
	before, statuses := slices.Clone(d.progress.Members), slices.Clone(d.progress.Standings)
	handled, err := d.UpdateProgress(d.t.Context(), d.plan(), &d.progress, changes)
	if err != nil {
		d.t.Fatal(err)
	}
	if !handled {
		return d.full()
	}
	d.updates++
	for i, m := range d.progress.Members {
		current := d.progress.ObjectStatusesOf(i)
		if (m.Phase != before[i].Phase || !slices.Equal(current, statuses[:len(current)])) && !slices.Contains(d.progress.Updated, i) {
			d.t.Errorf("cluster %s has changed, but is not among the updated %v", m.Cluster, d.progress.Updated)
		}
		statuses = statuses[len(current):]
	}
	return d.phases()
}

func (d *driver) phases() (phases string) {
	for _, m := range d.progress.Members {
		phases += string(m.Phase[0])
	}
	return phases
}

func (d *driver) check(got, want string, log ...string) {
	d.t.Helper()
	if got != want {
		d.t.Errorf("the phases are %s, want %s", got, want)
	}
	d.want(want, log...)
}

// settle reconciles until nothing is written, with an event for each write. It returns all writes, sorted.
func (d *driver) settle(reconcile func(...string) string, changed ...string) []string {
	var all []string
	for idle := 0; idle < 2; idle++ {
		reconcile(changed...)
		log := strings.Fields(d.fake.Take())
		d.fake.Finish()
		all, changed = append(all, log...), nil
		for _, entry := range log {
			changed, idle = append(changed, entry[1:2]), -1
		}
	}
	slices.Sort(all)
	return all
}

func TestIncrementalPassesEqualFullOnes(t *testing.T) {
	const clusters = "a b c d e f g h i"
	soaking, limited, groups := progressive("3", "1", time.Minute), progressive("2", "1", 0), perGroup("1")
	limited.Progressive.ProgressDeadline, groups.ProgressivePerGroup.MinSuccessTime.Duration = "2m", time.Minute
	all := clusterv1alpha1.RolloutStrategy{All: &clusterv1alpha1.RolloutAll{RolloutConfig: clusterv1alpha1.RolloutConfig{ProgressDeadline: "2m"}}}
	for seed, strategy := range []clusterv1alpha1.RolloutStrategy{all, soaking, limited, groups} {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		full, incremental := newDriver(t, clusters), newDriver(t, clusters)
		full.strategy, incremental.strategy = strategy, strategy
		for step := range 250 {
			name, event, other := full.clusters[random.IntN(len(full.clusters))], random.IntN(25), random.IntN(4)
			var changed []string
			for _, d := range []*driver{full, incremental} {
				switch {
				case step == 0, event == 0:
					d.revision = fmt.Sprint(step)
					d.objects = []Object{object(t, "db", fmt.Sprint(other)), object(t, "web", d.revision, "db"), object(t, "job", "1")}[:2+other%2]
					d.progress = Progress{}
				case event == 1:
					d.paused, d.progress = other == 0, Progress{}
				case event < 8:
					d.now = d.now.Add(35 * time.Second)
				case event < 12:
					d.fake.Mute[name], changed = other == 0, []string{name}
				default:
					d.fake.Sick[name], changed = other == 0, []string{name}
				}
			}
			wantLog, gotLog := full.settle(func(...string) string { return full.full() }), incremental.settle(incremental.update, changed...)
			summary := func(d *driver, log []string) []any {
				var reasons []string
				for _, status := range d.progress.Standings {
					reasons = append(reasons, status.Reading.Reason)
				}
				return []any{d.phases(), log, reasons, d.progress.Stopped, d.progress.Next, d.progress.Due, d.progress.Wanted}
			}
			if diff := cmp.Diff(summary(full, wantLog), summary(incremental, gotLog)); diff != "" {
				t.Fatalf("seed %d, step %d (-full +incremental):\n%s", seed, step, diff)
			}
		}
		if incremental.updates < 400 {
			t.Errorf("seed %d: only %d passes were incremental", seed, incremental.updates)
		}
	}
}

func TestEventReadsOnlyAffectedClusters(t *testing.T) {
	d := newDriver(t, "a b c d e f")
	d.strategy = progressive("1", "0", 0)
	d.strategy.Progressive.ProgressDeadline = "10m"
	d.revision, d.objects, d.fake.Sick["a"] = "1", web(t, "1"), true
	d.check(d.full(), "PWWWWW", "+a/web")
	d.fake.Reads = 0
	d.check(d.update("a"), "PWWWWW")
	d.fake.Sick["a"] = false
	d.check(d.update("a"), "SPWWWW", "+b/web")
	if d.fake.Reads != 4 || d.updates != 2 { // a twice, a from the API server, and b
		t.Errorf("%d reads in %d incremental passes", d.fake.Reads, d.updates)
	}
	d.fake.Sick["b"], d.now = true, d.progress.Due
	d.check(d.update(), "SFWWWW")
	if !d.progress.Stopped {
		t.Error("the rollout continues after a cluster has exceeded the deadline")
	}
}

func (d *driver) vary(cluster int, variant string, objects []Object) {
	d.members[cluster].Variant, d.members[cluster].Objects = variant, objects
}

func TestVariantFollowsStrategyAndPause(t *testing.T) {
	d := newDriver(t, "a b")
	both := func(value string) []Object { return []Object{object(t, "db", "1"), object(t, "web", value)} }
	d.revision, d.objects = "1", both("")
	d.vary(0, "1", both("eu"))
	d.vary(1, "1", both("eu"))
	d.check(d.full(), "PP", "+a/db", "+a/web", "+b/db", "+b/web")
	d.check(d.full(), "SS")

	d.paused = true
	d.vary(0, "2", both("us"))
	d.vary(1, "2", both("us"))
	d.check(d.full(), "WW")
	d.fake.SigningEpoch = "new"
	d.check(d.full(), "WW", "+a/db", "+a/web", "+b/db", "+b/web")
	if revision, variant := WrittenFor(d.fake.Works["b"][nameOf("web")]); revision != "1" || variant != "1" {
		t.Errorf("a re-signed work is for revision %q and variant %q", revision, variant)
	}

	d.paused, d.strategy, d.fake.Sick["a"] = false, progressive("1", "0", 0), true
	d.strategy.Progressive.ProgressDeadline = "10m"
	d.now = d.now.Add(time.Hour) // the deadline starts again
	d.check(d.full(), "PW", "+a/web")
	d.restart()
	d.check(d.full(), "PW")
	d.fake.Sick["a"] = false
	d.check(d.update("a"), "SP", "+b/web")

	d.vary(0, "", both("none"))
	d.check(d.full(), "PS", "+a/web")
	if _, variant := WrittenFor(d.fake.Works["a"][nameOf("web")]); variant != "" {
		t.Errorf("the work keeps variant %q", variant)
	}
}

func TestBlockedClusterIsSkippedAndResigned(t *testing.T) {
	d := newDriver(t, "a b c")
	d.revision, d.objects = "1", web(t, "1")
	d.check(d.full(), "PPP", "+a/web", "+b/web", "+c/web")
	d.formerFor = func(_ context.Context, _ string, works []dispatch.Work) (Former, error) {
		if len(works) != 1 {
			t.Errorf("got %d works, want 1", len(works))
		}
		return Former{Contents: d.contents}, nil
	}
	d.revision, d.objects, d.strategy = "2", web(t, "2"), progressive("1", "0", 0)
	d.members[0].Blocked, d.members[0].Objects = &Problem{"Missing", "no label"}, []Object{{Name: "web"}}
	d.check(d.full(), "BPW", "+b/web")
	if got := d.progress.Standings[0]; !got.Blocked || got.Reading.Reason != "Missing" || got.Reading.State != dispatch.Unknown {
		t.Errorf("status = %+v", got)
	}
	d.check(d.update("a", "b"), "BSP", "+c/web")
	d.fake.SigningEpoch = "new"
	d.check(d.full(), "BPP", "+a/web", "+b/web", "+c/web")
	if revision, _ := WrittenFor(d.fake.Works["a"][nameOf("web")]); revision != "1" {
		t.Errorf("the blocked cluster has revision %s", revision)
	}
	d.members[0].Blocked, d.members[0].Objects = nil, nil
	d.check(d.full(), "PSS", "+a/web")
}

func TestMemberWithoutObjects(t *testing.T) {
	d := newDriver(t, "a b")
	d.revision, d.objects = "1", web(t, "1")
	d.check(d.full(), "PP", "+a/web", "+b/web")
	d.revision, d.objects, d.strategy, d.fake.Mute["a"] = "2", web(t, "2"), progressive("1", "0", 0), true
	d.vary(0, "1", []Object{})
	d.check(d.full(), "PW", "-a/web")
	d.fake.Finish()
	d.check(d.update("a"), "SP", "+b/web")

	d.paused = true
	d.formerFor = func(context.Context, string, []dispatch.Work) (Former, error) {
		return Former{Stable: "2", Objects: d.objects, Variant: "2"}, nil
	}
	d.vary(0, "2", d.objects)
	d.check(d.full(), "WS") // it has not joined, so it does not get the stable revision
}

func TestUrgentSkipsStrategyButNotPause(t *testing.T) {
	d := newDriver(t, "a b c")
	d.revision, d.objects, d.strategy, d.paused = "1", web(t, "1"), progressive("1", "0", 0), true
	d.members[1].Urgent, d.members[2].Urgent = true, true
	d.check(d.full(), "WWW")
	d.paused = false
	d.check(d.full(), "WPP", "+b/web", "+c/web")
}

func TestTooManyFailures(t *testing.T) {
	tolerant := clusterv1alpha1.RolloutStrategy{All: &clusterv1alpha1.RolloutAll{RolloutConfig: config("1", 0)}}
	for name, test := range map[string]struct {
		strategy clusterv1alpha1.RolloutStrategy
		members  string
		want     bool
	}{
		"no strategy":          {clusterv1alpha1.RolloutStrategy{}, "S F", true},
		"within maxFailures":   {tolerant, "S F O", false},
		"in the last wave":     {progressive("1", "1", 0), "S F F", true},
		"one in each group":    {perGroup("1"), "F S F1 S1", false},
		"in a mandatory group": {perGroup("1", clusterv1alpha1.MandatoryDecisionGroup{GroupIndex: 1}), "W F1", true},
	} {
		if got := TooManyFailures(test.strategy, members(test.members)); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestPostponedResigning(t *testing.T) {
	for _, selected := range []int{1, 2} {
		d := newDriver(t, "a b")
		d.revision, d.objects = "1", web(t, "1")
		d.check(d.full(), "PP", "+a/web", "+b/web")
		until := d.now.Add(time.Second)
		d.fake.OnDeliver = func(delivery dispatch.Delivery) error {
			if delivery.Paced && d.now.Before(until) {
				return &dispatch.PostponedError{Until: until, Reading: dispatch.Feedback{State: dispatch.Healthy, Reason: condition.ReasonHealthy}}
			}
			return nil
		}
		d.Engine = New(d.fake, Options{Settle: settle, PaceResigning: true, Now: func() time.Time { return d.now }})
		d.members, d.fake.SigningEpoch = d.members[:selected], "new"
		d.check(d.full(), "SS"[:selected])
		if d.now = d.progress.Due; !d.now.Equal(until) {
			t.Fatalf("Due = %s", d.now)
		}
		d.check(d.update(), "PP"[:selected], "+a/web", "+b/web")
	}
}
