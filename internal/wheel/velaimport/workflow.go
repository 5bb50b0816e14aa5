package velaimport

import (
	"cmp"
	"fmt"
	"slices"
)

// deployment is a set of components that a step sends to a target.
type deployment struct {
	target
	components []component
}

// target is one cluster or a label selector, and a namespace, which is empty for the Application's own.
type target struct {
	cluster   string
	selector  map[string]string
	namespace string
}

// followWorkflow finds the deployments, from the workflow or from the one that KubeVela generates.
func (c *converter) followWorkflow() error {
	flow := c.source.Spec.Workflow
	if flow.Ref != "" {
		if err := c.sharedObject("Workflow", flow.Ref, &flow); err != nil {
			return err
		}
	}
	if len(flow.Steps) == 0 {
		return c.deployByDefault()
	}
	if _, err := c.followSteps(flow.Steps, flow.Mode.Steps != "DAG", flow.Mode.SubSteps, nil); err != nil {
		return err
	}
	if c.deploySteps > 1 {
		c.gap("the order of its %d deploy steps; %s", c.deploySteps, useStages)
	} else if c.deploySteps == 1 && c.appliesComponents {
		c.gap("the order of its deploy step and the steps that apply components; use dependsOn within a cluster, or %s", useStages)
	}
	if c.unknownSteps {
		c.applyRemaining(nil) // the result is paused, and deleting a component is easier than writing it again
	}
	return nil
}

// reportUnused names the components and policies that have no effect in KubeVela either.
func (c *converter) reportUnused() {
	for _, item := range c.undeployed() {
		c.note("component %q is left out: no step deploys it", item.Name)
	}
	for _, item := range c.source.Spec.Policies {
		if (item.Type == "topology" || item.Type == "override") && !slices.Contains(c.usedPolicies, item.Name) {
			c.note("policy %q is left out: no deploy step uses it", item.Name)
		}
	}
}

// deployByDefault sends all components, with all overrides, to each topology.
func (c *converter) deployByDefault() error {
	policies := slices.DeleteFunc(slices.Clone(c.source.Spec.Policies), func(p policy) bool { return p.Type != "topology" && p.Type != "override" })
	topologies := slices.DeleteFunc(slices.Clone(policies), func(p policy) bool { return p.Type != "topology" })
	if len(topologies) > 1 {
		c.gap("the order of its %d topology policies; %s", len(topologies), useStages)
	}
	return c.deploy(policies)
}

// followSteps follows steps that wait for the components in after. It returns the components that a subsequent step
// waits for.
func (c *converter) followSteps(steps []step, sequential bool, subMode string, after []string) ([]string, error) {
	var last []string
	for _, s := range steps {
		waits := slices.Clone(after)
		if sequential && last != nil {
			waits = slices.Clone(last)
		}
		for _, name := range s.DependsOn {
			if _, earlier := c.applied[name]; !earlier {
				c.gap("step %q: dependsOn %q, which is not an earlier step; use dependsOn of the component", s.Name, name)
			}
			waits = appendOnce(waits, c.applied[name]...)
		}
		applied, err := c.followStep(s, subMode, waits)
		if err != nil {
			return nil, fmt.Errorf("step %q: %w", s.Name, err)
		}
		if c.applied[s.Name] = applied; sequential {
			last = applied
		} else {
			last = appendOnce(slices.Clone(last), applied...)
		}
	}
	if last == nil {
		return after, nil
	}
	return last, nil
}

func (c *converter) followStep(s step, subMode string, after []string) (applied []string, err error) {
	switch s.Type {
	case "deploy":
		applied, err = after, c.deployStep(s)
	case "apply-component":
		applied, err = c.applyComponent(s, after)
	case "apply-application", "apply-application-in-parallel", "apply-remaining":
		if len(s.Properties) > 0 {
			c.gap("step %q: its properties; remove the components that it should not apply", s.Name)
		}
		applied = c.applyRemaining(after)
	case "step-group":
		applied, err = c.followSteps(s.SubSteps, cmp.Or(s.Mode, subMode) == "StepByStep", subMode, after)
	default:
		c.unknownSteps = c.unknownSteps || s.Type != "suspend"
		c.gap("step %q of type %s; %s", s.Name, s.Type, cmp.Or(nearestStep[s.Type], useWorkflow))
		return after, nil
	}
	if s.If != "" {
		c.gap("step %q: if; to leave out a component on some clusters, disable it in spec.overrides", s.Name)
	}
	if s.Timeout != "" {
		c.gap("step %q: timeout; use progressDeadlineSeconds of the component", s.Name)
	}
	if len(s.Inputs)+len(s.Outputs) > 0 {
		c.gap("step %q: inputs and outputs; %s", s.Name, useExports)
	}
	return applied, err
}

func (c *converter) deployStep(s step) error {
	var properties deployProperties
	if err := c.decode(fmt.Sprintf("step %q: ", s.Name), s.Properties, &properties); err != nil {
		return err
	}
	if properties.Auto != nil && !*properties.Auto {
		c.gap("step %q: auto: false; %s", s.Name, nearestStep["suspend"])
	}
	var policies []policy
	for _, name := range properties.Policies {
		found := policy{Name: name}
		if i := slices.IndexFunc(c.source.Spec.Policies, func(p policy) bool { return p.Name == name }); i >= 0 {
			found = c.source.Spec.Policies[i]
		} else if err := c.sharedObject("Policy", name, &found); err != nil {
			return err
		}
		policies = append(policies, found)
	}
	c.deploySteps++
	return c.deploy(append(policies, properties.InlinePolicies...))
}

// deploy sends the components, with the overrides among the policies, to the topologies among them.
func (c *converter) deploy(policies []policy) error {
	components := c.source.Spec.Components
	var targets []target
	for _, p := range policies {
		c.usedPolicies = append(c.usedPolicies, p.Name)
		prefix := fmt.Sprintf("policy %q: ", p.Name)
		switch p.Type {
		case "topology":
			var topology topologyProperties
			if err := c.decode(prefix, p.Properties, &topology); err != nil {
				return err
			}
			targets = append(targets, c.targetsOf(topology)...)
		case "override":
			var override overrideProperties
			err := c.decode(prefix, p.Properties, &override)
			if err != nil {
				return err
			}
			if components, err = c.overridden(components, override); err != nil {
				return fmt.Errorf("%s%w", prefix, err)
			}
		default:
			c.reportPolicy(p)
		}
	}
	if !slices.ContainsFunc(policies, func(p policy) bool { return p.Type == "topology" }) {
		targets = c.targetsOf(topologyProperties{})
	}
	for _, t := range targets {
		c.deployments = append(c.deployments, deployment{t, components})
	}
	return nil
}

func (c *converter) targetsOf(topology topologyProperties) []target {
	selector := topology.ClusterLabelSelector
	if selector == nil {
		selector = topology.ClusterSelector
	}
	if topology.Clusters == nil && selector != nil {
		return []target{{selector: selector, namespace: topology.Namespace}}
	}
	if topology.Clusters == nil {
		topology.Clusters = []string{"local"}
	}
	targets := make([]target, len(topology.Clusters))
	for i, cluster := range topology.Clusters {
		if cluster == "local" {
			cluster = c.localCluster
			c.note("KubeVela's cluster local is the ManagedCluster %s here; set another one with --local-cluster", cluster)
		}
		targets[i] = target{cluster: cluster, namespace: topology.Namespace}
	}
	return targets
}

func (c *converter) applyComponent(s step, after []string) ([]string, error) {
	var properties applyComponentProperties
	if err := c.decode(fmt.Sprintf("step %q: ", s.Name), s.Properties, &properties); err != nil {
		return nil, err
	}
	i := indexOf(c.source.Spec.Components, properties.Component)
	if i < 0 {
		return nil, fmt.Errorf("there is no component %q", properties.Component)
	}
	c.apply(c.source.Spec.Components[i], topologyProperties{Clusters: []string{cmp.Or(properties.Cluster, "local")}, Namespace: properties.Namespace}, after)
	return []string{properties.Component}, nil
}

func (c *converter) applyRemaining(after []string) []string {
	var applied []string
	for _, comp := range c.undeployed() {
		c.apply(comp, topologyProperties{}, after)
		applied = append(applied, comp.Name)
	}
	if len(applied) == 0 {
		return after
	}
	return applied
}

// apply deploys one component. The first time, the order of the steps becomes its dependencies; later that could form a cycle.
func (c *converter) apply(comp component, topology topologyProperties, after []string) {
	c.appliesComponents = true
	if indexOf(c.undeployed(), comp.Name) >= 0 {
		comp.DependsOn = appendOnce(slices.Clone(comp.DependsOn), after...)
	}
	c.deployments = append(c.deployments, deployment{c.targetsOf(topology)[0], []component{comp}})
}

func (c *converter) undeployed() []component {
	return slices.DeleteFunc(slices.Clone(c.source.Spec.Components), func(comp component) bool {
		return slices.ContainsFunc(c.deployments, func(done deployment) bool { return indexOf(done.components, comp.Name) >= 0 })
	})
}

func indexOf(components []component, name string) int {
	return slices.IndexFunc(components, func(comp component) bool { return comp.Name == name })
}
