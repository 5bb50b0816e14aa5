package invariant

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// stages lists the pipeline conditions of a Component in order.
var stages = []string{condition.Verified, condition.Rendered, condition.Workflow, condition.Applied, condition.Healthy}

// OfComponent returns the invariants that a Component's status violates. revision returns spec.revision at a
// generation; it may be nil if that is unknown.
func OfComponent(component *corev1alpha1.Component, revision func(generation int64) string) []string {
	if component.Status.Conditions == nil {
		return nil // no agent has seen it
	}
	check := &checker{component: component, deleting: component.DeletionTimestamp != nil}
	check.stages()
	check.summary()
	check.health()
	check.conditions()
	if revision != nil {
		for _, entry := range component.Status.Health {
			wanted := revision(component.Status.ObservedGeneration)
			check.require(entry.Revision == wanted, "status.health is of revision %s, but generation %d has revision %s",
				entry.Revision, component.Status.ObservedGeneration, wanted)
		}
	}
	return check.violations
}

type checker struct {
	component  *corev1alpha1.Component
	deleting   bool
	violations []string
}

func (c *checker) require(ok bool, format string, args ...any) {
	if !ok {
		c.violations = append(c.violations, fmt.Sprintf(format, args...))
	}
}

func (c *checker) isTrue(typ string) bool {
	return meta.IsStatusConditionTrue(c.component.Status.Conditions, typ)
}

// stages checks that a stage is True only if its predecessors are. Workflow is exempt, because objects stay Applied
// while later steps run.
func (c *checker) stages() {
	for i, stage := range stages {
		cond := meta.FindStatusCondition(c.component.Status.Conditions, stage)
		if cond == nil {
			c.require(c.deleting || stage == condition.Workflow, "condition %s is missing", stage)
			continue
		}
		c.require(!c.isTrue(condition.Ready) || cond.Status == metav1.ConditionTrue, "Ready is True and %s is not", stage)
		if c.deleting || stage != condition.Healthy && stage != condition.Applied || cond.Status != metav1.ConditionTrue {
			continue
		}
		for _, before := range stages[:i] {
			exempt := before == condition.Workflow
			c.require(exempt || c.isTrue(before), "%s is True and %s is not", stage, before)
		}
	}
}

// summary checks that exactly one of Ready, Progressing and Stalled is True.
func (c *checker) summary() {
	count := 0
	for _, typ := range []string{condition.Ready, condition.Progressing, condition.Stalled} {
		if c.isTrue(typ) {
			count++
		}
	}
	c.require(count == 1, "%d of Ready, Progressing and Stalled are True", count)
}

func (c *checker) health() {
	status := c.component.Status
	healthy := len(status.Health) == 1 && status.Health[0].IsHealthy
	c.require(len(status.Health) <= 1, "status.health has more than one entry")
	c.require(!healthy || c.isTrue(condition.Healthy), "status.health is true and Healthy is not True")
	c.require(len(status.Health) == 0 || status.IsHealthy != nil && *status.IsHealthy == healthy, "status.isHealthy is not what status.health says")
	c.require(status.IsHealthy == nil || *status.IsHealthy == c.isTrue(condition.Healthy), "status.isHealthy is not what condition Healthy says")
	c.require(status.Exports == nil || c.isTrue(condition.Healthy), "exports are kept without health")
	c.require(!c.isTrue(condition.Healthy) || c.isTrue(condition.Applied), "Healthy is True and Applied is not")
}

func (c *checker) conditions() {
	status := c.component.Status
	seen := map[string]bool{}
	for _, cond := range status.Conditions {
		c.require(!seen[cond.Type], "condition %s is duplicated", cond.Type)
		seen[cond.Type] = true
		c.require(cond.ObservedGeneration == status.ObservedGeneration || c.deleting,
			"condition %s is of generation %d, the status of %d", cond.Type, cond.ObservedGeneration, status.ObservedGeneration)
		c.require(cond.Reason != "" && cond.Message != "", "condition %s has no reason or message", cond.Type)
		c.require(cond.Status != metav1.ConditionUnknown || status.IsHealthy == nil, "condition %s is Unknown while status.isHealthy is set", cond.Type)
	}
}
