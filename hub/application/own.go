package application

import (
	"slices"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// own are the definitions that an Application has itself, by their names. They come before those of the hub.
func own(app *corev1alpha1.Application) variants.Definitions {
	found := variants.Definitions{Components: map[string]definition.Definition{}, Traits: map[string]definition.Trait{}}
	if app.Spec.Definitions == nil {
		return found
	}
	for _, one := range app.Spec.Definitions.Components {
		found.Components[one.Name] = definition.FromOwn(one)
	}
	for _, one := range app.Spec.Definitions.Traits {
		found.Traits[one.Name] = definition.FromOwnTrait(one)
	}
	return found
}

// current are the locks but for those that the Application's own definitions have made obsolete: these are part of the spec, and change with it.
func (l locks) current(own variants.Definitions) locks {
	obsolete := func(hashOf func(name string) (string, bool)) func(corev1alpha1.DefinitionLock) bool {
		return func(lock corev1alpha1.DefinitionLock) bool {
			hash, isOwn := hashOf(lock.Name)
			return isOwn != lock.Own || isOwn && hash != lock.Hash
		}
	}
	return locks{
		components: slices.DeleteFunc(slices.Clone(l.components), obsolete(func(name string) (string, bool) {
			found, isOwn := own.Components[name]
			return found.Hash(), isOwn
		})),
		traits: slices.DeleteFunc(slices.Clone(l.traits), obsolete(func(name string) (string, bool) {
			found, isOwn := own.Traits[name]
			return found.Hash(), isOwn
		})),
		steps: l.steps, healthRules: l.healthRules,
	}
}
