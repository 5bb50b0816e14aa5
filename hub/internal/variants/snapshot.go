package variants

import (
	"maps"
	"slices"

	"wheelwright.dev/wheelwright/internal/component/steptype"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Definitions holds the definitions that a component and its traits render with, by type.
type Definitions struct {
	Components map[string]definition.Definition
	Traits     map[string]definition.Trait
	Steps      map[string]definition.Definition
	// HealthRules are the hub's health rules.
	HealthRules []corev1alpha1.HealthRule
}

// Snapshot returns everything that a component renders with: its own definition, its trait definitions, the definitions
// that these compose transitively, and the hub's definitions of their workflow steps.
func (d Definitions) Snapshot(component corev1alpha1.ApplicationComponent) *corev1alpha1.DefinitionSnapshot {
	snapshot := d.Components[component.Type].Snapshot()
	needed := &closure{Definitions: d, components: map[string]bool{}, traits: map[string]bool{}, steps: map[string]bool{}}
	needed.follow(d.Components[component.Type])
	for _, trait := range component.Traits {
		needed.addTrait(trait.Type)
	}
	for _, typ := range needed.order(component) {
		snapshot.Traits = append(snapshot.Traits, d.Traits[typ].Snapshot(typ))
	}
	for _, typ := range slices.Sorted(maps.Keys(needed.components)) {
		snapshot.Components = append(snapshot.Components, d.Components[typ].ComponentSnapshot(typ))
	}
	for _, typ := range slices.Sorted(maps.Keys(needed.steps)) {
		snapshot.Steps = append(snapshot.Steps, corev1alpha1.StepSnapshot{Type: typ, Name: d.Steps[typ].Name, DefinitionContent: d.Steps[typ].Content()})
	}
	return snapshot
}

// closure is the transitive closure of the definitions that a component needs.
type closure struct {
	Definitions
	components, traits, steps map[string]bool
}

func (c *closure) follow(def definition.Definition) {
	if len(c.Definitions.Steps) > 0 { // otherwise skip the parsing
		for _, typ := range steptype.Used(def) {
			if _, onHub := c.Definitions.Steps[typ]; onHub {
				c.steps[typ] = true
			}
		}
	}
	components, traits := cue.Composes(def)
	for _, typ := range components {
		if !c.components[typ] {
			c.components[typ] = true
			c.follow(c.Definitions.Components[typ])
		}
	}
	for _, typ := range traits {
		c.addTrait(typ)
	}
}

func (c *closure) addTrait(typ string) {
	if !c.traits[typ] {
		c.traits[typ] = true
		c.follow(c.Definitions.Traits[typ].Definition)
	}
}

// order returns the trait types: the component's own in declared order, then the rest sorted.
func (c *closure) order(component corev1alpha1.ApplicationComponent) []string {
	var order []string
	for _, trait := range component.Traits {
		if !slices.Contains(order, trait.Type) {
			order = append(order, trait.Type)
		}
	}
	for _, typ := range slices.Sorted(maps.Keys(c.traits)) {
		if !slices.Contains(order, typ) {
			order = append(order, typ)
		}
	}
	return order
}
