// Package simulation carries out ChangeOrders in memory, by the decisions that the hub makes: to see before what would become of one, and to
// test these decisions.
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

// ClusterState is how a cluster stands with the release of its Space.
type ClusterState int

// States of a cluster.
const (
	Progressing ClusterState = iota
	Healthy
	Failed
	Offline
)

// World is a namespace of the hub, with clusters that are nothing but their answers.
type World struct {
	Now       time.Time
	Random    *rand.Rand
	Spaces    map[string]*changev1alpha1.Space
	Revisions []packagev1alpha1.PackageRevision
	Orders    []changev1alpha1.ChangeOrder
	Windows   []changev1alpha1.ChangeWindow
	// Clusters of each Space.
	Clusters map[string][]ClusterState
	// Fails and IsOffline are the chances that a cluster fails with a new release, and that it is not heard of.
	Fails, IsOffline float64
	// Settle is how long a cluster takes to become healthy or to fail.
	Settle time.Duration
	// Metric answers the queries of checks. If it is nil, they all pass.
	Metric func(gate.Probe) gate.Sample
	due    map[string]time.Time
	// published is how many revisions there ever were.
	published int
}

// New makes a world without anything in it.
func New(random *rand.Rand) *World {
	return &World{
		Now: time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC), Random: random, Spaces: map[string]*changev1alpha1.Space{},
		Clusters: map[string][]ClusterState{}, Settle: time.Minute, due: map[string]time.Time{},
	}
}

// Facts for an order.
func (w *World) Facts(order *changev1alpha1.ChangeOrder) gate.Facts {
	var spaces []changev1alpha1.Space
	for _, name := range slices.Sorted(maps.Keys(w.Spaces)) {
		spaces = append(spaces, *w.Spaces[name])
	}
	facts := gate.NewFacts(order, spaces, w.Revisions, w.Orders, w.Windows)
	facts.Now = w.Now
	return facts
}

// Latest is the newest published revision of a Space, or nil.
func (w *World) Latest(space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	facts := w.Facts(&changev1alpha1.ChangeOrder{})
	return facts.Latest(space)
}

// Publish publishes a new revision of a Space's package, which was made from an upstream one, and releases it.
func (w *World) Publish(space *changev1alpha1.Space, upstream, order string) *packagev1alpha1.PackageRevision {
	number := int64(1)
	if last := w.Latest(space); last != nil {
		number = last.Status.Revision + 1
	}
	made := packagev1alpha1.PackageRevision{Spec: packagev1alpha1.PackageRevisionSpec{
		Repository: space.Spec.Package.Repository, PackageName: space.Spec.Package.Name, WorkspaceName: fmt.Sprintf("r%d", number), Lifecycle: packagev1alpha1.Published,
	}}
	w.published++
	made.Name, made.UID = fmt.Sprintf("%s.%s.r%d", made.Spec.Repository, made.Spec.PackageName, number), types.UID(fmt.Sprint("simulated-", w.published))
	if order != "" {
		made.Labels = map[string]string{changev1alpha1.OrderLabel: order, changev1alpha1.OrderUIDLabel: order}
	}
	made.Status = packagev1alpha1.PackageRevisionStatus{
		Lifecycle: packagev1alpha1.Published, Revision: number, Upstream: upstream, Resources: fmt.Sprintf("%s.%s.v%d", made.Spec.Repository, made.Spec.PackageName, number),
		PublishTimestamp: &metav1.Time{Time: w.Now},
	}
	w.Revisions = append(w.Revisions, made)
	w.release(space, &made)
	return &w.Revisions[len(w.Revisions)-1]
}

// release brings a revision to the clusters of a Space: all have to prove themselves anew.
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

// Report sums up the clusters of a Space in its status, as the hub does.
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
	said := metav1.Condition{Type: condition.Healthy, Status: metav1.ConditionTrue, Reason: condition.ReasonHealthy, LastTransitionTime: metav1.Time{Time: w.Now}}
	switch {
	case counts.Failed > 0:
		said.Status, said.Reason, said.Message = metav1.ConditionFalse, condition.ReasonUnhealthy, fmt.Sprintf("%s failed", condition.Count(int(counts.Failed), "cluster"))
	case counts.Progressing > 0:
		said.Status, said.Reason, said.Message = metav1.ConditionFalse, condition.ReasonProgressing, fmt.Sprintf("%d of %s are healthy", counts.Healthy, condition.Count(int(counts.Desired), "cluster"))
	case counts.Offline > 0:
		said.Status, said.Reason, said.Message = metav1.ConditionUnknown, condition.ReasonClustersOffline, fmt.Sprintf("%s offline", condition.Count(int(counts.Offline), "cluster"))
	}
	meta.SetStatusCondition(&space.Status.Conditions, said)
}

// Pass lets time pass: releases that are due are healthy then, or have failed.
func (w *World) Pass(while time.Duration) {
	w.Now = w.Now.Add(while)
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

// Reconcile does for an order what the hub does: it decides, and lets Spaces take the change.
func (w *World) Reconcile(order *changev1alpha1.ChangeOrder) (gate.Decision, error) {
	if order.Status.Phase.HasEnded() {
		return gate.Decision{}, nil
	}
	facts := w.Facts(order)
	made := gate.Decide(facts)
	for _, name := range made.Promote {
		draft, err := gate.Upgrade(facts, w.Spaces[name])
		if err != nil {
			return made, err
		}
		published := w.Publish(w.Spaces[name], w.upstreamAfter(order, draft.Spec.Tasks[0].Upgrade), order.Name)
		published.Spec.Tasks, published.Spec.Approval = draft.Spec.Tasks, &packagev1alpha1.Approval{Spaces: made.ClearanceOf(facts, published)}
	}
	samples := map[gate.Probe]gate.Sample{}
	for _, probe := range made.Probes {
		samples[probe] = gate.Sample{Values: map[string]float64{"": min(max(0, probe.Min), probe.Max)}}
		if w.Metric != nil {
			samples[probe] = w.Metric(probe)
		}
	}
	if made.Measure(samples, w.Now) {
		made.MeasureAt = w.Now
	}
	order.Status = made.Status(facts)
	return made, nil
}

// upstreamAfter is the upstream of a package after it has taken a change, or given one back, as the hub has it.
func (w *World) upstreamAfter(order *changev1alpha1.ChangeOrder, upgrade *packagev1alpha1.PackageUpgradeTaskSpec) string {
	if order.Spec.Reverts == "" {
		return upgrade.NewUpstream.Name
	}
	base, ours, theirs := w.named(upgrade.OldUpstream.Name), w.named(upgrade.LocalPackageRevisionRef.Name), w.named(upgrade.NewUpstream.Name)
	before, after := base.Name, theirs.Name
	if theirs.Spec.PackageName == ours.Spec.PackageName { // it goes back to what that revision was made from
		before, after = base.Status.Upstream, theirs.Status.Upstream
	}
	if ours.Status.Upstream != before { // what came later stays
		return ours.Status.Upstream
	}
	return after
}

func (w *World) named(name string) *packagev1alpha1.PackageRevision {
	for i := range w.Revisions {
		if w.Revisions[i].Name == name {
			return &w.Revisions[i]
		}
	}
	return nil
}

// Add makes a Space with clusters, whose package is a clone of its upstream's newest revision.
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

// IsQuiet tells whether no cluster is to change by itself.
func (w *World) IsQuiet() bool { return len(w.due) == 0 }
