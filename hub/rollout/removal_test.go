package rollout

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/teardown"
	"wheelwright.dev/wheelwright/test/courier"
)

// hub is an Engine with a fake clock and dispatcher.
type hub struct {
	t *testing.T
	*Engine
	fake *courier.Courier
	now  time.Time
	// fleet is the cached fleet. live, if set, overrides it for live reads.
	fleet Fleet
	live  *Fleet
	// selected, if set, overrides the selection for live reads.
	selected []string
}

const settle = time.Minute

func newHub(t *testing.T) *hub {
	h := &hub{t: t, fake: courier.New(), now: time.Unix(1000, 0), fleet: europe()}
	h.restart()
	return h
}

func (h *hub) restart() {
	h.Engine = New(h.fake, Options{Settle: settle, Now: func() time.Time { return h.now }})
}

// roll is one reconcile of an owner that wants objects on clusters.
func (h *hub) roll(objects []Object, clusters ...string) Left {
	h.t.Helper()
	works, err := h.Works(h.t.Context(), shop)
	if err != nil {
		h.t.Fatal(err)
	}
	ordered, _ := Order(objects)
	removal := Removal{Owner: shop.UID, Works: works, Wanted: map[string]map[string]string{}, Fleet: h.fleet}
	names := map[string]string{}
	for _, object := range objects {
		names[nameOf(object.Name)] = object.Name
	}
	var targets []Target
	for _, cluster := range clusters {
		targets = append(targets, Target{Cluster: cluster, Objects: ordered})
		removal.Wanted[cluster] = names
	}
	removal.IsCurrent = isCurrent
	removal.SelectLive = func(context.Context) (Fleet, sets.Set[string], error) {
		fleet, selected := h.fleet, clusters
		if h.live != nil {
			fleet = *h.live
		}
		if h.selected != nil {
			selected = h.selected
		}
		return fleet, sets.New(selected...), nil
	}
	if removal.Standings, err = h.Deliver(h.t.Context(), shop, targets, works); err != nil {
		h.t.Fatal(err)
	}
	left, err := h.Remove(h.t.Context(), removal)
	if err != nil {
		h.t.Fatal(err)
	}
	return left
}

func isCurrent(context.Context) (bool, error) { return true, nil }

// want checks the writes and deletions since the last call, in any order.
func (h *hub) want(step string, log ...string) {
	h.t.Helper()
	got := strings.Fields(h.fake.Take())
	slices.Sort(got)
	slices.Sort(log)
	if !slices.Equal(got, log) {
		h.t.Errorf("%s: got %q, want %q", step, got, log)
	}
}

func TestBriefDeselectionRemovesNothing(t *testing.T) {
	h := newHub(t)
	web := []Object{object(t, "web", "1")}
	h.roll(web, "dev-eu", "prod-eu")
	h.want("initial delivery", "+dev-eu/web", "+prod-eu/web")

	left := h.roll(web, "dev-eu")
	if at := h.now.Add(settle); len(left.Leaving) != 1 || left.Leaving[0].Cluster != "prod-eu" || !left.Leaving[0].At.Equal(at) || !left.Next.Equal(at) {
		t.Errorf("got %+v, want prod-eu at %s", left, at)
	}
	h.now = h.now.Add(settle - time.Second)
	h.roll(web, "dev-eu", "prod-eu")
	h.now = h.now.Add(time.Second)
	h.roll(web, "dev-eu")
	h.want("reselected while settling")

	h.now = h.now.Add(settle - time.Second)
	h.roll(web, "dev-eu")
	h.restart()
	h.now = h.now.Add(time.Second)
	h.roll(web, "dev-eu")
	h.want("restart resets the settling time")

	h.now = h.now.Add(settle)
	h.roll(web, "dev-eu")
	h.want("settling time elapsed", "-prod-eu/web")
}

// The cache shows a cluster as deselected, available and within reach for the settling time, but a live read disagrees.
func TestStaleCacheRemovesNothing(t *testing.T) {
	with := func(members ...*clusterv1.ManagedCluster) *Fleet {
		f := fleetOf(within("eu"), members...)
		return &f
	}
	for name, test := range map[string]struct {
		live     *Fleet
		selected []string
		want     []string
	}{
		"selected again":         {nil, []string{"dev-eu", "prod-eu"}, nil},
		"nothing selected":       {nil, []string{}, nil},
		"a selected one is gone": {with(member("prod-eu", setLabel+"=eu")), nil, nil},
		"not available":          {with(member("prod-eu", setLabel+"=eu", "down")), nil, nil},
		"out of the set":         {with(member("prod-eu", setLabel+"=us")), nil, nil},
		"no binding":             {&Fleet{Clusters: europe().Clusters}, nil, nil},
		"the cache is current":   {nil, nil, []string{"-prod-eu/web"}},
	} {
		h := newHub(t)
		web := []Object{object(t, "web", "1")}
		h.roll(web, "dev-eu", "prod-eu")
		h.fake.Take()
		h.roll(web, "dev-eu")
		h.live, h.selected, h.now = test.live, test.selected, h.now.Add(settle)
		h.roll(web, "dev-eu")
		h.want(name, test.want...)
	}
}

// A deselected cluster is emptied only if the intent is unambiguous.
func TestUnreachableClustersAreRetained(t *testing.T) {
	web := []Object{object(t, "web", "1")}
	for name, test := range map[string]struct {
		fleet    Fleet
		selected []string
		retained int
	}{
		"not available":       {fleetOf(within("eu"), member("dev-eu", setLabel+"=eu"), member("prod-eu", setLabel+"=eu", "down")), []string{"dev-eu"}, 1},
		"out of the set":      {fleetOf(within("eu"), member("dev-eu", setLabel+"=eu"), member("prod-eu", setLabel+"=us")), []string{"dev-eu"}, 1},
		"nothing is selected": {europe(), nil, 2},
		"the cluster is gone": {fleetOf(within("eu"), member("dev-eu", setLabel+"=eu")), []string{"dev-eu"}, 0},
	} {
		h := newHub(t)
		h.roll(web, "dev-eu", "prod-eu")
		h.fake.Take()
		h.fleet = test.fleet
		for range 2 {
			if left := h.roll(web, test.selected...); left.Retained != test.retained || len(left.Leaving) > 0 {
				t.Errorf("%s: %+v is left, want %d retained", name, left, test.retained)
			}
			h.now = h.now.Add(2 * settle)
		}
		h.want(name)
	}
}

// A database is withdrawn only after its clients are gone.
func TestDependentsAreWithdrawnFirst(t *testing.T) {
	all := []Object{object(t, "db", "1"), object(t, "web", "1", "db"), object(t, "proxy", "1", "web"), object(t, "other", "1")}
	steps := [][]string{{"proxy"}, {"web"}, {"db"}, nil}
	for name, next := range map[string]func(*hub){
		"they leave the spec":     func(h *hub) { h.roll(all[3:], "dev-eu") },
		"a cluster is deselected": func(h *hub) { h.roll(all, "prod-eu") },
		"the owner is deleted": func(h *hub) {
			if _, err := h.Teardown(t.Context(), shop, h.fleet, nil); err != nil {
				t.Fatal(err)
			}
		},
	} {
		h := newHub(t)
		for range len(all) {
			h.roll(all, "dev-eu")
		}
		next(h)
		h.now = h.now.Add(settle)
		for _, step := range steps {
			next(h)
			next(h)
			var gone []string
			for _, entry := range strings.Fields(h.fake.Take()) {
				if object, deleted := strings.CutPrefix(entry, "-dev-eu/"); deleted && object != "other" {
					gone = append(gone, object)
				}
			}
			if !slices.Equal(gone, step) {
				t.Errorf("%s: withdrew %q, want %q", name, gone, step)
			}
			h.fake.Finish()
		}
	}
}

// A change drops both an object and the dependency on it. The object must stay until the updated dependent is healthy.
func TestDroppedDependencyWaitsForDependent(t *testing.T) {
	h := newHub(t)
	db, before, after := object(t, "db", "1"), object(t, "web", "with-db", "db"), object(t, "web", "without")
	h.roll([]Object{db, before}, "dev-eu")
	h.roll([]Object{db, before}, "dev-eu")
	h.want("initial delivery", "+dev-eu/db", "+dev-eu/web")
	h.fake.Sick["web"] = true
	h.roll([]Object{after}, "dev-eu")
	h.roll([]Object{after}, "dev-eu")
	h.want("update is progressing", "+dev-eu/web")
	h.fake.Sick["web"] = false
	h.roll([]Object{after}, "dev-eu")
	h.want("update is healthy", "-dev-eu/db")
}

// An owner may be deleted before the cache shows its latest delivery.
func TestTeardownWithStaleCache(t *testing.T) {
	h := newHub(t)
	h.roll([]Object{object(t, "web", "1")}, "dev-eu")
	h.fake.Behind = true
	if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) == 0 && err == nil {
		t.Error("nothing is left, although the API has a work")
	}
	h.fake.Behind = false
	for range 2 {
		if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) != 1 || err != nil {
			t.Errorf("%v is left (%v), want one work", left, err)
		}
	}
	h.want("the cache is up to date", "+dev-eu/web", "-dev-eu/web")
	gone := Fleet{Clusters: map[string]*clusterv1.ManagedCluster{}}
	if left, err := h.Teardown(t.Context(), shop, gone, nil); len(left) > 0 || err != nil {
		t.Errorf("%v is left (%v) on a detached cluster", left, err)
	}
	h.fake.Finish()
	if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) > 0 || err != nil {
		t.Errorf("%v is left (%v) in the end", left, err)
	}
}

func TestUnannotatedWorksUseSpecOrder(t *testing.T) {
	db, web := dispatch.Work{Cluster: "a", Name: "db"}, dispatch.Work{Cluster: "a", Name: "web"}
	dependsOn := map[string][]string{"web": {"db"}}
	for name, test := range map[string]struct{ works, want []dispatch.Work }{
		"both":    {[]dispatch.Work{db, web}, []dispatch.Work{web}},
		"one":     {[]dispatch.Work{db}, []dispatch.Work{db}},
		"nothing": {nil, nil},
	} {
		if got := teardown.All(test.works, dependsOn); fmt.Sprint(got) != fmt.Sprint(test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
	dependsOn["db"] = []string{"web"}
	if got := teardown.All([]dispatch.Work{db, web}, dependsOn); len(got) != 2 {
		t.Errorf("cycle: got %v, want both works", got)
	}
}
