package engine

import (
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// standaloneSteps returns the steps of a WorkflowRun. They are data and form one element, so all of them are checked before the first one runs.
func (p *pass) standaloneSteps(index int) (steps []Step, more bool, err error) {
	if index > 0 {
		return nil, false, nil
	}
	encoded, err := json.Marshal(p.change.Steps)
	if err == nil {
		err = json.Unmarshal(encoded, &steps)
	}
	if err == nil {
		err = p.verify(index, steps)
	}
	if err != nil {
		return nil, false, &workflow.FailureError{Reason: workflow.ReasonRendering, Err: fmt.Errorf("spec.steps: %w", err)}
	}
	return steps, true, nil
}

// jobOwner returns the metadata that marks a Job as the change's. The Jobs of a Component are deleted by its finalizer, and those of a
// WorkflowRun by the garbage collector.
func (p *pass) jobOwner() (map[string]string, []metav1.OwnerReference) {
	owner := p.change.Component
	if p.change.Kind == workflow.Standalone {
		return map[string]string{workflow.RunUIDLabel: string(owner.UID)}, []metav1.OwnerReference{
			{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "WorkflowRun", Name: owner.Name, UID: owner.UID},
		}
	}
	return map[string]string{
		corev1alpha1.ComponentUIDLabel: string(owner.UID), corev1alpha1.ComponentNameLabel: owner.Name,
		corev1alpha1.ComponentNamespaceLabel: owner.Namespace,
	}, nil
}
