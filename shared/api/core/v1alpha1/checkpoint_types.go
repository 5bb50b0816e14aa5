package v1alpha1

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// CheckpointIdentity is what a Component must match, besides its namespace and name, to resume from a checkpoint.
type CheckpointIdentity struct {
	// type is the name of the Component's definition, without an API line.
	Type string `json:"type"`

	// dispatched is true if the hub delivered the Component, directly or as a part of another one.
	// +optional
	Dispatched bool `json:"dispatched,omitempty"`

	// serviceAccountName is the account that the Component acts as. It is empty for the agent's own permissions.
	// +optional
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
}

// Checkpoint is a copy of the parts of a Component's status that cannot be observed again.
type Checkpoint struct {
	// componentUID is the UID of the Component when the checkpoint was written. The hashes in lifecycle depend on it.
	ComponentUID types.UID `json:"componentUID"`

	// identity of the Component.
	Identity CheckpointIdentity `json:"identity"`

	// lifecycle is the last change that started. It is absent if the agent reset the status on purpose.
	// +optional
	Lifecycle *LifecycleChange `json:"lifecycle,omitempty"`

	// workflow is the Component's status.workflow.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Workflow *runtime.RawExtension `json:"workflow,omitempty"`

	// workflowRun is the Component's status.workflowRun, once the change has completed.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	WorkflowRun *runtime.RawExtension `json:"workflowRun,omitempty"`
}
