package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Fleet is the page that shows all clusters in groups.
type Fleet struct {
	Counts []Count
	Groups []Group
	// By is the label to group by, and Labels lists the alternatives.
	By     string
	Labels []string
	// Only filters clusters by health. If empty, all are shown.
	Only Health
	// Size is the size of the squares, which shrink as their number grows.
	Size      string
	Attention []Attention
	// More counts the entries omitted from Attention.
	More int
	// Problem explains why data is missing.
	Problem string
	// Missing names the deliveries that the user may not see, or is empty.
	Missing string
}

// Group is a row of clusters.
type Group struct {
	Name     string
	Counts   []Count
	Clusters []Square
}

// Square represents a cluster, or a component on a cluster.
type Square struct {
	Name, Path, Title string
	Health            Health
}

// maxAttention is the maximum length of Fleet.Attention.
const maxAttention = 12

// NewFleet groups the clusters by a label, which defaults to the cluster set label.
func NewFleet(s *state.State, by string, only Health) Fleet {
	fleet := Fleet{By: cmp.Or(by, clusterv1beta2.ClusterSetLabel), Only: only, Problem: fleetProblem(s), Missing: missingDeliveries(s)}
	squares, groups := squaresOf(s), map[string][]Square{}
	fleet.Counts = count(slices.Collect(maps.Values(squares)), func(square Square) Health { return square.Health })
	labels := map[string]bool{}
	for _, cluster := range s.Clusters.All() {
		for label := range cluster.Labels {
			labels[label] = true
		}
	}
	fleet.Labels = slices.Sorted(maps.Keys(labels))
	shown := 0
	for name, square := range squares {
		if only != "" && square.Health != only {
			continue
		}
		group := "none"
		if cluster, found := s.Clusters.Get("", name); found {
			group = cmp.Or(cluster.Labels[fleet.By], group)
		}
		groups[group] = append(groups[group], square)
		shown++
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		clusters := groups[name]
		slices.SortFunc(clusters, func(a, b Square) int { return cmp.Compare(a.Name, b.Name) })
		fleet.Groups = append(fleet.Groups, Group{Name: name, Clusters: clusters, Counts: count(clusters, func(square Square) Health { return square.Health })})
	}
	fleet.Size = sizeFor(shown)
	fleet.Attention = attention(s)
	fleet.More = max(len(fleet.Attention)-maxAttention, 0)
	fleet.Attention = fleet.Attention[:len(fleet.Attention)-fleet.More]
	return fleet
}

// fleetProblem describes the lists that failed, or returns "". It ignores kinds that the hub does not serve.
func fleetProblem(s *state.State) string {
	var problems []string
	for _, kind := range []interface{ Problem() error }{s.Clusters, s.Applications, s.Orders, s.Valds} {
		if err := kind.Problem(); err != nil && !meta.IsNoMatchError(err) {
			problems = append(problems, err.Error())
		}
	}
	if len(problems) == 0 {
		return ""
	}
	return "You cannot see the whole fleet: " + strings.Join(problems, "; ")
}

// sizeFor returns a size at which the given number of squares fits on a screen.
func sizeFor(squares int) string {
	switch {
	case squares <= 48:
		return "large"
	case squares <= 300:
		return "medium"
	}
	return "small"
}

// squaresOf colors each cluster by its least healthy component. Users who may not list clusters see the clusters of
// their Applications.
func squaresOf(s *state.State) map[string]Square {
	type sum struct {
		health Health
		counts map[Health]int
	}
	sums := map[string]*sum{}
	for _, cluster := range s.Clusters.All() {
		sums[cluster.Name] = &sum{health: Empty, counts: map[Health]int{}}
	}
	for _, pair := range allPairs(s) {
		total := sums[pair.Cluster]
		if total == nil {
			total = &sum{health: Empty, counts: map[Health]int{}}
			sums[pair.Cluster] = total
		}
		total.health = worse(total.health, pair.Health)
		total.counts[pair.Health]++
	}
	squares := make(map[string]Square, len(sums))
	for name, total := range sums {
		if isUnreachable(s, name) {
			total.health = Offline
		}
		var parts []string
		for _, health := range healths {
			if total.counts[health] > 0 {
				parts = append(parts, fmt.Sprintf("%d %s", total.counts[health], health))
			}
		}
		title := name + ": " + string(total.health)
		if len(parts) > 0 {
			title += "; components: " + strings.Join(parts, ", ")
		}
		squares[name] = Square{Name: name, Path: "/clusters/" + name, Health: total.health, Title: title}
	}
	return squares
}

// isUnreachable reports whether a cluster exists but is unavailable. OCM keeps its last reported status.
func isUnreachable(s *state.State, name string) bool {
	cluster, found := s.Clusters.Get("", name)
	return found && !meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable)
}

// sentence capitalizes a message and ends it with a period.
func sentence(message string) string {
	first, size := utf8.DecodeRuneInString(message)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(message[size:], ".") + "."
}

// Cluster is the page of one cluster.
type Cluster struct {
	Name   string
	Health Health
	// Because explains why the cluster is unreachable.
	Because string
	Labels  map[string]string
	Pairs   []Pair
	Counts  []Count
	// Missing describes the data that the user may not read, if any.
	Missing string
}

// NewCluster builds the page of a cluster. It returns nil if the cluster is unknown.
func NewCluster(s *state.State, name string) *Cluster {
	square, found := squaresOf(s)[name]
	if !found {
		return nil
	}
	page := &Cluster{Name: name, Health: square.Health}
	if worksHidden(s) {
		page.Missing = strings.TrimSpace(missingTimes + " " + missingDeliveries(s))
	}
	if cluster, found := s.Clusters.Get("", name); found {
		page.Labels = cluster.Labels
		if available := meta.FindStatusCondition(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable); available == nil {
			page.Because = "It has not connected yet."
		} else if isUnreachable(s, name) {
			page.Because = sentence(cmp.Or(available.Message, condition.ReasonUnknown))
		}
	}
	page.Pairs = slices.DeleteFunc(allPairs(s), func(pair Pair) bool { return pair.Cluster != name })
	slices.SortStableFunc(page.Pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(slices.Index(healths, a.Health), slices.Index(healths, b.Health)), cmp.Compare(a.Owner, b.Owner))
	})
	page.Counts = count(page.Pairs, func(pair Pair) Health { return pair.Health })
	return page
}
