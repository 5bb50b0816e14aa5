package offline

import (
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// ownFirst prefers an Application's own definitions to those of a library, as the hub does.
type ownFirst struct {
	own     *corev1alpha1.OwnDefinitions
	library library
}

func (o ownFirst) component(typ string) (definition.Definition, error) {
	for _, def := range o.own.Components {
		if refersTo(typ, def.Name) {
			return definition.FromOwn(def), nil
		}
	}
	return o.library.component(typ)
}

func (o ownFirst) trait(typ string) (definition.Trait, error) {
	for _, def := range o.own.Traits {
		if refersTo(typ, def.Name) {
			return definition.FromOwnTrait(def), nil
		}
	}
	return o.library.trait(typ)
}

func refersTo(typ, name string) bool {
	reference, err := definition.ParseReference(typ)
	return err == nil && reference.ObjectName() == name
}
