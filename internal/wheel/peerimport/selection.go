package peerimport

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxSelections limits the selectors that first-match semantics may expand to.
const maxSelections = 64

const adviceManagedClusters = "pass the output of kubectl get managedclusters -o yaml with --managed-clusters"

// selection is the clusters that meet all of its conditions. The zero value is all clusters.
type selection struct {
	// names is nil for any name.
	names, notNames []string
	requirements    []metav1.LabelSelectorRequirement
}

func named(names ...string) selection { return selection{names: append([]string{}, names...)} }

func selecting(selector metav1.LabelSelector) (selection, error) {
	if _, err := metav1.LabelSelectorAsSelector(&selector); err != nil {
		return selection{}, fmt.Errorf("the selector of clusters is invalid: %w", err)
	}
	s := selection{requirements: slices.Clone(selector.MatchExpressions)}
	for _, key := range slices.Sorted(maps.Keys(selector.MatchLabels)) {
		s.requirements = append(s.requirements, metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{selector.MatchLabels[key]}})
	}
	return s, nil
}

// intersection treats nil as everything.
func intersection(a, b []string) []string {
	if a == nil {
		return b
	}
	return slices.DeleteFunc(append([]string{}, a...), func(value string) bool { return b != nil && !slices.Contains(b, value) })
}

func without(values, others []string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(value string) bool { return slices.Contains(others, value) })
}

// and returns the clusters that are in both, in the shortest form, and whether there can be any.
func (s selection) and(other selection) (selection, bool) {
	both := selection{names: intersection(s.names, other.names), notNames: slices.Concat(s.notNames, other.notNames)}
	if both.names != nil {
		if both.names, both.notNames = without(both.names, both.notNames), nil; len(both.names) == 0 {
			return both, false
		}
	}
	byKey := map[string][]metav1.LabelSelectorRequirement{}
	for _, requirement := range slices.Concat(s.requirements, other.requirements) {
		byKey[requirement.Key] = append(byKey[requirement.Key], requirement)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		var in, notIn []string
		exists, isAbsent := false, false
		for _, requirement := range byKey[key] {
			switch requirement.Operator {
			case metav1.LabelSelectorOpIn:
				in, exists = intersection(in, requirement.Values), true
			case metav1.LabelSelectorOpNotIn:
				notIn = appendNew(notIn, requirement.Values...)
			case metav1.LabelSelectorOpExists:
				exists = true
			case metav1.LabelSelectorOpDoesNotExist:
				isAbsent = true
			}
		}
		require := func(operator metav1.LabelSelectorOperator, values []string) {
			both.requirements = append(both.requirements, metav1.LabelSelectorRequirement{Key: key, Operator: operator, Values: values})
		}
		switch {
		case exists && isAbsent, in != nil && len(without(in, notIn)) == 0:
			return both, false
		case in != nil:
			require(metav1.LabelSelectorOpIn, without(in, notIn))
			continue
		case isAbsent:
			require(metav1.LabelSelectorOpDoesNotExist, nil)
			continue
		case exists:
			require(metav1.LabelSelectorOpExists, nil)
		}
		if notIn != nil {
			require(metav1.LabelSelectorOpNotIn, notIn)
		}
	}
	return both, true
}

var opposites = map[metav1.LabelSelectorOperator]metav1.LabelSelectorOperator{
	metav1.LabelSelectorOpIn: metav1.LabelSelectorOpNotIn, metav1.LabelSelectorOpNotIn: metav1.LabelSelectorOpIn,
	metav1.LabelSelectorOpExists: metav1.LabelSelectorOpDoesNotExist, metav1.LabelSelectorOpDoesNotExist: metav1.LabelSelectorOpExists,
}

// except returns disjoint selections of the clusters that are in none of the others. The others have no notNames.
func (s selection) except(others []selection) ([]selection, error) {
	remaining := []selection{s}
	for _, other := range others {
		var next []selection
		for _, rest := range remaining {
			if _, overlap := rest.and(other); !overlap {
				next = append(next, rest)
				continue
			}
			// Each part fails one condition of the other, and meets those before it.
			split := func(met, failed selection) {
				if part, isPossible := rest.and(failed); isPossible {
					next = append(next, part)
				}
				rest, _ = rest.and(met)
			}
			for _, requirement := range other.requirements {
				opposite := requirement
				opposite.Operator = opposites[requirement.Operator]
				split(selection{requirements: []metav1.LabelSelectorRequirement{requirement}}, selection{requirements: []metav1.LabelSelectorRequirement{opposite}})
			}
			if other.names != nil {
				split(selection{names: other.names}, selection{notNames: other.names})
			}
		}
		if remaining = next; len(remaining) > maxSelections {
			return nil, fmt.Errorf("its selectors overlap in more than %d ways: give the clusters one label that tells them apart", maxSelections)
		}
	}
	return remaining, nil
}

func (s selection) selector() *metav1.LabelSelector {
	selector := &metav1.LabelSelector{}
	for _, requirement := range s.requirements {
		if requirement.Operator == metav1.LabelSelectorOpIn && len(requirement.Values) == 1 {
			selector = metav1.AddLabelToSelector(selector, requirement.Key, requirement.Values[0])
		} else {
			selector.MatchExpressions = append(selector.MatchExpressions, requirement)
		}
	}
	return selector
}

func (s selection) matches(cluster *clusterv1.ManagedCluster) bool {
	selector, err := metav1.LabelSelectorAsSelector(s.selector())
	return err == nil && selector.Matches(labels.Set(cluster.Labels)) && (s.names == nil || slices.Contains(s.names, cluster.Name)) && !slices.Contains(s.notNames, cluster.Name)
}

var errNoClusters = errors.New("no cluster is selected")

// placement converts a selection to a Space's target, which has either names or labels. A mixed selection is resolved
// against the fleet, if that is known.
func (c *converter) placement(o *origin, s selection) (*corev1alpha1.ApplicationPlacement, error) {
	isMixed := len(s.notNames) > 0 || s.names != nil && len(s.requirements) > 0
	switch {
	case isMixed && c.ManagedClusters != nil:
		names := []string{}
		for i := range c.ManagedClusters {
			if s.matches(&c.ManagedClusters[i]) {
				names = append(names, c.ManagedClusters[i].Name)
			}
		}
		o.note(noteListed)
		s = named(names...)
	case len(s.notNames) > 0:
		o.gap("a selector cannot leave out the clusters %v by name: label them, or %s", s.notNames, adviceManagedClusters)
	case isMixed:
		o.note("clusters that are selected by name get the Space whatever their labels")
	}
	switch {
	case s.names == nil:
		c.result.note("Selectors now apply to the labels of ManagedClusters, so copy the clusters' labels and annotations there")
		return &corev1alpha1.ApplicationPlacement{ClusterSelector: s.selector()}, nil
	case len(s.names) == 0:
		return nil, errNoClusters
	}
	return &corev1alpha1.ApplicationPlacement{Clusters: slices.Sorted(slices.Values(s.names))}, nil
}

const noteListed = "the clusters are listed by name, so add those that join later"
