package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Prerequisite is a condition that every Space of a stage must meet before the next stage starts. Having the change is
// always required.
type Prerequisite string

// Prerequisites.
const (
	// PrerequisiteReleased requires that the Space delivers the change.
	PrerequisiteReleased Prerequisite = "released"
	// PrerequisiteHealthy requires that its clusters are currently healthy with the change.
	PrerequisiteHealthy Prerequisite = "healthy"
)

// OfflinePolicy defines how unreachable clusters affect the next stage.
type OfflinePolicy string

const (
	// OfflineHold blocks the next stage.
	OfflineHold OfflinePolicy = "Hold"
	// OfflineOwe lets the next stage start if at least one cluster is reachable, and all reachable ones are healthy.
	// The others get the change when they reconnect.
	OfflineOwe OfflinePolicy = "Owe"
)

// WorkflowStage is a set of Spaces that get a change at the same time.
type WorkflowStage struct {
	Name string `json:"name"`
	// whereSpace selects the Spaces, such as Labels.Stage = 'Production'. It is required unless the stage has a target.
	// +optional
	WhereSpace string `json:"whereSpace,omitempty"`
	// target has the hub create and own the stage's only Space, a variant named BASE-STAGE, which delivers to these clusters. Only the
	// spec.workflow of a base can set it.
	// +optional
	Target *StageTarget `json:"target,omitempty"`
	// path is the spec.path of that variant.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^[^/]`
	// +optional
	Path string `json:"path,omitempty"`
	// valuesFiles are the spec.valuesFiles of that variant.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	// +kubebuilder:validation:items:Pattern=`^[^/]`
	// +optional
	ValuesFiles []string `json:"valuesFiles,omitempty"`
	// overrides are added to those of the base in that variant.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +optional
	Overrides []corev1alpha1.Override `json:"overrides,omitempty"`
	// prerequisites that the previous stage's Spaces must meet.
	// +listType=atomic
	// +optional
	Prerequisites []Prerequisite `json:"prerequisites,omitempty"`
	// soak is how long the previous stage's Spaces must have been healthy.
	// +optional
	Soak *metav1.Duration `json:"soak,omitempty"`
	// checks are Prometheus queries about the previous stage's Spaces, which must stay within thresholds during the
	// soak.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Checks []Check `json:"checks,omitempty"`
	// onFailure is Stop or Rollback. Defaults to Stop. Rollback applies if the stage's Spaces are unhealthy with the
	// change or fail a check, and to the previous stage if one of this stage's checks fails. The stage must then be
	// healthy before the order continues.
	// +optional
	OnFailure StageFailurePolicy `json:"onFailure,omitempty"`
	// approvals is how many users must approve the stage.
	// +optional
	Approvals int32 `json:"approvals,omitempty"`
	// maxConcurrency is how many Spaces of the stage can be in progress at a time, as a number or a percentage. Defaults to all.
	// +optional
	MaxConcurrency *intstr.IntOrString `json:"maxConcurrency,omitempty"`
	// maxFailures is how many Spaces of the stage can fail, as a number or a percentage. If more are not healthy with the change, no others begin. The
	// next stage begins without those that fail. Defaults to 0.
	// +optional
	MaxFailures *intstr.IntOrString `json:"maxFailures,omitempty"`
	// offline is Hold or Owe. Defaults to Hold.
	// +optional
	Offline OfflinePolicy `json:"offline,omitempty"`
}

// WorkflowFinal defines when a change is complete.
type WorkflowFinal struct {
	// prerequisites of the Spaces in the last stage.
	// +listType=atomic
	// +optional
	Prerequisites []Prerequisite `json:"prerequisites,omitempty"`
	// soak is how long the Spaces of the last stage must have been healthy.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$`
	// +optional
	Soak *metav1.Duration `json:"soak,omitempty"`
	// checks are Prometheus queries about the Spaces of the last stage, which must stay within thresholds during the soak.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Checks []Check `json:"checks,omitempty"`
}

// WorkflowSpec is the spec of a ChangeWorkflow, a document of confighub.com/v1 in a package: the stages that a change moves through, and
// what must hold before it enters each.
type WorkflowSpec struct {
	// +listType=atomic
	Stages []WorkflowStage `json:"stages"`
	// +optional
	Final WorkflowFinal `json:"final,omitempty"`
}
