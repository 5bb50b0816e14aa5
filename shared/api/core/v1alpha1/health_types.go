package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

const (
	// HealthAnnotation with the value HealthIgnore exempts an object from the health assessment.
	HealthAnnotation = "core.wheelwright.dev/health"
	// HealthIgnore is the only value of HealthAnnotation.
	HealthIgnore = "ignore"
	// HealthRulesKind is the kind of the NewerDefinition that stands for the hub's health rules.
	HealthRulesKind = "HealthRules"
)

// HealthRule assesses the objects of one kind with CEL expressions, in which the object's top-level fields are variables. They
// are evaluated in the order inProgress, failed, current, and the first that is true decides. If none is, the object is progressing.
//
// +kubebuilder:validation:XValidation:rule="has(self.ignore) && self.ignore ? !has(self.current) && !has(self.inProgress) && !has(self.failed) : has(self.current)",message="a health rule needs either current, or ignore: true without expressions"
type HealthRule struct {
	// group is the API group of the objects, such as cert-manager.io. It is empty for the core group.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-a-z0-9.]*$`
	// +optional
	Group string `json:"group,omitempty"`

	// kind of the objects, such as Certificate. If it is empty, the rule applies to the kinds of the group that have no rule.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Kind string `json:"kind,omitempty"`

	// current is true if the object is healthy.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Current string `json:"current,omitempty"`

	// inProgress is true if the object is still being reconciled.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	InProgress string `json:"inProgress,omitempty"`

	// failed is true if the object has failed.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Failed string `json:"failed,omitempty"`

	// ignore exempts the objects from the assessment: they are healthy if they exist.
	// +optional
	Ignore bool `json:"ignore,omitempty"`
}

// HealthAssessment records how the agent assessed a Component, to distinguish an agent upgrade from a loss of health.
type HealthAssessment struct {
	// version of the agent's built-in assessment.
	Version int32 `json:"version"`

	// firstHealthyTime is when this generation first became healthy. Containers that crash after it keep the Component unhealthy
	// between their restarts.
	// +optional
	FirstHealthyTime *metav1.Time `json:"firstHealthyTime,omitempty"`

	// withheldRevision is a revision that an earlier agent reported as healthy, and that this one has not found healthy yet. The
	// agent reports no health for it, which closes gates and rolls nothing back.
	// +optional
	WithheldRevision string `json:"withheldRevision,omitempty"`
}
