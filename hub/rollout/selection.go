package rollout

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Selection is the result of resolving a placement.
type Selection struct {
	// Clusters are sorted by name.
	Clusters []string
	// Groups are the decision groups of the clusters that a Placement has chosen.
	Groups map[string]Group
	// Problem is set if the placement cannot be resolved as written.
	Problem *Problem
}

// Problem is the reason and message of a condition that reports a failure or wait.
type Problem struct{ Reason, Message string }

// Select reads the fleet of a namespace, and resolves a placement against it.
func Select(ctx context.Context, hubReader client.Reader, namespace string, placement corev1alpha1.ApplicationPlacement) (Fleet, Selection, error) {
	fleet, err := ReadFleet(ctx, hubReader, namespace)
	if err != nil {
		return fleet, Selection{}, err
	}
	var decided map[string]Group
	if ref := placement.PlacementRef; ref != nil {
		if decided, err = readDecisions(ctx, hubReader, namespace, ref.Name); err != nil {
			return fleet, Selection{}, err
		}
	}
	return fleet, fleet.resolve(placement, decided), nil
}

// Members returns the selected clusters with their decision groups.
func (s Selection) Members() []Member {
	members := make([]Member, 0, len(s.Clusters))
	for _, cluster := range s.Clusters {
		members = append(members, Member{Cluster: cluster, Group: s.Groups[cluster]})
	}
	return members
}

// readDecisions returns the decision group of each cluster that a Placement selected.
func readDecisions(ctx context.Context, hubReader client.Reader, namespace, placement string) (map[string]Group, error) {
	decisions := &clusterv1beta1.PlacementDecisionList{}
	err := hubReader.List(ctx, decisions, client.InNamespace(namespace), client.MatchingLabels{clusterv1beta1.PlacementLabel: placement})
	if err != nil {
		return nil, fmt.Errorf("listing the decisions of Placement %s/%s: %w", namespace, placement, err)
	}
	decided := map[string]Group{}
	for i := range decisions.Items {
		labels := decisions.Items[i].Labels
		index, err := strconv.ParseInt(labels[clusterv1beta1.DecisionGroupIndexLabel], 10, 32)
		if err != nil {
			index = 0 // OCM before 0.12 has no groups
		}
		group := Group{Name: labels[clusterv1beta1.DecisionGroupNameLabel], Index: int32(index)}
		for _, decision := range decisions.Items[i].Status.Decisions {
			decided[decision.ClusterName] = group
		}
	}
	return decided, nil
}

// resolve selects clusters from the bound sets only, as OCM placements do. Named clusters must exist and be within
// reach, so that a typo does not look like success. decided holds the decisions of the referenced Placement, if any.
func (f Fleet) resolve(placement corev1alpha1.ApplicationPlacement, decided map[string]Group) Selection {
	if placement.Clusters != nil {
		return f.selectByName(placement.Clusters)
	}
	selector := labels.Everything()
	if placement.ClusterSelector != nil {
		var err error
		if selector, err = metav1.LabelSelectorAsSelector(placement.ClusterSelector); err != nil {
			return Selection{Problem: &Problem{condition.ReasonInvalidSelector, fmt.Sprintf("reading placement.clusterSelector: %v", err)}}
		}
	}
	var selected []string
	for name, cluster := range f.Clusters {
		_, isDecided := decided[name]
		if f.Reach.Has(cluster) && selector.Matches(labels.Set(cluster.Labels)) && (placement.PlacementRef == nil || isDecided) {
			selected = append(selected, name)
		}
	}
	slices.Sort(selected)
	if len(selected) == 0 {
		return Selection{Problem: f.noClustersProblem()}
	}
	return Selection{Clusters: selected, Groups: decided}
}

func (f Fleet) selectByName(names []string) Selection {
	var selected, absent, unbound []string
	for _, name := range slices.Sorted(slices.Values(names)) {
		switch {
		case !f.Joined(name):
			absent = append(absent, name)
		case !f.Reaches(name):
			unbound = append(unbound, name)
		default:
			selected = append(selected, name)
		}
	}
	s := Selection{Clusters: selected}
	switch {
	case len(absent) > 0:
		// Do not reveal the clusters of other tenants.
		bound := slices.DeleteFunc(slices.Sorted(maps.Keys(f.Clusters)), func(name string) bool { return !f.Reaches(name) })
		s.Problem = &Problem{condition.ReasonUnknownCluster, fmt.Sprintf(
			"there is no ManagedCluster %s; the clusters bound to this namespace are %s", Quoted(absent), Quoted(bound))}
	case len(unbound) > 0:
		s.Problem = &Problem{condition.ReasonClusterNotBound, fmt.Sprintf(
			"cluster %s is not in a ManagedClusterSet that is bound to this namespace: create a ManagedClusterSetBinding for its set", Quoted(unbound))}
	}
	return s
}

func (f Fleet) noClustersProblem() *Problem {
	if len(f.Reach) == 0 {
		return &Problem{condition.ReasonNoClusters,
			"no ManagedClusterSet is bound to this namespace, so no cluster can be selected: create a ManagedClusterSetBinding; existing deliveries are kept"}
	}
	return &Problem{condition.ReasonNoClusters, "the placement selects no cluster; existing deliveries are kept"}
}

// Quoted lists names for a message, at most ten of them.
func Quoted(names []string) string {
	const maxNames = 10
	if len(names) == 0 {
		return "none"
	}
	quoted := make([]string, 0, maxNames)
	for _, name := range names[:min(len(names), maxNames)] {
		quoted = append(quoted, fmt.Sprintf("%q", name))
	}
	list := strings.Join(quoted, ", ")
	if len(names) > maxNames {
		list += fmt.Sprintf(" and %d more", len(names)-maxNames)
	}
	return list
}
