package definition

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Phase determines when a trait is applied (KEP-2.2).
type Phase string

const (
	// PhasePre traits change the component's parameters, or its dispatcher, before it is rendered.
	PhasePre Phase = "pre"
	// PhaseDefault traits patch the component's outputs and add new ones.
	PhaseDefault Phase = "default"
	// PhasePost traits add objects once the component is healthy.
	PhasePost Phase = "post"
)

// Trait is a trait definition, wherever it was read from.
type Trait struct {
	Definition

	// Phase defaults to the phase declared in CUE, and then to PhaseDefault.
	Phase Phase
	// AppliesTo lists the supported component types. It defaults to the list declared in CUE, and then to all types.
	AppliesTo []string
}

// FromTraitObject reads the definition that a TraitDefinition holds.
func FromTraitObject(object *corev1alpha1.TraitDefinition) Trait {
	return fromTraitContent(object.Name, object.Spec.TraitContent)
}

// FromOwnTrait reads a trait definition that is inlined in an Application.
func FromOwnTrait(own corev1alpha1.OwnTraitDefinition) Trait {
	return fromTraitContent(own.Name, own.TraitContent)
}

// FromTraitSnapshot reads the definition that the hub sent along with a Component.
func FromTraitSnapshot(snapshot corev1alpha1.TraitSnapshot) Trait {
	return fromTraitContent(snapshot.Name, snapshot.TraitContent)
}

// Snapshot returns a deep copy of t for the hub to send with a Component that refers to it as typ.
func (t Trait) Snapshot(typ string) corev1alpha1.TraitSnapshot {
	return corev1alpha1.TraitSnapshot{Type: typ, Name: t.Name, TraitContent: corev1alpha1.TraitContent{
		DefinitionContent: t.Content(), Phase: string(t.Phase), AppliesTo: slices.Clone(t.AppliesTo),
	}}
}

func fromTraitContent(name string, content corev1alpha1.TraitContent) Trait {
	return Trait{
		Definition: fromContent(name, content.DefinitionContent), Phase: Phase(content.Phase), AppliesTo: slices.Clone(content.AppliesTo),
	}
}

// Hash is like Definition.Hash, but includes Phase and AppliesTo.
func (t Trait) Hash() string {
	if t.Phase == "" && len(t.AppliesTo) == 0 {
		return t.Definition.Hash()
	}
	sum := sha256.New()
	for _, part := range append([]string{t.Definition.Hash(), string(t.Phase)}, t.AppliesTo...) {
		writeString(sum, part)
	}
	return hashVersion + hex.EncodeToString(sum.Sum(nil)[:16])
}
