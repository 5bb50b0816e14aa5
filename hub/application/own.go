package application

import (
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// own are the definitions that an Application has itself, by their names. They come before those of the hub.
func own(app *corev1alpha1.Application) definitions {
	found := definitions{components: map[string]definition.Definition{}, traits: map[string]definition.Trait{}}
	if app.Spec.Definitions == nil {
		return found
	}
	for _, one := range app.Spec.Definitions.Components {
		found.components[one.Name] = definition.FromOwn(one)
	}
	for _, one := range app.Spec.Definitions.Traits {
		found.traits[one.Name] = definition.FromOwnTrait(one)
	}
	return found
}

// current are the locks but for those that the Application's own definitions have made obsolete: these are part of the spec, and change with it.
func (l locks) current(own definitions) locks {
	obsolete := func(hashOf func(name string) (string, bool)) func(corev1alpha1.DefinitionLock) bool {
		return func(lock corev1alpha1.DefinitionLock) bool {
			hash, isOwn := hashOf(lock.Name)
			return isOwn != lock.Own || isOwn && hash != lock.Hash
		}
	}
	return locks{
		components: slices.DeleteFunc(slices.Clone(l.components), obsolete(func(name string) (string, bool) {
			found, isOwn := own.components[name]
			return found.Hash(), isOwn
		})),
		traits: slices.DeleteFunc(slices.Clone(l.traits), obsolete(func(name string) (string, bool) {
			found, isOwn := own.traits[name]
			return found.Hash(), isOwn
		})),
		steps: l.steps, healthRules: l.healthRules,
	}
}
