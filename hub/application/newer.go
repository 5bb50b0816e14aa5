package application

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// newerDefinitions returns the hub's definitions that differ from the locked versions.
func (r *Reconciler) newerDefinitions(ctx context.Context, used locks) ([]corev1alpha1.NewerDefinition, error) {
	var newer []corev1alpha1.NewerDefinition
	add := func(kind string, lock corev1alpha1.DefinitionLock, object client.Object, read func() (version, hash string)) error {
		if lock.Own {
			return nil
		}
		if err := r.hubClient.Get(ctx, types.NamespacedName{Name: lock.Name}, object); err != nil {
			if client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("reading %s %s: %w", kind, lock.Name, err)
			}
			if !builtin.Get(lock.Name, object) {
				return nil
			}
		}
		if version, hash := read(); hash != lock.Hash {
			newer = append(newer, corev1alpha1.NewerDefinition{Kind: kind, Name: lock.Name, Version: version, Components: lock.Components})
		}
		return nil
	}
	for _, lock := range used.components {
		live := &corev1alpha1.ComponentDefinition{}
		err := add("ComponentDefinition", lock, live, func() (string, string) {
			read := definition.FromObject(live)
			return read.Version, read.Hash()
		})
		if err != nil {
			return nil, err
		}
	}
	for _, lock := range used.traits {
		live := &corev1alpha1.TraitDefinition{}
		err := add("TraitDefinition", lock, live, func() (string, string) {
			read := definition.FromTraitObject(live)
			return read.Version, read.Hash()
		})
		if err != nil {
			return nil, err
		}
	}
	for _, lock := range used.steps {
		live := &corev1alpha1.WorkflowStepDefinition{}
		err := add("WorkflowStepDefinition", lock, live, func() (string, string) {
			read := definition.FromStepObject(live)
			return read.Version, read.Hash()
		})
		if err != nil {
			return nil, err
		}
	}
	return append(newer, newerHealthRules(used, r.healthRules)...), nil
}
