package rollout

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// rollFixture is a hub that rolls out revisions to clusters a, b, c and so on.
type rollFixture struct {
	*hub
	strategy clusterv1alpha1.RolloutStrategy
	paused   bool
	clusters []string
	// revisions and contents hold every revision so far. stable is the last one that succeeded everywhere.
	revisions map[string][]Object
	stable    string
	contents  Contents
	// statuses is the result of the last reconcile.
	statuses []ObjectStatus
}

func newRollFixture(t *testing.T, strategy clusterv1alpha1.RolloutStrategy, clusters string) *rollFixture {
	f := &rollFixture{hub: newHub(t), strategy: strategy, clusters: strings.Fields(clusters), revisions: map[string][]Object{}, contents: Contents{}}
	for _, cluster := range f.clusters {
		f.join(cluster)
	}
	return f
}

func (f *rollFixture) join(name string, marks ...string) {
	clusters := map[string]*clusterv1.ManagedCluster{name: member(name, append(marks, setLabel+"=eu")...)}
	for other, cluster := range f.fleet.Clusters {
		if other != name {
			clusters[other] = cluster
		}
	}
	f.fleet.Clusters = clusters
}

// roll reconciles once, and returns the phases of all clusters.
func (f *rollFixture) roll(revision string, objects ...Object) string {
	f.t.Helper()
	f.revisions[revision] = objects
	f.contents.Add(objects)
	works, err := f.Works(f.t.Context(), shop)
	if err != nil {
		f.t.Fatal(err)
	}
	plan := Plan{
		Owner: shop, Revision: revision, Objects: objects, Strategy: f.strategy, Paused: f.paused, Fleet: f.fleet,
		Former: func(context.Context) (Former, error) {
			return Former{Stable: f.stable, Objects: f.revisions[f.stable], Contents: f.contents}, nil
		},
	}
	for _, cluster := range f.clusters {
		plan.Members = append(plan.Members, Member{Cluster: cluster})
	}
	progress, err := f.Roll(f.t.Context(), plan, works)
	if err != nil {
		f.t.Fatal(err)
	}
	f.statuses = progress.Standings
	_, err = f.Remove(f.t.Context(), Removal{
		Owner: shop.UID, Works: works, Wanted: progress.Wanted, Standings: progress.Standings, Fleet: f.fleet, IsCurrent: isCurrent,
	})
	if err != nil {
		f.t.Fatal(err)
	}
	if want := len(f.clusters) * len(objects); len(progress.Standings) != want {
		f.t.Errorf("got %d statuses, want %d", len(progress.Standings), want)
	}
	phases := ""
	for _, member := range progress.Members {
		phases += string(member.Phase[0])
	}
	if strings.Trim(phases, "S") == "" {
		f.stable = revision
	}
	return phases
}

// expect rolls, and checks the phases and what was written.
func (f *rollFixture) expect(phases, revision string, objects []Object, log ...string) {
	f.t.Helper()
	if got := f.roll(revision, objects...); got != phases {
		f.t.Errorf("revision %s: phases = %s, want %s", revision, got, phases)
	}
	f.want("revision "+revision, log...)
}

func web(t *testing.T, value string) []Object { return []Object{object(t, "web", value)} }

func TestProgressiveRollout(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b c")
	f.expect("PPP", "1", web(t, "1"), "+a/web", "+b/web", "+c/web")
	f.expect("SSS", "1", web(t, "1"))
	f.strategy = progressive("1", "0", 0)
	f.expect("PWW", "2", web(t, "2"), "+a/web")
	f.fake.Sick["a"] = true
	f.expect("PWW", "2", web(t, "2"))
	f.restart()
	f.expect("PWW", "2", web(t, "2"))
	f.fake.Sick["a"] = false
	f.fake.Mute["a"] = true // its feedback may be stale
	f.expect("PWW", "2", web(t, "2"))
	f.fake.Mute["a"] = false
	f.expect("SPW", "2", web(t, "2"), "+b/web")
	f.expect("SSP", "2", web(t, "2"), "+c/web")
	f.expect("SSS", "2", web(t, "2"))
}

func TestSupersededRevisionIsSkipped(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b c")
	f.roll("1", web(t, "1")...)
	f.expect("SSS", "1", web(t, "1"), "+a/web", "+b/web", "+c/web")
	f.strategy = progressive("1", "0", 0)
	f.expect("PWW", "2", web(t, "2"), "+a/web")
	f.fake.Sick["a"] = true
	f.expect("PWW", "3", web(t, "3"), "+a/web")
	f.fake.Sick["a"] = false
	f.expect("SPW", "3", web(t, "3"), "+b/web")
	// Revert to the content of revision 1, which c still has.
	f.expect("PWS", "4", web(t, "1"), "+a/web")
	f.expect("SPS", "4", web(t, "1"), "+b/web")
}

// Waiting clusters have their current content re-signed, and a joining cluster gets the stable revision.
func TestWaitingClustersKeepStableRevision(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	both := func(value string) []Object { return []Object{object(t, "db", value), object(t, "web", value, "db")} }
	f.roll("1", both("1")...)
	f.roll("1", both("1")...)
	f.expect("SS", "1", both("1"), "+a/db", "+b/db", "+a/web", "+b/web")
	f.strategy = progressive("1", "0", 0)
	f.fake.Sick["a"] = true
	f.expect("PW", "2", both("2"), "+a/db")
	f.clusters = append(f.clusters, "c")
	f.join("c")
	f.expect("PWW", "2", both("2"), "+c/db")
	f.restart()
	f.expect("PWW", "2", both("2"), "+c/web")
	f.fake.SigningEpoch = "new"
	f.expect("PWW", "2", both("2"), "+a/db", "+a/web", "+b/db", "+b/web", "+c/db", "+c/web")
	f.expect("PWW", "2", both("2"))
	for _, cluster := range []string{"b", "c"} {
		for name, work := range f.fake.Works[cluster] {
			if object := f.revisions["1"][0]; name == object.Content.WorkName() && !object.Content.Is(work.Annotations[dispatch.ContentHashAnnotation]) {
				t.Errorf("cluster %s has %v", cluster, work.Annotations)
			}
		}
	}
}

// Dependencies block a component's changes, but not its re-signing.
func TestResigningIgnoresDependencies(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a")
	both := []Object{object(t, "db", "1"), object(t, "web", "1", "db")}
	f.roll("1", both...)
	f.expect("P", "1", both, "+a/db", "+a/web")
	f.fake.Sick["db"] = true
	f.fake.SigningEpoch = "new"
	f.expect("P", "1", both, "+a/db", "+a/web")
	f.expect("P", "1", both)
}

// Works on deselected or unreachable clusters must not keep an old key in use.
func TestRetainedWorksAreResigned(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	f.roll("1", web(t, "1")...)
	f.expect("SS", "1", web(t, "1"), "+a/web", "+b/web")
	f.clusters = []string{"a"}
	f.join("b", "down")
	f.expect("P", "2", web(t, "2"), "+a/web")
	f.fake.SigningEpoch = "new"
	f.expect("P", "2", web(t, "2"), "+a/web", "+b/web")
	if kept := f.fake.Works["b"][nameOf("web")].Annotations; !web(t, "1")[0].Content.Is(kept[dispatch.ContentHashAnnotation]) || kept[revisionAnnotation] != "1" {
		t.Errorf("b has %v", kept)
	}
	f.expect("S", "2", web(t, "2"))
}

// A work that is deleted during a long reconcile must not be recreated.
func TestKeepDoesNotRecreateDeletedWork(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a")
	f.expect("P", "1", web(t, "1"), "+a/web")
	works, err := f.Works(t.Context(), shop)
	if err != nil {
		t.Fatal(err)
	}
	delete(f.fake.Works["a"], nameOf("web"))
	err = f.Keep(t.Context(), shop, works, func(context.Context) (Former, error) {
		former := Former{Contents: Contents{}}
		former.Contents.Add(web(t, "1"))
		return former, nil
	})
	if err != nil || len(f.fake.Works["a"]) > 0 {
		t.Errorf("the cluster has %v (%v)", f.fake.Works["a"], err)
	}
}

// An unchanged component reports its actual health, even on clusters that wait for the revision.
func TestUnchangedObjectsDoNotWait(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	f.roll("1", object(t, "db", "1"), object(t, "web", "1"))
	f.roll("1", object(t, "db", "1"), object(t, "web", "1"))
	f.strategy = progressive("1", "0", 0)
	states := func() map[string]string {
		f.roll("2", object(t, "db", "1"), object(t, "web", "2"))
		found := map[string]string{}
		for _, status := range f.statuses {
			found[status.Cluster+"/"+status.Object] = status.Reading.Reason
		}
		return found
	}
	want := map[string]string{
		"a/db": condition.ReasonHealthy, "a/web": dispatch.ReasonNotApplied, "b/db": condition.ReasonHealthy, "b/web": condition.ReasonWaitingForRollout,
	}
	if diff := cmp.Diff(want, states()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	f.fake.Sick["b"] = true
	if got := states()["b/db"]; got == condition.ReasonHealthy || got == condition.ReasonWaitingForRollout {
		t.Errorf("db on b is not healthy, and reads as %s", got)
	}
}

func TestPauseStopsRollout(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	f.paused = true
	f.expect("WW", "1", web(t, "1"))
	f.paused = false
	f.expect("PP", "1", web(t, "1"), "+a/web", "+b/web")
	f.expect("SS", "1", web(t, "1"))
	f.paused = true
	f.expect("WW", "2", web(t, "2"))
	f.expect("WW", "3", []Object{object(t, "other", "1")}) // nothing is removed either
	f.paused = false
	f.expect("PP", "4", web(t, "2"), "+a/web", "+b/web")
}

func TestComponentRemovalIsProgressive(t *testing.T) {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b")
	two := []Object{object(t, "old", "1"), object(t, "web", "1")}
	f.roll("1", two...)
	f.expect("SS", "1", two, "+a/old", "+a/web", "+b/old", "+b/web")
	f.strategy = progressive("1", "0", 0)
	f.expect("PW", "2", web(t, "1"), "-a/old")
	f.expect("PW", "2", web(t, "1"))
	f.fake.Finish()
	f.expect("SP", "2", web(t, "1"), "-b/old")
	// The component is not restored on waiting clusters, even if the newest revision has it again.
	f.fake.Finish()
	f.paused = true
	f.expect("WW", "3", web(t, "2"))
	f.expect("WW", "4", two)
	f.clusters = append(f.clusters, "c")
	f.join("c")
	f.expect("WWW", "4", two, "+c/old", "+c/web")
}

// newUpgrade returns four clusters at revision 1, with a progressive strategy and a deadline of 10 minutes.
func newUpgrade(t *testing.T, concurrency string) *rollFixture {
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b c d")
	f.roll("1", web(t, "1")...)
	f.roll("1", web(t, "1")...)
	f.fake.Take()
	f.strategy = progressive(concurrency, "0", 0)
	f.strategy.Progressive.ProgressDeadline = "10m"
	return f
}

func TestFailedAndUnreachableClusters(t *testing.T) {
	f := newUpgrade(t, "1")
	f.join("a", "down")
	f.fake.Down["a"] = true
	f.fake.Sick["b"] = true
	f.expect("OPWW", "2", web(t, "2"), "+b/web")
	f.expect("OPWW", "2", web(t, "2"))
	f.now = f.now.Add(10 * time.Minute)
	f.expect("OFWW", "2", web(t, "2"))
	f.fake.Sick["b"] = false
	f.expect("OSPW", "2", web(t, "2"), "+c/web")
	f.join("a")
	f.fake.Down["a"] = false
	f.expect("PSSW", "2", web(t, "2"), "+a/web")
}

// The hub's default deadline applies only if the strategy has none.
func TestStrategyDeadlineOverridesDefault(t *testing.T) {
	f := newUpgrade(t, "1")
	f.strategy.Progressive.ProgressDeadline = "15m"
	f.fake.Sick["a"], f.fake.Late = true, true
	f.expect("PWWW", "2", web(t, "2"), "+a/web")
	f.now = f.now.Add(10 * time.Minute)
	f.expect("PWWW", "2", web(t, "2"))
	f.expect("PWWW", "3", web(t, "2"))
	if got := f.statuses[0].Reading; got.Reason != condition.ReasonProgressing || !got.Deadline.Equal(f.now.Add(5*time.Minute)) {
		t.Errorf("a/web has 5 more minutes, and counts as %+v", got)
	}
	f.now = f.now.Add(5 * time.Minute)
	f.expect("FWWW", "2", web(t, "2"))
	if got := f.statuses[0].Reading.Reason; got != condition.ReasonProgressDeadlineExceeded {
		t.Errorf("a/web has failed, and counts as %s", got)
	}
	f.fake.Sick["b"] = true // b already has the next revision's content, so no new deadline starts
	f.expect("WFSS", "3", web(t, "1"))
	f.strategy.Progressive.ProgressDeadline = "None"
	f.fake.Sick["b"] = false
	f.expect("FWWW", "2", web(t, "2"))
}

// A new signature or account does not clear a failure. A stopped rollout resumes only when its clusters recover.
func TestRewriteKeepsRolloutStopped(t *testing.T) {
	for name, test := range map[string]struct {
		restarts     bool
		epoch, value string
		log          []string
	}{
		"another signature":               {false, "new", "2", []string{"+a/web", "+b/web", "+c/web", "+d/web"}},
		"another account":                 {false, "", "2 as deployer", []string{"+a/web", "+b/web"}},
		"another account after a restart": {true, "", "2 as deployer", []string{"+a/web", "+b/web"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newUpgrade(t, "2")
			f.fake.Sick["a"], f.fake.Mute["b"] = true, true
			f.expect("PPWW", "2", web(t, "2"), "+a/web", "+b/web")
			f.now = f.now.Add(10 * time.Minute)
			f.fake.Mute["b"] = false
			f.expect("FSWW", "2", web(t, "2"))
			if test.restarts {
				f.restart()
			}
			f.fake.SigningEpoch = test.epoch
			f.expect("FPWW", "2", web(t, test.value), test.log...)
			f.expect("FSWW", "2", web(t, test.value))
			f.restart()
			f.expect("FSWW", "2", web(t, test.value))
			f.fake.Sick["a"] = false
			f.expect("SSPP", "2", web(t, test.value), "+c/web", "+d/web")
		})
	}
}

// For any order of answers, restarts and new revisions, at most maxConcurrency clusters are progressing.
func TestMaxConcurrencyInvariant(t *testing.T) {
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	f := newRollFixture(t, clusterv1alpha1.RolloutStrategy{}, "a b c d e f g h i j")
	f.roll("0", web(t, "0")...)
	f.roll("0", web(t, "0")...)
	f.fake.Take()
	f.strategy = progressive("2", "0", 0)
	revision, finished := 1, 0
	for step := range 3000 {
		value := fmt.Sprint(revision)
		phases := f.roll(value, web(t, value)...)
		if strings.Count(phases, "P") > 2 {
			t.Fatalf("seed %d, step %d: %s", seed, step, phases)
		}
		for _, entry := range strings.Fields(f.fake.Take()) {
			if cluster := entry[1:2]; random.IntN(2) == 0 {
				f.fake.Sick[cluster] = true
			}
		}
		for cluster := range f.fake.Sick {
			f.fake.Sick[cluster] = f.fake.Sick[cluster] && random.IntN(3) > 0
		}
		switch done := strings.Trim(phases, "S") == ""; {
		case done:
			finished++
			fallthrough
		case random.IntN(40) == 0:
			revision++
		case random.IntN(10) == 0:
			f.restart()
		}
	}
	if finished == 0 {
		t.Error("no rollout ever completed")
	}
}
