package application

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// maxSteps is the number of step definitions that a snapshot can have.
const maxSteps = 64

// loadSteps loads the definitions of the custom steps in the workflow of a component type. A step that the hub does not have is left to
// the clusters. So is a step without a lock if the type has one: neither a new definition nor an upgrade of the hub may change a work.
func (l *loader) loadSteps(ctx context.Context, componentType string) ([]problem, error) {
	var problems []problem
	def, locked := l.found.Components[componentType], findLock(l.locks.components, componentType) != nil
	for _, typ := range steptype.Used(def) {
		var invalid *problem
		var err error
		if lock := findLock(l.locks.steps, typ); lock != nil {
			snapshot := &corev1alpha1.DefinitionSnapshot{}
			invalid, err = revisions.ReadSnapshot(ctx, l.get, l.namespace, lock, snapshot)
			l.found.Steps[typ] = definition.FromSnapshot(snapshot)
		} else if !locked {
			invalid, err = l.loadLiveStep(ctx, typ)
		}
		if err != nil {
			return nil, err
		}
		if invalid != nil {
			problems = append(problems, problem{Reason: invalid.Reason, Message: fmt.Sprintf("definition %s has a step of type %s: %s", def.Name, typ, invalid.Message)})
		}
	}
	if len(l.found.Steps) > maxSteps {
		problems = append(problems, problem{Reason: condition.ReasonTooLarge, Message: fmt.Sprintf(
			"its workflows use more than %d WorkflowStepDefinitions of the hub: reduce their number", maxSteps)})
	}
	return problems, nil
}

func (l *loader) loadLiveStep(ctx context.Context, typ string) (*problem, error) {
	reference, _ := definition.ParseReference(typ) // steptype.Used returns only valid types
	object := &corev1alpha1.WorkflowStepDefinition{}
	if err := l.get(ctx, types.NamespacedName{Name: reference.ObjectName()}, object); apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("reading WorkflowStepDefinition %s: %w", reference.ObjectName(), err)
	}
	l.found.Steps[typ] = definition.FromStepObject(object)
	return checkLine("WorkflowStepDefinition", reference, l.found.Steps[typ]), nil
}
