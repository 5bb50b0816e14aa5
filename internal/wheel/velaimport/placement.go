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

// groups merges the deployments by target, with later components replacing earlier ones, and groups the targets by
// placement.
func (c *converter) groups() []group {
	defaultNamespace := c.source.Metadata.Namespace
	if defaultNamespace == "" && slices.ContainsFunc(c.deployments, func(d deployment) bool { return d.namespace != "" }) {
		defaultNamespace = "default" // otherwise two of the Applications could end up in one namespace
	}
	var final []deployment
	for _, d := range c.deployments {
		d.namespace = cmp.Or(d.namespace, defaultNamespace)
		i := slices.IndexFunc(final, func(other deployment) bool {
			return other.namespace == d.namespace && other.cluster == d.cluster && maps.Equal(other.selector, d.selector)
		})
		if i < 0 {
			i, final = len(final), append(final, deployment{target: d.target})
		}
		for _, next := range d.components {
			if j := indexOf(final[i].components, next.Name); j >= 0 {
				next.DependsOn = final[i].components[j].DependsOn
				final[i].components[j] = next
			} else {
				final[i].components = append(final[i].components, next)
			}
		}
	}
	var groups []group
	for _, d := range final {
		if len(d.components) == 0 {
			continue
		}
		if i := slices.IndexFunc(groups, func(g group) bool { return g.accepts(d) }); i >= 0 {
			groups[i] = append(groups[i], d)
		} else {
			groups = append(groups, group{d})
		}
	}
	return groups
}

// accepts reports whether d can join the group: named clusters can, and so can selectors that differ in the value of
// one label.
func (g group) accepts(d deployment) bool {
	first := g[0]
	if first.namespace != d.namespace || (first.selector == nil) != (d.selector == nil) {
		return false
	}
	sameKeys := maps.EqualFunc(first.selector, d.selector, func(string, string) bool { return true })
	return sameKeys && len(append(slices.Clone(g), d).varyingLabels()) <= 1
}

func (g group) varyingLabels() []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(g[0].selector)), func(key string) bool {
		return !slices.ContainsFunc(g, func(d deployment) bool { return d.selector[key] != g[0].selector[key] })
	})
}

func (g group) placement() corev1alpha1.ApplicationPlacement {
	var placement corev1alpha1.ApplicationPlacement
	if g[0].selector == nil {
		for _, d := range g {
			placement.Clusters = append(placement.Clusters, d.cluster)
		}
		return placement
	}
	placement.ClusterSelector = &metav1.LabelSelector{MatchLabels: maps.Clone(g[0].selector)}
	for _, key := range g.varyingLabels() {
		in := metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn}
		for _, d := range g {
			in.Values = append(in.Values, d.selector[key])
		}
		delete(placement.ClusterSelector.MatchLabels, key)
		placement.ClusterSelector.MatchExpressions = append(placement.ClusterSelector.MatchExpressions, in)
	}
	return placement
}
