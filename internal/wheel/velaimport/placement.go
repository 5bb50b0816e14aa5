package velaimport

import (
	"cmp"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// group has the final state of targets in one namespace that one placement can select. No cluster is in two of its targets.
type group []deployment

// groups combines the deployments by target, where a later version of a component replaces an earlier one, and then the targets.
func (c *converter) groups() []group {
	own := c.source.Metadata.Namespace
	if own == "" && slices.ContainsFunc(c.deployments, func(one deployment) bool { return one.namespace != "" }) {
		own = "default" // otherwise two of the Applications could end up in one namespace
	}
	var final []deployment
	for _, one := range c.deployments {
		one.namespace = cmp.Or(one.namespace, own)
		i := slices.IndexFunc(final, func(other deployment) bool {
			return other.namespace == one.namespace && other.cluster == one.cluster && maps.Equal(other.selector, one.selector)
		})
		if i < 0 {
			i, final = len(final), append(final, deployment{target: one.target})
		}
		for _, next := range one.components {
			if j := indexOf(final[i].components, next.Name); j >= 0 {
				next.DependsOn = final[i].components[j].DependsOn
				final[i].components[j] = next
			} else {
				final[i].components = append(final[i].components, next)
			}
		}
	}
	var groups []group
	for _, one := range final {
		if len(one.components) == 0 {
			continue
		}
		if i := slices.IndexFunc(groups, func(g group) bool { return g.accepts(one) }); i >= 0 {
			groups[i] = append(groups[i], one)
		} else {
			groups = append(groups, group{one})
		}
	}
	return groups
}

// accepts is true for named clusters, and for selectors that differ in the value of one label.
func (g group) accepts(one deployment) bool {
	first := g[0]
	if first.namespace != one.namespace || (first.selector == nil) != (one.selector == nil) {
		return false
	}
	sameKeys := maps.EqualFunc(first.selector, one.selector, func(string, string) bool { return true })
	return sameKeys && len(append(slices.Clone(g), one).varyingLabels()) <= 1
}

func (g group) varyingLabels() []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(g[0].selector)), func(key string) bool {
		return !slices.ContainsFunc(g, func(one deployment) bool { return one.selector[key] != g[0].selector[key] })
	})
}

func (g group) placement() corev1alpha1.ApplicationPlacement {
	var placement corev1alpha1.ApplicationPlacement
	if g[0].selector == nil {
		for _, one := range g {
			placement.Clusters = append(placement.Clusters, one.cluster)
		}
		return placement
	}
	placement.ClusterSelector = &metav1.LabelSelector{MatchLabels: maps.Clone(g[0].selector)}
	for _, key := range g.varyingLabels() {
		in := metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn}
		for _, one := range g {
			in.Values = append(in.Values, one.selector[key])
		}
		delete(placement.ClusterSelector.MatchLabels, key)
		placement.ClusterSelector.MatchExpressions = append(placement.ClusterSelector.MatchExpressions, in)
	}
	return placement
}
