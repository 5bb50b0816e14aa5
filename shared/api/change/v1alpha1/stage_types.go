package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// OwnedByAnnotation is on the variants that the hub creates from stages, with the name of their base. Remove it to keep a variant as an
	// ordinary Space. Set it to hand an existing variant over.
	OwnedByAnnotation = "change.wheelwright.dev/owned-by"
	// StageLabel is on the same variants, with the name of their stage.
	StageLabel = "Stage"
	// VariantsFinalizer keeps a base until the variants that it owns are deleted.
	VariantsFinalizer = "change.wheelwright.dev/variants"
)

// StageTarget selects the clusters of a stage, like the target of a Space.
// +kubebuilder:validation:XValidation:rule="has(self.clusters) ? !has(self.clusterSelector) && !has(self.placementRef) : has(self.clusterSelector) != has(self.placementRef)",message="target takes exactly one of clusters, clusterSelector or placementRef"
type StageTarget struct {
	// clusters lists ManagedClusters by name.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=5000
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:MinLength=1
	// +optional
	Clusters []string `json:"clusters,omitempty"`
	// clusterSelector selects ManagedClusters by label.
	// +optional
	ClusterSelector *metav1.LabelSelector `json:"clusterSelector,omitempty"`
	// placementRef refers to an OCM Placement in the target namespace.
	// +optional
	PlacementRef *corev1alpha1.PlacementReference `json:"placementRef,omitempty"`
	// rolloutStrategy is as in a Space's target. It is validated when the hub writes the variant.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	RolloutStrategy *runtime.RawExtension `json:"rolloutStrategy,omitempty"` // in a list, its rules exceed the API server's cost limit
}

// Owner returns the base whose stage the hub has created this Space from, or "".
func (s *Space) Owner() string {
	if owner := s.Annotations[OwnedByAnnotation]; owner == s.Spec.Upstream {
		return owner
	}
	return ""
}

// SelectsPart reports whether the Space sets path or valuesFiles.
func (s *Space) SelectsPart() bool {
	return s.Spec.Path != "" || s.Spec.ValuesFiles != nil && len(*s.Spec.ValuesFiles) > 0
}

// TargetedStages returns the stages of spec.workflow from which the hub creates variants.
func (s *Space) TargetedStages() []WorkflowStage {
	if s.Spec.Workflow == nil {
		return nil
	}
	var stages []WorkflowStage
	for _, stage := range s.Spec.Workflow.Stages {
		if stage.Target != nil {
			stages = append(stages, stage)
		}
	}
	return stages
}

// VariantName returns the name of the variant that the hub creates from a stage of this Space.
func (s *Space) VariantName(stage string) string { return s.Name + "-" + stage }
