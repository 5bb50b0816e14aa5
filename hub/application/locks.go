package application

import (
	"context"
	"maps"
	"slices"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// locks are the definitions that the components of an Application use.
type locks struct {
	components []corev1alpha1.DefinitionLock
	traits     []corev1alpha1.DefinitionLock
	steps      []corev1alpha1.DefinitionLock
	// healthRules are the hub's health rules, which are locked like a definition.
	healthRules []corev1alpha1.DefinitionLock
}

func (l locks) all() []corev1alpha1.DefinitionLock {
	return slices.Concat(l.components, l.traits, l.steps, l.healthRules)
}

// forComponent returns the locks of one component.
func (l locks) forComponent(component string) locks {
	others := func(lock corev1alpha1.DefinitionLock) bool { return !slices.Contains(lock.Components, component) }
	return locks{
		components:  slices.DeleteFunc(slices.Clone(l.components), others),
		traits:      slices.DeleteFunc(slices.Clone(l.traits), others),
		steps:       slices.DeleteFunc(slices.Clone(l.steps), others),
		healthRules: slices.DeleteFunc(slices.Clone(l.healthRules), others),
	}
}

// without returns the locks with the given components removed.
func (l locks) without(components []string) locks {
	keep := func(all []corev1alpha1.DefinitionLock) []corev1alpha1.DefinitionLock {
		var kept []corev1alpha1.DefinitionLock
		for _, lock := range all {
			lock.Components = slices.DeleteFunc(slices.Clone(lock.Components), func(name string) bool { return slices.Contains(components, name) })
			kept = append(kept, lock)
		}
		return kept
	}
	return locks{keep(l.components), keep(l.traits), keep(l.steps), keep(l.healthRules)}
}

// lockDefinitions keeps the content of each definition in a ControllerRevision that the Application owns, before anything
// is dispatched with it, and returns the locks for the status.
func (r *Reconciler) lockDefinitions(ctx context.Context, app *corev1alpha1.Application, definitions map[string]variants.Definitions) (locks, error) {
	result, own, existing := locks{}, ownDefinitions(app), locksOf(app.Status).all()
	for _, component := range app.Spec.Components {
		defs := definitions[component.Name]
		for _, typ := range slices.Sorted(maps.Keys(defs.Components)) {
			result.components = withLock(result.components, newLock(typ, defs.Components[typ], defs.Components[typ].Hash()), component.Name)
		}
		for _, typ := range slices.Sorted(maps.Keys(defs.Traits)) {
			result.traits = withLock(result.traits, newLock(typ, defs.Traits[typ].Definition, defs.Traits[typ].Hash()), component.Name)
		}
		for _, typ := range slices.Sorted(maps.Keys(defs.Steps)) {
			result.steps = withLock(result.steps, newLock(typ, defs.Steps[typ], defs.Steps[typ].Hash()), component.Name)
		}
		if len(defs.HealthRules) > 0 {
			result.healthRules = withLock(result.healthRules, healthRulesLock(defs.HealthRules), component.Name)
		}
	}
	for i := range result.components {
		lock := &result.components[i]
		_, lock.Own = own.Components[lock.Name]
		if err := r.store().KeepSnapshot(ctx, app, existing, lock, definitions[lock.Components[0]].Components[lock.Type].Snapshot()); err != nil {
			return locks{}, err
		}
	}
	for i := range result.traits {
		lock := &result.traits[i]
		_, lock.Own = own.Traits[lock.Name]
		if err := r.store().KeepSnapshot(ctx, app, existing, lock, definitions[lock.Components[0]].Traits[lock.Type].Snapshot(lock.Type)); err != nil {
			return locks{}, err
		}
	}
	for i := range result.steps {
		lock := &result.steps[i]
		if err := r.store().KeepSnapshot(ctx, app, existing, lock, definitions[lock.Components[0]].Steps[lock.Type].Snapshot()); err != nil {
			return locks{}, err
		}
	}
	for i := range result.healthRules {
		lock := &result.healthRules[i]
		if err := r.store().KeepSnapshot(ctx, app, existing, lock, healthRulesSnapshot{definitions[lock.Components[0]].HealthRules}); err != nil {
			return locks{}, err
		}
	}
	return result, nil
}

func newLock(typ string, d definition.Definition, hash string) corev1alpha1.DefinitionLock {
	return corev1alpha1.DefinitionLock{Type: typ, Name: d.Name, APIVersion: d.APIVersion, Version: d.Version, Hash: hash}
}

// withLock adds a component to the lock of a definition.
func withLock(all []corev1alpha1.DefinitionLock, lock corev1alpha1.DefinitionLock, component string) []corev1alpha1.DefinitionLock {
	for i := range all {
		if all[i].Type == lock.Type && all[i].Hash == lock.Hash {
			all[i].Components = append(all[i].Components, component)
			return all
		}
	}
	lock.Components = []string{component}
	return append(all, lock)
}

func locksOf(status corev1alpha1.ApplicationStatus) locks {
	return locks{components: status.DefinitionLocks, traits: status.TraitLocks, steps: status.StepLocks, healthRules: status.HealthRuleLocks}
}

func locksOfRevision(revision *corev1alpha1.ApplicationRevision) locks {
	return locks{components: revision.DefinitionLocks, traits: revision.TraitLocks, steps: revision.StepLocks, healthRules: revision.HealthRuleLocks}
}

func findLock(locks []corev1alpha1.DefinitionLock, typ string) *corev1alpha1.DefinitionLock {
	for i := range locks {
		if locks[i].Type == typ {
			return &locks[i]
		}
	}
	return nil
}

// renamed returns the locks with the new names of the components that kept their Component.
func (l locks) renamed(before, after *corev1alpha1.Application) locks {
	names := map[string]string{}
	for _, component := range after.Spec.Components {
		names[variants.ComponentName(after, component.Name)] = component.Name
	}
	rename := func(all []corev1alpha1.DefinitionLock) []corev1alpha1.DefinitionLock {
		all = slices.Clone(all)
		for i, lock := range all {
			all[i].Components = nil
			for _, name := range lock.Components {
				if name = names[variants.ComponentName(before, name)]; name != "" {
					all[i].Components = append(all[i].Components, name)
				}
			}
		}
		return all
	}
	return locks{rename(l.components), rename(l.traits), rename(l.steps), rename(l.healthRules)}
}
