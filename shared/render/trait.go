package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/vela"
)

// Trait is a compiled trait definition of either shape.
type Trait struct {
	name string
	// phase is always PhaseDefault for a KubeVela v1 trait.
	phase     definition.Phase
	appliesTo []string
	kep       *cue.Trait
	v1        *vela.Template
}

// appliesToType reports whether the trait supports a component type. Like KubeVela's engine, it ignores
// appliesToWorkloads.
func (t *Trait) appliesToType(component string) bool {
	reference, err := definition.ParseReference(component)
	if err != nil {
		reference.Name = component
	}
	return len(t.appliesTo) == 0 || slices.ContainsFunc(t.appliesTo, func(name string) bool {
		return name == "*" || name == component || name == reference.Name
	})
}

func (c *Compiler) kepTrait(def definition.Trait) (*Trait, error) {
	compiled, err := c.kep.CompileTrait(def.Definition)
	if err != nil {
		return nil, err
	}
	trait := &Trait{name: def.Name, phase: def.Phase, appliesTo: def.AppliesTo, kep: compiled}
	if trait.phase == "" {
		trait.phase = compiled.Phase()
	}
	if trait.phase == "" {
		trait.phase = definition.PhaseDefault
	}
	if len(trait.appliesTo) == 0 {
		trait.appliesTo = compiled.AppliesTo()
	}
	return trait, nil
}

// v1Trait wraps a KubeVela v1 trait, which has no phases.
func v1Trait(def definition.Trait, template *vela.Template) (*Trait, error) {
	if def.Phase != "" && def.Phase != definition.PhaseDefault {
		return nil, cue.NewError([]cue.Problem{{Position: def.Name, Message: fmt.Sprintf(
			"the definition is in KubeVela's format, in which a trait has no phase %s: use parameters and outputs: [...], or remove the phase", def.Phase)}})
	}
	return &Trait{name: def.Name, phase: definition.PhaseDefault, appliesTo: def.AppliesTo, v1: template}, template.CheckTrait()
}

// AppliedTrait is a trait of a component, with its properties.
type AppliedTrait struct {
	// Type as the user wrote it.
	Type       string
	Definition *Trait
	// Properties is JSON, or nil.
	Properties []byte
}

// label identifies the trait in messages by index and type.
func (a AppliedTrait) label(index int) string {
	return "traits[" + strconv.Itoa(index) + "] " + a.Type
}

func appliesToText(types []string) string {
	sorted := slices.Sorted(slices.Values(types))
	return strings.Join(sorted, ", ")
}

// Unknown returns a warning for each undeclared parameter.
func (t *Trait) Unknown(properties []byte) []string {
	if t.v1 == nil {
		return nil
	}
	var ignored error // evaluation errors are reported elsewhere
	defer cue.Guard(t.name, &ignored)
	return t.v1.Unknown(properties)
}
