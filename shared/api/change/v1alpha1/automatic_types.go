package v1alpha1

import "k8s.io/apimachinery/pkg/types"

// RollbackLabel is on the package revisions that a rollback created, with the value "true".
const RollbackLabel = "change.wheelwright.dev/rollback"

// SpaceWorkflow is a ChangeWorkflow that is declared in a Space instead of in its package.
type SpaceWorkflow struct {
	// stages that a change moves through, in order.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(s, !has(s.soak) || duration(s.soak) >= duration('0s'))",message="soak must be a duration such as 30s or 5m"
	// +kubebuilder:validation:XValidation:rule="self.all(s, !has(s.approvals) || (s.approvals >= 0 && s.approvals <= 50))",message="approvals must be between 0 and 50"
	// +kubebuilder:validation:XValidation:rule="self.all(s, !has(s.maxConcurrency) || type(s.maxConcurrency) != int || (s.maxConcurrency > 0 && s.maxConcurrency <= 2147483647))",message="maxConcurrency must be a positive number or a percentage"
	// +kubebuilder:validation:XValidation:rule="self.all(s, !has(s.maxFailures) || type(s.maxFailures) != int || (s.maxFailures >= 0 && s.maxFailures <= 2147483647))",message="maxFailures must be a number or a percentage"
	Stages []WorkflowStage `json:"stages"`
	// final defines when a change is complete.
	// +optional
	Final WorkflowFinal `json:"final,omitempty"`
}

// AutomaticOrders makes the hub create a ChangeOrder for each new revision of a base Space, one order at a time.
type AutomaticOrders struct {
	// workflow that the orders follow. Defaults to the Space's own.
	// +optional
	Workflow *WorkflowReference `json:"workflow,omitempty"`
	// promoteTo is the last stage that a change enters automatically.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	PromoteTo string `json:"promoteTo"`
	// author must be the user who sets or changes automaticOrders, which requires the permission to promote. That user is the author of the
	// orders, and cannot approve them.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Author string `json:"author"`
}

// AutomaticOrdersStatus is the state of a Space's automatic orders. It outlives the orders, so that deleting one does not repeat it.
type AutomaticOrdersStatus struct {
	// order is the name of the ChangeOrder for the newest revision that has had one.
	// +optional
	Order string `json:"order,omitempty"`
	// packageRevisionUID is the UID of that revision.
	// +optional
	PackageRevisionUID types.UID `json:"packageRevisionUID,omitempty"`
	// contents is the hash of that revision's files.
	// +optional
	Contents string `json:"contents,omitempty"`
	// pending is the PackageRevision that gets the next order.
	// +optional
	Pending string `json:"pending,omitempty"`
	// uncloned names a variant that the hub has yet to create or clone. No order is created until it has.
	// +optional
	Uncloned string `json:"uncloned,omitempty"`
	// failedContents are the hashes of the contents that were aborted or rolled back since an order last completed, at most 20. They get no further
	// automatic order.
	// +listType=atomic
	// +optional
	FailedContents []string `json:"failedContents,omitempty"`
	// message says why the newest revision has no order, if it has none.
	// +optional
	Message string `json:"message,omitempty"`
	// comparison shows if the newest revision undoes the change of the running order.
	// +optional
	Comparison *RevisionComparison `json:"comparison,omitempty"`
}

// RevisionComparison is the result of comparing the newest revision of a base with the change of its running automatic order.
type RevisionComparison struct {
	// packageRevisionUID is the UID of the newest revision.
	PackageRevisionUID types.UID `json:"packageRevisionUID"`
	// orderUID is the UID of the order. It is empty if no order of an earlier revision runs.
	// +optional
	OrderUID types.UID `json:"orderUID,omitempty"`
	// undone says what the revision undoes, if anything.
	// +optional
	Undone string `json:"undone,omitempty"`
	// withdrawn is true if the order must end for that reason.
	// +optional
	Withdrawn bool `json:"withdrawn,omitempty"`
}

// WaitingFor is what blocks an order.
type WaitingFor string

// What an order can wait for.
const (
	WaitingForPrerequisites WaitingFor = "Prerequisites"
	WaitingForSoak          WaitingFor = "Soak"
	WaitingForChecks        WaitingFor = "Checks"
	WaitingForApproval      WaitingFor = "Approval"
	WaitingForPromotion     WaitingFor = "Promotion"
	WaitingForWindow        WaitingFor = "Window"
	WaitingForQueue         WaitingFor = "Queue"
)
