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

// hub is an Engine with its clock, and what it delivers to.
type hub struct {
	t *testing.T
	*Engine
	by  *courier.Courier
	now time.Time
	// fleet as the hub's cache has it. Live is that of the API, where it differs.
	fleet Fleet
	live  *Fleet
	// selected is what the API says, where it differs from what the cache does.
	selected []string
}

const settle = time.Minute

func newHub(t *testing.T) *hub {
	h := &hub{t: t, by: courier.New(), now: time.Unix(1000, 0), fleet: europe()}
	h.restart()
	return h
}

func (h *hub) restart() {
	h.Engine = New(h.by, Options{Settle: settle, Now: func() time.Time { return h.now }})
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

// want checks what was written and deleted since the last time, in any order.
func (h *hub) want(what string, log ...string) {
	h.t.Helper()
	got := strings.Fields(h.by.Take())
	slices.Sort(got)
	slices.Sort(log)
	if !slices.Equal(got, log) {
		h.t.Errorf("%s: got %q, want %q", what, got, log)
	}
}

func TestAClusterThatLeavesASelectionForAMomentKeepsEverything(t *testing.T) {
	h := newHub(t)
	web := []Object{object(t, "web", "1")}
	h.roll(web, "dev-eu", "prod-eu")
	h.want("both have it", "+dev-eu/web", "+prod-eu/web")

	left := h.roll(web, "dev-eu")
	if at := h.now.Add(settle); len(left.Leaving) != 1 || left.Leaving[0].Cluster != "prod-eu" || !left.Leaving[0].At.Equal(at) || !left.Next.Equal(at) {
		t.Errorf("it says %+v, want prod-eu at %s", left, at)
	}
	h.now = h.now.Add(settle - time.Second)
	h.roll(web, "dev-eu", "prod-eu")
	h.now = h.now.Add(time.Second)
	h.roll(web, "dev-eu")
	h.want("it was back in between")

	h.now = h.now.Add(settle - time.Second)
	h.roll(web, "dev-eu")
	h.restart()
	h.now = h.now.Add(time.Second)
	h.roll(web, "dev-eu")
	h.want("the hub has started anew, and the time with it")

	h.now = h.now.Add(settle)
	h.roll(web, "dev-eu")
	h.want("it was out long enough", "-prod-eu/web")
}

// The cache says that a cluster is out, available and within reach, for long enough. The API knows better.
func TestWhatTheCacheHasNotHeardOfKeepsEverything(t *testing.T) {
	with := func(members ...*clusterv1.ManagedCluster) *Fleet {
		f := fleetOf(within("eu"), members...)
		return &f
	}
	for name, row := range map[string]struct {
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
		"the cache is true":      {nil, nil, []string{"-prod-eu/web"}},
	} {
		h := newHub(t)
		web := []Object{object(t, "web", "1")}
		h.roll(web, "dev-eu", "prod-eu")
		h.by.Take()
		h.roll(web, "dev-eu")
		h.live, h.selected, h.now = row.live, row.selected, h.now.Add(settle)
		h.roll(web, "dev-eu")
		h.want(name, row.want...)
	}
}

// What leaves a placement is removed only where that is plainly meant.
func TestWhatCannotBeReachedIsOwed(t *testing.T) {
	web := []Object{object(t, "web", "1")}
	for name, row := range map[string]struct {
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
		h.by.Take()
		h.fleet = row.fleet
		for range 2 {
			if left := h.roll(web, row.selected...); left.Retained != row.retained || len(left.Leaving) > 0 {
				t.Errorf("%s: %+v is left, want %d retained", name, left, row.retained)
			}
			h.now = h.now.Add(2 * settle)
		}
		h.want(name)
	}
}

// A database never goes before the last that its client has to do with it.
func TestDependentsGoFirst(t *testing.T) {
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
			for _, entry := range strings.Fields(h.by.Take()) {
				if object, deleted := strings.CutPrefix(entry, "-dev-eu/"); deleted && object != "other" {
					gone = append(gone, object)
				}
			}
			if !slices.Equal(gone, step) {
				t.Errorf("%s: %q go together, want %q", name, gone, step)
			}
			h.by.Finish()
		}
	}
}

// What stays may be changed so that it does without what leaves. Until that has arrived it needs both.
func TestWhatIsStillNeededStaysUntilItsClientDoesWithout(t *testing.T) {
	h := newHub(t)
	db, before, after := object(t, "db", "1"), object(t, "web", "with-db", "db"), object(t, "web", "without")
	h.roll([]Object{db, before}, "dev-eu")
	h.roll([]Object{db, before}, "dev-eu")
	h.want("both are there", "+dev-eu/db", "+dev-eu/web")
	h.by.Sick["web"] = true
	h.roll([]Object{after}, "dev-eu")
	h.roll([]Object{after}, "dev-eu")
	h.want("the new one is on its way", "+dev-eu/web")
	h.by.Sick["web"] = false
	h.roll([]Object{after}, "dev-eu")
	h.want("the new one is healthy", "-dev-eu/db")
}

// An owner may be deleted before the cache shows what was delivered for it just now.
func TestAnOwnerDoesNotGoBeforeWhatTheCacheHasNotHeardOf(t *testing.T) {
	h := newHub(t)
	h.roll([]Object{object(t, "web", "1")}, "dev-eu")
	h.by.Behind = true
	if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) == 0 && err == nil {
		t.Error("nothing is left, although the API has a work")
	}
	h.by.Behind = false
	for range 2 {
		if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) != 1 || err != nil {
			t.Errorf("%v is left (%v), want one work", left, err)
		}
	}
	h.want("the cache is up to date", "+dev-eu/web", "-dev-eu/web")
	gone := Fleet{Clusters: map[string]*clusterv1.ManagedCluster{}}
	if left, err := h.Teardown(t.Context(), shop, gone, nil); len(left) > 0 || err != nil {
		t.Errorf("%v is left (%v) on a cluster that has not joined any more", left, err)
	}
	h.by.Finish()
	if left, err := h.Teardown(t.Context(), shop, h.fleet, nil); len(left) > 0 || err != nil {
		t.Errorf("%v is left (%v) in the end", left, err)
	}
}

func TestWorksWithoutNotesGoInTheOrderOfTheSpec(t *testing.T) {
	db, web := dispatch.Work{Cluster: "a", Name: "db"}, dispatch.Work{Cluster: "a", Name: "web"}
	inSpec := map[string][]string{"web": {"db"}}
	for name, row := range map[string]struct{ works, want []dispatch.Work }{
		"both":    {[]dispatch.Work{db, web}, []dispatch.Work{web}},
		"one":     {[]dispatch.Work{db}, []dispatch.Work{db}},
		"nothing": {nil, nil},
	} {
		if got := teardown.All(row.works, inSpec); fmt.Sprint(got) != fmt.Sprint(row.want) {
			t.Errorf("%s: %v go first, want %v", name, got, row.want)
		}
	}
	inSpec["db"] = []string{"web"}
	if got := teardown.All([]dispatch.Work{db, web}, inSpec); len(got) != 2 {
		t.Errorf("of a circle only %v go", got)
	}
}
