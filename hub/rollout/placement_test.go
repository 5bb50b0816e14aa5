package rollout

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// fleetSize is the number of simulated clusters. Most have joined initially.
	fleetSize = 300
	steps     = 1000
)

// placementFixture is an owner that follows a Placement on a hub with constant churn.
type placementFixture struct {
	*hub
	*fakeOCM
	objects []Object
	names   map[string]string
}

// reconcile mimics a controller's response to an event.
func (p *placementFixture) reconcile() Left {
	p.t.Helper()
	placement := corev1alpha1.ApplicationPlacement{PlacementRef: &corev1alpha1.PlacementReference{Name: "all"}}
	works, err := p.Works(p.t.Context(), shop)
	if err != nil {
		p.t.Fatal(err)
	}
	fleet, selection, err := Select(p.t.Context(), &p.cached, "shop", placement)
	if err != nil {
		p.t.Fatal(err)
	}
	wanted := map[string]map[string]string{}
	var targets []Target
	for _, cluster := range selection.Clusters {
		wanted[cluster] = p.names
		targets = append(targets, Target{Cluster: cluster, Objects: p.objects})
	}
	statuses, err := p.Deliver(p.t.Context(), shop, targets, works)
	if err != nil {
		p.t.Fatal(err)
	}
	left, err := p.Remove(p.t.Context(), Removal{
		Owner: shop.UID, Works: works, Wanted: wanted, Standings: statuses, Fleet: fleet, IsCurrent: isCurrent,
		SelectLive: func(ctx context.Context) (Fleet, sets.Set[string], error) {
			fleet, selection, err := Select(ctx, &p.api, "shop", placement)
			return fleet, sets.New(selection.Clusters...), err
		},
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return left
}

// settle runs OCM's placement controller and syncs the cache, with random pauses.
func (p *placementFixture) settle() {
	pause := func() { p.now = p.now.Add(time.Duration(p.random.IntN(3000)) * time.Millisecond) }
	for writes := p.decide(); len(writes) > 0; writes = p.decide() {
		for _, write := range writes {
			p.write("decision", write)
			pause()
			for p.random.IntN(3) > 0 && p.syncNext() {
				if p.random.IntN(3) == 0 { // events are coalesced
					p.reconcile()
				}
			}
		}
	}
	for p.syncNext() {
	}
	p.reconcile()
}

// change applies a random change to the fleet, and describes it.
func (p *placementFixture) change() string {
	name := fmt.Sprintf("cluster-%03d", p.random.IntN(fleetSize))
	labels := []string{"env=prod", "group=" + []string{"", "", "first", "canary"}[p.random.IntN(4)]}
	switch p.random.IntN(8) {
	case 0:
		p.set(name)
		return name + " is detached"
	case 1:
		p.set(name, "env=dev")
		return name + " leaves production"
	case 2:
		p.set(name, append(labels, "down")...)
		return name + " is unreachable"
	case 3: // OCM observes both steps of the relabeling
		p.set(name, "group=first")
		p.settle()
		p.set(name, labels...)
		return name + " is relabelled in two steps"
	case 4:
		p.bind(false)
		p.settle()
		p.bind(true)
		return "the binding is replaced"
	case 5:
		p.restart()
		return "the hub restarts"
	default:
		p.set(name, labels...)
		return name + " joins, comes back, or changes its group"
	}
}

func (p *placementFixture) selected() sets.Set[string] {
	all := sets.New[string]()
	for _, clusters := range p.chosen() {
		all.Insert(clusters...)
	}
	return all
}

// Under any churn, a cluster that is selected before and after a change is never emptied, even if it drops out while
// OCM writes its decisions. Other clusters are eventually emptied.
func TestPlacementChurnKeepsSelectedClusters(t *testing.T) {
	seed := rand.Uint64()
	p := &placementFixture{hub: newHub(t), fakeOCM: newFakeOCM(rand.New(rand.NewPCG(seed, 0))), objects: []Object{object(t, "web", "1")}}
	p.names = map[string]string{nameOf("web"): "web"}
	p.bind(true)
	for i := range fleetSize {
		if i%10 > 0 {
			p.set(fmt.Sprintf("cluster-%03d", i), "env=prod")
		}
	}
	p.settle()
	removed := 0
	for step := range steps {
		p.fake.Take()
		before := p.selected()
		description := p.change()
		p.settle()
		stays := before.Intersection(p.selected())
		for _, entry := range strings.Fields(p.fake.Take()) {
			if cluster, deleted := strings.CutPrefix(strings.TrimSuffix(entry, "/web"), "-"); deleted {
				removed++
				if stays.Has(cluster) {
					t.Fatalf("seed %d, step %d: %s, and %s was emptied", seed, step, description, cluster)
				}
			}
		}
		p.fake.Finish()
		p.now = p.now.Add(time.Duration(p.random.IntN(30)) * time.Second)
		p.reconcile()
	}
	if removed == 0 {
		t.Error("nothing was ever removed")
	}
}
