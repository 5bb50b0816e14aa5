package velaimport

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	useStages   = "use the stages of a ChangeOrder (docs/change.md), or placement.rolloutStrategy (docs/rollouts.md)"
	useWorkflow = "put it in the workflow of a component definition, or in a WorkflowRun (docs/workflows.md)"
	useTopology = "rewrite it with topology and override policies, and import it again"
	useExports  = "use exports in the definition, and fromDependency in the properties (docs/definitions.md)"
)

// The nearest equivalents of what cannot be converted, by type.
var (
	nearestPolicy = map[string]string{
		"apply-once":      "use the component's ignoreFields, or annotate objects with component.oam.dev/apply-strategy: once (docs/outputs.md)",
		"garbage-collect": "annotate objects with component.oam.dev/gc-strategy: retain, or set spec.deletionProtection (docs/deletion.md)",
		"read-only":       "annotate objects with component.oam.dev/ownership: read-only (docs/outputs.md)",
		"shared-resource": "annotate objects with component.oam.dev/ownership: shared (docs/outputs.md)",
		"resource-update": `annotate objects with core.wheelwright.dev/recreate-on-immutable: "true" (docs/outputs.md)`,
		"replication":     "list one component for each key",
		"env-binding":     useTopology,
	}
	nearestStep = map[string]string{
		"suspend":        "use an approval in a stage of a ChangeOrder (docs/change.md), or spec.paused",
		"deploy2env":     useTopology,
		"deploy2runtime": useTopology,
		"depends-on-app": "move the components into one Application, and use dependsOn",
	}
	nearestComponent = map[string]string{
		"ref-objects": "copy the objects into a component of type kubernetes-objects, and list Secrets in spec.secrets",
		"helmchart":   "use the built-in type helm (docs/helm.md)",
	}
)

// checkComponents rejects duplicate component names, and reports fields that have no conversion.
func (c *converter) checkComponents() error {
	components := c.source.Spec.Components
	for i, comp := range components {
		if slices.ContainsFunc(components[:i], func(other component) bool { return other.Name == comp.Name }) {
			return fmt.Errorf("two components are named %q", comp.Name)
		}
		if len(comp.Inputs)+len(comp.Outputs) > 0 {
			c.gap("component %q: inputs and outputs; %s", comp.Name, useExports)
		}
	}
	return nil
}

func (c *converter) checkPolicies() {
	for _, p := range c.source.Spec.Policies {
		if p.Type != "topology" && p.Type != "override" {
			c.reportPolicy(p)
		}
	}
}

func (c *converter) reportPolicy(p policy) {
	if p.Type == "take-over" {
		c.note("policy %q is left out: Wheelwright always takes over objects that belong to no component", p.Name)
		return
	}
	c.gap("policy %q of type %s; %s", p.Name, p.Type, cmp.Or(nearestPolicy[p.Type], "render its objects with a component or a trait"))
}
