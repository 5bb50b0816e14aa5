package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// Labels that the agent sets on every object that a Component renders. The agent deletes an object only if the tracker lists it
// and its ComponentUIDLabel still refers to the Component.
const (
	// ComponentUIDLabel is the UID of the owning Component.
	ComponentUIDLabel = "core.wheelwright.dev/component-uid"
	// ComponentNameLabel is the name of the owning Component.
	ComponentNameLabel = "core.wheelwright.dev/component"
	// ComponentNamespaceLabel is the namespace of the owning Component.
	ComponentNamespaceLabel = "core.wheelwright.dev/component-namespace"
	// OutputLabel is the name of the output that rendered the object.
	OutputLabel = "core.wheelwright.dev/output"
	// StepLabel replaces OutputLabel on objects of a workflow step, and is the ID of that step.
	StepLabel = "workflow.wheelwright.dev/step"
)

// TrackedOwner is the Component that a ResourceTracker belongs to.
type TrackedOwner struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	UID       types.UID `json:"uid"`
}

// TrackedResource refers to an object that a Component owns or is about to own.
type TrackedResource struct {
	// +optional
	Group string `json:"group,omitempty"`
	// +kubebuilder:validation:MinLength=1
	Version string `json:"version"`
	// +kubebuilder:validation:MinLength=1
	Kind string `json:"kind"`
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// +kubebuilder:validation:MinLength=1
	Name string `json:"name"`

	// after is true for an object that a trait of phase post added. The object is kept while the Component is not healthy.
	// +optional
	After bool `json:"after,omitempty"`

	// step is the ID of the workflow step that applied the object. The object is kept as long as the last successful lifecycle
	// change has that step.
	// +optional
	Step string `json:"step,omitempty"`

	// wave is the order in which objects were recorded. Objects of later waves are deleted first within a rank, because they can
	// depend on the live state of earlier ones.
	// +optional
	Wave int32 `json:"wave,omitempty"`

	// formerSpecHashes has the hashes of up to four previously rendered specs, latest first, separated by commas. Until the new
	// spec is applied, the Component has one of them.
	// +optional
	FormerSpecHashes string `json:"formerSpecHashes,omitempty"`

	// specHash is the hash of the rendered spec, if the object is a child Component. A child with another spec was changed by
	// others, and does not get the permissions of its parent.
	// +optional
	SpecHash string `json:"specHash,omitempty"`

	// retain is true for an object that is released instead of deleted when it is no longer rendered.
	// +optional
	Retain bool `json:"retain,omitempty"`

	// applied is true for an object that is applied only once, and has been. It is never applied again, even if it is deleted.
	// +optional
	Applied bool `json:"applied,omitempty"`
}

// JobResult is the result of a Job.
// +kubebuilder:validation:Enum=Complete;Failed
type JobResult string

// The results of a Job. One that was deleted before it finished has failed.
const (
	JobComplete JobResult = "Complete"
	JobFailed   JobResult = "Failed"
)

// JobRun is the latest run of a Job among the outputs or in a Helm release of a Component. It outlives the Job.
type JobRun struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`

	// version is a hash of the Job's spec. A Job runs once for each version.
	// +optional
	Version string `json:"version,omitempty"`

	// uid of the Job. It is empty if the agent has not seen the Job.
	// +optional
	UID types.UID `json:"uid,omitempty"`

	// result is empty until the Job has ended.
	// +optional
	Result JobResult `json:"result,omitempty"`

	// status is the Job's status when it ended.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Status *runtime.RawExtension `json:"status,omitempty"`

	// retry is true if a user has asked for a failed Job to run again.
	// +optional
	Retry bool `json:"retry,omitempty"`
}

// ResourceTrackerSpec lists the objects of one Component.
// +kubebuilder:validation:XValidation:rule="!has(self.compressed) || !has(self.resources)",message="resources and compressed are mutually exclusive"
type ResourceTrackerSpec struct {
	// component that owns the objects.
	Component TrackedOwner `json:"component"`

	// renderHash is the hash of the rendered outputs that were recorded. It shows whether the list is current.
	// +optional
	RenderHash string `json:"renderHash,omitempty"`

	// count is the number of resources.
	// +optional
	Count int32 `json:"count,omitempty"`

	// resources are added before the objects are applied, and removed after the objects are deleted.
	// +listType=atomic
	// +optional
	Resources []TrackedResource `json:"resources,omitempty"`

	// compressed replaces resources if there are many: the same list as JSON, compressed with gzip.
	// +optional
	Compressed []byte `json:"compressed,omitempty"`

	// checkpoint lets a Component that has lost its status continue without running its workflow again.
	// +optional
	Checkpoint *Checkpoint `json:"checkpoint,omitempty"`

	// jobs keep a Job that is gone from running again, and keep its result.
	// +listType=atomic
	// +optional
	Jobs []JobRun `json:"jobs,omitempty"`

	// part is deprecated. Earlier agents split a long list over several ResourceTrackers, and this is the index of one.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	// +optional
	Part int32 `json:"part,omitempty"`

	// parts is deprecated. It is the number of ResourceTrackers of a split list, which the agent merges into the first one.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +optional
	Parts int32 `json:"parts,omitempty"`
}

// ResourceTracker lists the objects that a Component owns on its cluster, in all namespaces and cluster-scoped.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,shortName=rt,categories=wheelwright
// +kubebuilder:printcolumn:name="Namespace",type=string,JSONPath=`.spec.component.namespace`
// +kubebuilder:printcolumn:name="Component",type=string,JSONPath=`.spec.component.name`
// +kubebuilder:printcolumn:name="Resources",type=integer,JSONPath=`.spec.count`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ResourceTracker struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ResourceTrackerSpec `json:"spec"`
}

// ResourceTrackerList is a list of ResourceTrackers.
//
// +kubebuilder:object:root=true
type ResourceTrackerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ResourceTracker `json:"items"`
}
