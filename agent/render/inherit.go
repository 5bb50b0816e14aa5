package render

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// inherit passes the parent's ServiceAccount (unless the child sets one), rules and definition snapshots to a nested
// Component. A type that is not in the snapshot is looked up on the cluster.
func inherit(parent corev1alpha1.ComponentSpec, child *unstructured.Unstructured) error {
	account, _, _ := unstructured.NestedString(child.Object, "spec", "serviceAccountName")
	if account == "" && parent.ServiceAccountName != "" {
		if err := unstructured.SetNestedField(child.Object, parent.ServiceAccountName, "spec", "serviceAccountName"); err != nil {
			return fmt.Errorf("setting the ServiceAccount of Component %s: %w", child.GetName(), err)
		}
	}
	if err := inheritRules(parent.IgnoreFields, "ignoreFields", child); err != nil {
		return fmt.Errorf("setting the ignoreFields of Component %s: %w", child.GetName(), err)
	}
	if err := inheritRules(parent.HealthRules, "healthRules", child); err != nil {
		return fmt.Errorf("setting the healthRules of Component %s: %w", child.GetName(), err)
	}
	return inheritDefinitions(parent.DefinitionSnapshot, child)
}

// inheritRules appends the parent's rules to a field of a nested Component.
func inheritRules[Rule corev1alpha1.IgnoreRule | corev1alpha1.HealthRule](rules []Rule, field string, child *unstructured.Unstructured) error {
	if len(rules) == 0 {
		return nil
	}
	all, _, err := unstructured.NestedSlice(child.Object, "spec", field)
	if err != nil {
		return err
	}
	for _, rule := range rules {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&rule)
		if err != nil {
			return err
		}
		all = append(all, fields)
	}
	return unstructured.SetNestedSlice(child.Object, all, "spec", field)
}

func inheritDefinitions(parent *corev1alpha1.DefinitionSnapshot, child *unstructured.Unstructured) error {
	if parent == nil {
		return nil
	}
	typ, _, err := unstructured.NestedString(child.Object, "spec", "type")
	if err != nil {
		return fmt.Errorf("reading the type of Component %s: %w", child.GetName(), err)
	}
	for _, def := range parent.Components {
		if def.Type != typ {
			continue
		}
		snapshot := &corev1alpha1.DefinitionSnapshot{
			Name: def.Name, DefinitionContent: def.DefinitionContent, Traits: parent.Traits, Components: parent.Components, Steps: parent.Steps,
		}
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(snapshot)
		if err != nil {
			return fmt.Errorf("encoding the definition of Component %s: %w", child.GetName(), err)
		}
		return unstructured.SetNestedMap(child.Object, content, "spec", "definitionSnapshot")
	}
	return nil
}
