package application

import (
	"slices"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// ownDefinitions returns the definitions in an Application's spec, by name. They take precedence over the hub's.
func ownDefinitions(app *corev1alpha1.Application) variants.Definitions {
	defs := variants.Definitions{Components: map[string]definition.Definition{}, Traits: map[string]definition.Trait{}}
	if app.Spec.Definitions == nil {
		return defs
	}
	for _, def := range app.Spec.Definitions.Components {
		defs.Components[def.Name] = definition.FromOwn(def)
	}
	for _, def := range app.Spec.Definitions.Traits {
		defs.Traits[def.Name] = definition.FromOwnTrait(def)
	}
	return defs
}

// current returns the locks without any that the Application's own definitions have made obsolete. Those definitions
// are part of the spec, and change with it.
func (l locks) current(own variants.Definitions) locks {
	obsolete := func(hashOf func(name string) (string, bool)) func(corev1alpha1.DefinitionLock) bool {
		return func(lock corev1alpha1.DefinitionLock) bool {
			hash, isOwn := hashOf(lock.Name)
			return isOwn != lock.Own || isOwn && hash != lock.Hash
		}
	}
	return locks{
		components: slices.DeleteFunc(slices.Clone(l.components), obsolete(func(name string) (string, bool) {
			def, isOwn := own.Components[name]
			return def.Hash(), isOwn
		})),
		traits: slices.DeleteFunc(slices.Clone(l.traits), obsolete(func(name string) (string, bool) {
			def, isOwn := own.Traits[name]
			return def.Hash(), isOwn
		})),
		steps: l.steps, healthRules: l.healthRules,
	}
}
