package steps

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Installed loads step definitions from a cluster, and falls back to the built-in ones.
type Installed struct{ Reader client.Reader }

// LoadStep returns the definition of a step type.
func (i Installed) LoadStep(ctx context.Context, name string) (definition.Definition, error) {
	reference, err := definition.ParseReference(name)
	if err != nil {
		return definition.Definition{}, &workflow.FailureError{Err: fmt.Errorf("step type %q is not a valid name of a WorkflowStepDefinition", name)}
	}
	installed := &corev1alpha1.WorkflowStepDefinition{}
	err = i.Reader.Get(ctx, client.ObjectKey{Name: reference.ObjectName()}, installed)
	if shipped, ok := Find(reference.ObjectName()); ok && apierrors.IsNotFound(err) {
		return shipped, nil
	}
	if err != nil {
		return definition.Definition{}, fmt.Errorf("reading WorkflowStepDefinition %s, which must be installed on this cluster: %w",
			reference.ObjectName(), err)
	}
	return definition.FromStepObject(installed), nil
}
