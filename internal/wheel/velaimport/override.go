package velaimport

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// overridden applies an override policy as KubeVela does. A name is an unanchored pattern, so web also matches web-db. A patch with
// another type replaces the component, and one that matches nothing adds a component.
func (c *converter) overridden(components []component, override overrideProperties) ([]component, error) {
	components = slices.Clone(components)
	for _, patch := range override.Components {
		pattern, err := regexp.Compile(strings.ReplaceAll(patch.Name, "*", ".*"))
		if err != nil {
			return nil, fmt.Errorf("name %q is not a valid pattern: %w", patch.Name, err)
		}
		if len(patch.DependsOn)+len(patch.Inputs)+len(patch.Outputs) > 0 {
			c.gap("dependsOn, inputs and outputs in the override of %q; set dependsOn or fromDependency on the component", patch.Name)
		}
		matched := patch.Name == ""
		for i, comp := range components {
			otherType := patch.Type != "" && patch.Type != comp.Type
			if !pattern.MatchString(comp.Name) || otherType && patch.Name == "" {
				continue
			}
			if matched = true; otherType {
				comp = component{Name: comp.Name, Type: patch.Type}
			}
			if components[i], err = c.merged(comp, patch); err != nil {
				return nil, fmt.Errorf("component %q: %w", comp.Name, err)
			}
		}
		if !matched {
			added, err := c.merged(component{Name: patch.Name, Type: patch.Type}, patch)
			if err != nil {
				return nil, fmt.Errorf("component %q: %w", patch.Name, err)
			}
			components = append(components, added)
		}
	}
	return slices.DeleteFunc(components, func(comp component) bool {
		return override.Selector != nil && !slices.Contains(override.Selector, comp.Name)
	}), nil
}

func (c *converter) merged(base, patch component) (result component, err error) {
	if base.Properties, err = merge(base.Properties, patch.Properties); err != nil {
		return base, err
	}
	base.Traits = slices.Clone(base.Traits)
	for i, t := range base.Traits {
		if indexOfTrait(base.Traits, t.Type) != i {
			c.gap("component %q: an override with two traits of type %s, of which KubeVela keeps the last; check spec.overrides", base.Name, t.Type)
		}
	}
	for _, t := range patch.Traits {
		switch i := indexOfTrait(base.Traits, t.Type); {
		case t.Disable:
			base.Traits = slices.DeleteFunc(base.Traits, func(other trait) bool { return other.Type == t.Type })
		case i < 0:
			base.Traits = append(base.Traits, t)
		default:
			if base.Traits[i].Properties, err = merge(base.Traits[i].Properties, t.Properties); err != nil {
				return base, fmt.Errorf("trait %s: %w", t.Type, err)
			}
		}
	}
	return base, nil
}

var errProperties = errors.New("properties must be a map")

func merge(base, patch json.RawMessage) (json.RawMessage, error) {
	if !isMap(base) || !isMap(patch) {
		return nil, errProperties
	}
	return jsonpatch.MergePatch(orEmpty(base), orEmpty(patch))
}

// difference returns the override that turns base into desired, which has the same type, and whether they differ.
func difference(base, desired component) (override corev1alpha1.ComponentOverride, differs bool, err error) {
	override.Name = shortName(base.Name)
	if override.Properties, err = mergePatch(base.Properties, desired.Properties); err != nil {
		return override, false, err
	}
	for _, t := range base.Traits {
		if indexOfTrait(desired.Traits, t.Type) < 0 {
			override.Traits = append(override.Traits, corev1alpha1.TraitOverride{Type: t.Type, Disabled: ptr.To(true)})
		}
	}
	for position, t := range desired.Traits {
		if indexOfTrait(desired.Traits, t.Type) != position {
			continue // overrides change only the first one of a type
		}
		i, properties := indexOfTrait(base.Traits, t.Type), extension(t.Properties)
		if i >= 0 {
			if properties, err = mergePatch(base.Traits[i].Properties, t.Properties); err != nil {
				return override, false, err
			}
		}
		if i < 0 || properties != nil {
			override.Traits = append(override.Traits, corev1alpha1.TraitOverride{Type: t.Type, Properties: properties})
		}
	}
	return override, override.Properties != nil || len(override.Traits) > 0, nil
}

func mergePatch(from, to json.RawMessage) (*runtime.RawExtension, error) {
	patch, err := jsonpatch.CreateMergePatch(orEmpty(from), orEmpty(to))
	return extension(patch), err
}

func indexOfTrait(traits []trait, typ string) int {
	return slices.IndexFunc(traits, func(t trait) bool { return t.Type == typ })
}

func isMap(properties json.RawMessage) bool { return orEmpty(properties)[0] == '{' }

func orEmpty(properties json.RawMessage) json.RawMessage {
	if len(properties) == 0 || string(properties) == "null" {
		return json.RawMessage("{}")
	}
	return properties
}

// extension wraps properties in a RawExtension, or returns nil if they are empty.
func extension(properties json.RawMessage) *runtime.RawExtension {
	if string(orEmpty(properties)) == "{}" {
		return nil
	}
	return &runtime.RawExtension{Raw: properties}
}
