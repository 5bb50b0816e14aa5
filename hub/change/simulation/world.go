// Package simulation runs ChangeOrders in memory with the hub's decision logic, to preview an order and to test that
// logic. Start at World.Reconcile.
package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// ClusterState is the state of a Space's release on one cluster.
type ClusterState int

// States of a cluster.
const (
	Progressing ClusterState = iota
	Healthy
	Failed
	Offline
)

// World simulates a hub namespace. Each cluster is reduced to the state that it reports.
type World struct {
	Now       time.Time
	Random    *rand.Rand
	Spaces    map[string]*changev1alpha1.Space
	Revisions []packagev1alpha1.PackageRevision
	Orders    []changev1alpha1.ChangeOrder
	Windows   []changev1alpha1.ChangeWindow
	// Clusters of each Space.
	Clusters map[string][]ClusterState
	// Fails and IsOffline are the probabilities that a cluster fails or becomes unreachable with a new release.
	Fails, IsOffline float64
	// Settle is how long a cluster takes to become healthy or to fail.
	Settle time.Duration
	// Metric answers the queries of checks. If it is nil, they all pass.
	Metric func(gate.Probe) gate.Sample
	due    map[string]time.Time
	// published counts all revisions ever published.
	published int
}

// New returns an empty World.
func New(random *rand.Rand) *World {
	return &World{
		Now: time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC), Random: random, Spaces: map[string]*changev1alpha1.Space{},
		Clusters: map[string][]ClusterState{}, Settle: time.Minute, due: map[string]time.Time{},
	}
}

// Facts returns the decision input for an order.
func (w *World) Facts(order *changev1alpha1.ChangeOrder) gate.Facts {
	var spaces []changev1alpha1.Space
	for _, name := range slices.Sorted(maps.Keys(w.Spaces)) {
		spaces = append(spaces, *w.Spaces[name])
	}
	facts := gate.NewFacts(order, spaces, w.Revisions, w.Orders, w.Windows)
	facts.Now = w.Now
	return facts
}

// Latest returns the newest published revision of a Space, or nil.
func (w *World) Latest(space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	facts := w.Facts(&changev1alpha1.ChangeOrder{})
	return facts.Latest(space)
}

// Publish publishes and releases a new revision of a Space's package, derived from the given upstream revision.
func (w *World) Publish(space *changev1alpha1.Space, upstream, order string) *packagev1alpha1.PackageRevision {
	number := int64(1)
	if last := w.Latest(space); last != nil {
		number = last.Status.Revision + 1
	}
	revision := packagev1alpha1.PackageRevision{Spec: packagev1alpha1.PackageRevisionSpec{
		Repository: space.Spec.Package.Repository, PackageName: space.Spec.Package.Name, WorkspaceName: fmt.Sprintf("r%d", number), Lifecycle: packagev1alpha1.Published,
	}}
	w.published++
	revision.Name, revision.UID = fmt.Sprintf("%s.%s.r%d", revision.Spec.Repository, revision.Spec.PackageName, number), types.UID(fmt.Sprint("simulated-", w.published))
	if order != "" {
		revision.Labels = map[string]string{changev1alpha1.OrderLabel: order, changev1alpha1.OrderUIDLabel: order}
	}
	revision.Status = packagev1alpha1.PackageRevisionStatus{
		Lifecycle: packagev1alpha1.Published, Revision: number, Upstream: upstream, Resources: fmt.Sprintf("%s.%s.v%d", revision.Spec.Repository, revision.Spec.PackageName, number),
		PublishTimestamp: &metav1.Time{Time: w.Now},
	}
	w.Revisions = append(w.Revisions, revision)
	w.release(space, &revision)
	return &w.Revisions[len(w.Revisions)-1]
}

// release delivers a revision to the clusters of a Space, and resets the reachable ones to Progressing.
func (w *World) release(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) {
	if space.Spec.Target == nil {
		return
	}
	space.Status.Release = &changev1alpha1.Release{
		Revision: revision.Status.Revision, PackageRevision: revision.Name, UID: revision.UID, Contents: revision.Status.Resources, Time: metav1.Time{Time: w.Now},
	}
	for i, state := range w.Clusters[space.Name] {
		if state != Offline {
			w.Clusters[space.Name][i] = Progressing
		}
	}
	w.due[space.Name] = w.Now.Add(w.Settle)
	w.Report(space)
}

// Report summarizes the clusters of a Space in its status, as the hub does.
func (w *World) Report(space *changev1alpha1.Space) {
	counts := changev1alpha1.ClusterCounts{}
	for _, state := range w.Clusters[space.Name] {
		counts.Desired++
		switch state {
		case Healthy:
			counts.Healthy++
		case Failed:
			counts.Failed++
		case Offline:
			counts.Offline++
		default:
			counts.Progressing++
		}
	}
	space.Status.Clusters = counts
	healthy := metav1.Condition{Type: condition.Healthy, Status: metav1.ConditionTrue, Reason: condition.ReasonHealthy, LastTransitionTime: metav1.Time{Time: w.Now}}
	switch {
	case counts.Failed > 0:
		healthy.Status, healthy.Reason, healthy.Message = metav1.ConditionFalse, condition.ReasonUnhealthy, fmt.Sprintf("%s failed", condition.Count(int(counts.Failed), "cluster"))
	case counts.Progressing > 0:
		healthy.Status, healthy.Reason, healthy.Message = metav1.ConditionFalse, condition.ReasonProgressing, fmt.Sprintf("%d of %s are healthy", counts.Healthy, condition.Count(int(counts.Desired), "cluster"))
	case counts.Offline > 0:
		healthy.Status, healthy.Reason, healthy.Message = metav1.ConditionUnknown, condition.ReasonClustersOffline, fmt.Sprintf("%s offline", condition.Count(int(counts.Offline), "cluster"))
	}
	meta.SetStatusCondition(&space.Status.Conditions, healthy)
}

// Pass advances the clock. Releases that have settled by then become healthy or fail.
func (w *World) Pass(elapsed time.Duration) {
	w.Now = w.Now.Add(elapsed)
	for _, name := range slices.Sorted(maps.Keys(w.due)) {
		if w.Now.Before(w.due[name]) {
			continue
		}
		delete(w.due, name)
		for i, state := range w.Clusters[name] {
			if state != Progressing {
				continue
			}
			w.Clusters[name][i] = Healthy
			if w.Random.Float64() < w.Fails {
				w.Clusters[name][i] = Failed
			}
			if w.Random.Float64() < w.IsOffline {
				w.Clusters[name][i] = Offline
			}
		}
		if space := w.Spaces[name]; space != nil {
			w.Report(space)
		}
	}
}

// Create adds an order, and accepts it.
func (w *World) Create(name string, spec changev1alpha1.ChangeOrderSpec, workflow changev1alpha1.WorkflowSpec) (*changev1alpha1.ChangeOrder, error) {
	order := changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{
		Namespace: "simulation", Name: name, UID: types.UID(name), CreationTimestamp: metav1.Time{Time: w.Now}, Generation: 1,
	}, Spec: spec}
	status, err := gate.Accept(w.Facts(&order), changev1alpha1.PinnedWorkflow{Name: "simulated", WorkflowSpec: workflow})
	if err != nil {
		return nil, err
	}
	order.Status = *status
	w.Orders = append(w.Orders, order)
	return &w.Orders[len(w.Orders)-1], nil
}

// Reconcile decides on an order and promotes its change, as the hub does.
func (w *World) Reconcile(order *changev1alpha1.ChangeOrder) (gate.Decision, error) {
	if order.Status.Phase.HasEnded() {
		return gate.Decision{}, nil
	}
	facts := w.Facts(order)
	decision := gate.Decide(facts)
	for _, name := range decision.Promote {
		draft, err := gate.Upgrade(facts, w.Spaces[name])
		if err != nil {
			return decision, err
		}
		published := w.Publish(w.Spaces[name], w.upstreamAfter(order, draft.Spec.Tasks[0].Upgrade), order.Name)
		published.Spec.Tasks, published.Spec.Approval = draft.Spec.Tasks, &packagev1alpha1.Approval{Spaces: decision.ClearanceOf(facts, published)}
	}
	samples := map[gate.Probe]gate.Sample{}
	for _, probe := range decision.Probes {
		samples[probe] = gate.Sample{Values: map[string]float64{"": min(max(0, probe.Min), probe.Max)}}
		if w.Metric != nil {
			samples[probe] = w.Metric(probe)
		}
	}
	if decision.Measure(samples, w.Now) {
		decision.MeasureAt = w.Now
	}
	order.Status = decision.Status(facts)
	return decision, nil
}

// upstreamAfter returns the upstream that the hub records for a package after a promotion or a revert.
func (w *World) upstreamAfter(order *changev1alpha1.ChangeOrder, upgrade *packagev1alpha1.PackageUpgradeTaskSpec) string {
	if order.Spec.Reverts == "" {
		return upgrade.NewUpstream.Name
	}
	base, ours, theirs := w.revisionByName(upgrade.OldUpstream.Name), w.revisionByName(upgrade.LocalPackageRevisionRef.Name), w.revisionByName(upgrade.NewUpstream.Name)
	before, after := base.Name, theirs.Name
	if theirs.Spec.PackageName == ours.Spec.PackageName { // a revert within the package restores that revision's upstream
		before, after = base.Status.Upstream, theirs.Status.Upstream
	}
	if ours.Status.Upstream != before { // later upgrades are kept
		return ours.Status.Upstream
	}
	return after
}

func (w *World) revisionByName(name string) *packagev1alpha1.PackageRevision {
	for i := range w.Revisions {
		if w.Revisions[i].Name == name {
			return &w.Revisions[i]
		}
	}
	return nil
}

// Add creates a Space with clusters, whose package is a clone of its upstream's newest revision.
func (w *World) Add(name, upstream string, clusters int, labels map[string]string) *changev1alpha1.Space {
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{
		Namespace: "simulation", Name: name, UID: types.UID(name), Labels: labels, CreationTimestamp: metav1.Time{Time: w.Now},
	}}
	space.Spec.Package = changev1alpha1.SpacePackage{Repository: "simulated", Name: strings.ToLower(name)}
	space.Spec.Upstream = upstream
	w.Spaces[name] = space
	if clusters > 0 {
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{ClusterSelector: &metav1.LabelSelector{}}
		w.Clusters[name] = make([]ClusterState, clusters)
	}
	from := ""
	if base := w.Spaces[upstream]; base != nil {
		from = w.Latest(base).Name
	}
	w.Publish(space, from, "")
	return space
}

// IsQuiet reports whether all releases have settled.
func (w *World) IsQuiet() bool { return len(w.due) == 0 }
