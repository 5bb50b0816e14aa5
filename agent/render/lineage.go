package render

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxDepth limits the nesting of Components, so that a recursive definition cannot fill the cluster.
const maxDepth = 8

// lineage lists the types of a Component and its ancestors, outermost first.
type lineage []string

// CompositionError indicates that a Component cannot be nested in another.
type CompositionError struct {
	// Name is the name of the rejected Component.
	Name string
	// Types is its lineage, outermost first.
	Types []string
	// Recursive is set if an ancestor has the same type. Otherwise, the nesting is too deep.
	Recursive bool
}

// Error describes the chain that leads to the rejected Component.
func (e *CompositionError) Error() string {
	chain := strings.Join(e.Types, " > ")
	if e.Recursive {
		return fmt.Sprintf("Component %s would be part of itself: %s; change one of these definitions", e.Name, chain)
	}
	return fmt.Sprintf(
		"Component %s would be number %d in a chain of nested Components, and at most %d are allowed: %s; reduce the nesting",
		e.Name, len(e.Types), maxDepth, chain)
}

func lineageOf(component *corev1alpha1.Component) lineage {
	var ancestors lineage
	if types := component.Annotations[corev1alpha1.ComposedByAnnotation]; types != "" {
		ancestors = strings.Split(types, ",")
	}
	return append(ancestors, component.Spec.Type)
}

// mark annotates child with the lineage. It fails if the nesting is recursive or too deep.
func (l lineage) mark(child *unstructured.Unstructured) error {
	typ, _, _ := unstructured.NestedString(child.Object, "spec", "type")
	refused := &CompositionError{Name: child.GetName(), Types: append(slices.Clone(l), typ)}
	refused.Recursive = slices.Contains(l, typ)
	if refused.Recursive || len(l) >= maxDepth {
		return refused
	}
	annotations := child.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[corev1alpha1.ComposedByAnnotation] = strings.Join(l, ",")
	child.SetAnnotations(annotations)
	return nil
}
