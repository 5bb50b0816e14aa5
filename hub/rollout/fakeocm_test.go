package rollout

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// view is a reader's view of an OCM hub with one ManagedClusterSet, one Placement and its decisions. Its objects are
// immutable.
type view struct {
	client.Reader
	clusters  map[string]*clusterv1.ManagedCluster
	decisions map[string]*clusterv1beta1.PlacementDecision
	bound     bool
}

func (v *view) Get(_ context.Context, _ client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	object.(*clusterv1beta2.ManagedClusterSet).Spec.ClusterSelector.SelectorType = clusterv1beta2.ExclusiveClusterSetLabel
	object.SetName("eu")
	return nil
}

func (v *view) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	switch list := list.(type) {
	case *clusterv1.ManagedClusterList:
		for _, cluster := range v.clusters {
			list.Items = append(list.Items, *cluster)
		}
	case *clusterv1beta1.PlacementDecisionList:
		for _, decision := range v.decisions {
			list.Items = append(list.Items, *decision)
		}
	case *clusterv1beta2.ManagedClusterSetBindingList:
		if v.bound {
			list.Items = make([]clusterv1beta2.ManagedClusterSetBinding, 1)
			list.Items[0].Spec.ClusterSet = "eu"
		}
	default:
		return fmt.Errorf("unexpected list type %T", list)
	}
	return nil
}

// write is one change of one object.
type write func(*view)

// fakeOCM simulates an OCM hub's API server and a lagging cache. Events are ordered within a kind, but not across
// kinds.
type fakeOCM struct {
	random      *rand.Rand
	api, cached view
	events      map[string][]write
}

func newFakeOCM(random *rand.Rand) *fakeOCM {
	empty := func() view {
		return view{clusters: map[string]*clusterv1.ManagedCluster{}, decisions: map[string]*clusterv1beta1.PlacementDecision{}}
	}
	return &fakeOCM{random: random, api: empty(), cached: empty(), events: map[string][]write{}}
}

func (o *fakeOCM) write(kind string, change write) {
	change(&o.api)
	o.events[kind] = append(o.events[kind], change)
}

// syncNext applies one pending event to the cache, and reports whether there was one.
func (o *fakeOCM) syncNext() bool {
	kinds := slices.Sorted(maps.Keys(o.events))
	if len(kinds) == 0 {
		return false
	}
	kind := kinds[o.random.IntN(len(kinds))]
	o.events[kind][0](&o.cached)
	if o.events[kind] = o.events[kind][1:]; len(o.events[kind]) == 0 {
		delete(o.events, kind)
	}
	return true
}

// set writes a cluster, or deletes it if marks is nil.
func (o *fakeOCM) set(name string, marks ...string) {
	o.write("cluster", func(v *view) {
		if marks == nil {
			delete(v.clusters, name)
			return
		}
		v.clusters[name] = member(name, append(marks, setLabel+"=eu")...)
	})
}

func (o *fakeOCM) bind(bound bool) { o.write("binding", func(v *view) { v.bound = bound }) }

// chosen returns the clusters that match the Placement, by group: available production clusters in a bound set.
func (o *fakeOCM) chosen() map[string][]string {
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(o.api.clusters)) {
		if cluster := o.api.clusters[name]; o.api.bound && cluster.Labels["env"] == "prod" && IsAvailable(cluster) {
			groups[cluster.Labels["group"]] = append(groups[cluster.Labels["group"]], name)
		}
	}
	return groups
}

// decide returns the writes of one reconcile of OCM's placement controller, in order. OCM numbers decisions across
// groups, each with at most 100 clusters sorted by name. It creates a decision empty before filling it, and deletes
// surplus decisions last.
func (o *fakeOCM) decide() []write {
	const maxClusters = 100
	var writes []write
	groups := o.chosen()
	number := 0
	for index, group := range []string{"canary", "first", ""} {
		clusters := groups[group]
		for len(clusters) > 0 || number == 0 && index == 2 {
			number++
			name, batch := fmt.Sprintf("all-decision-%d", number), clusters[:min(maxClusters, len(clusters))]
			clusters = clusters[len(batch):]
			decision := &clusterv1beta1.PlacementDecision{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{
				clusterv1beta1.DecisionGroupIndexLabel: strconv.Itoa(index), clusterv1beta1.DecisionGroupNameLabel: group,
			}}}
			if o.api.decisions[name] == nil {
				writes = append(writes, func(v *view) { v.decisions[name] = decision })
			}
			full := decision.DeepCopy()
			for _, cluster := range batch {
				full.Status.Decisions = append(full.Status.Decisions, clusterv1beta1.ClusterDecision{ClusterName: cluster})
			}
			if before := o.api.decisions[name]; before == nil || !slices.Equal(before.Status.Decisions, full.Status.Decisions) {
				writes = append(writes, func(v *view) { v.decisions[name] = full })
			}
		}
	}
	for name := range o.api.decisions {
		if last, _ := strconv.Atoi(name[len("all-decision-"):]); last > number {
			writes = append(writes, func(v *view) { delete(v.decisions, name) })
		}
	}
	return writes
}
