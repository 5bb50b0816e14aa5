package placement

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
)

// choice is the scheduling result of a Placement.
type choice struct {
	// clusters holds the sorted names of the selected clusters.
	clusters []string
	// missing is how many more the Placement asks for.
	missing int
	// recheck is the time until the first relevant toleration expires, or 0.
	recheck time.Duration
	// misconfigured describes an invalid Placement, which selects nothing. It is empty otherwise.
	misconfigured string
}

// choose selects from the clusters, which are sorted by name. It prefers previously selected ones.
func choose(spec clusterv1beta1.PlacementSpec, clusters []*clusterv1.ManagedCluster, previous sets.Set[string], now time.Time) choice {
	selectors, err := selectorsOf(spec.Predicates)
	if err != nil {
		return choice{misconfigured: "Predicate:" + err.Error()}
	}
	if problem := validateTolerations(spec.Tolerations); problem != "" {
		return choice{misconfigured: "TaintToleration:" + problem}
	}
	var result choice
	for _, cluster := range clusters {
		if !matches(cluster, selectors) {
			continue
		}
		tolerated, left := tolerates(spec.Tolerations, cluster.Spec.Taints, previous.Has(cluster.Name), now)
		if tolerated {
			result.clusters = append(result.clusters, cluster.Name)
			result.recheck = sooner(result.recheck, left)
		}
	}
	if spec.NumberOfClusters != nil {
		wanted := max(int(*spec.NumberOfClusters), 0)
		slices.SortStableFunc(result.clusters, func(x, y string) int { return rank(previous, x) - rank(previous, y) })
		result.clusters = result.clusters[:min(wanted, len(result.clusters))]
		result.missing = wanted - len(result.clusters)
		slices.Sort(result.clusters)
	}
	return result
}

// rank returns 0 for a previously selected cluster, and otherwise 1.
func rank(previous sets.Set[string], cluster string) int {
	if previous.Has(cluster) {
		return 0
	}
	return 1
}

// selector is what one predicate requires of a cluster.
type selector struct{ labels, claims labels.Selector }

func selectorsOf(predicates []clusterv1beta1.ClusterPredicate) ([]selector, error) {
	var selectors []selector
	for _, predicate := range predicates {
		required := predicate.RequiredClusterSelector
		byLabels, err := metav1.LabelSelectorAsSelector(&required.LabelSelector)
		if err != nil {
			return nil, err
		}
		byClaims, err := metav1.LabelSelectorAsSelector(&metav1.LabelSelector{MatchExpressions: required.ClaimSelector.MatchExpressions})
		if err != nil {
			return nil, err
		}
		selectors = append(selectors, selector{labels: byLabels, claims: byClaims})
	}
	return selectors, nil
}

// matches reports whether any predicate matches. Without predicates, all clusters do.
func matches(cluster *clusterv1.ManagedCluster, selectors []selector) bool {
	claims := labels.Set{}
	for _, claim := range cluster.Status.ClusterClaims {
		claims[claim.Name] = claim.Value
	}
	return len(selectors) == 0 || slices.ContainsFunc(selectors, func(selector selector) bool {
		return selector.labels.Matches(labels.Set(cluster.Labels)) && selector.claims.Matches(claims)
	})
}
