package why

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

// awaitedDependencies returns the dependencies of the waiting Components in a tree.
func awaitedDependencies(tree *live.Node) []client.ObjectKey {
	var keys []client.ObjectKey
	tree.Walk(func(node *live.Node) {
		if node.Component != nil && isWaiting(node.Component) {
			keys = append(keys, dependencies(node.Component)...)
		}
	})
	return keys
}

// isWaiting reports whether a Component is blocked by a dependency or an unresolved value.
func isWaiting(component *corev1alpha1.Component) bool {
	return slices.ContainsFunc(component.Status.Conditions, func(cond metav1.Condition) bool {
		blocked := cond.Reason == condition.ReasonWaitingForDependency || cond.Reason == condition.ReasonUnresolved
		return blocked && cond.Status != metav1.ConditionTrue
	})
}

// dependencies returns the Components in dependsOn, unless the hub enforces that, and those that the properties take
// values from.
func dependencies(component *corev1alpha1.Component) []client.ObjectKey {
	var names []string
	if component.Spec.Revision == "" {
		for _, dependency := range component.Spec.DependsOn {
			names = append(names, dependency.Name)
		}
	}
	properties := [][]byte{corev1alpha1.Raw(component.Spec.Properties)}
	for _, trait := range component.Spec.Traits {
		properties = append(properties, corev1alpha1.Raw(trait.Properties))
	}
	for _, raw := range properties {
		for _, name := range directive.Dependencies(raw) {
			names = append(names, directive.ComponentOf(component, name))
		}
	}
	var keys []client.ObjectKey
	for _, name := range names {
		if key := (client.ObjectKey{Namespace: component.Namespace, Name: name}); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}
