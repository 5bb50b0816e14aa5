package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RecordType is the type of a ChangeRecord.
type RecordType string

// Record types. The record of a decision has the decision's type.
const (
	// RecordPlanned records that the order was accepted, with its plan.
	RecordPlanned RecordType = "Planned"
	// RecordPromoted records that the promotion to Spaces started.
	RecordPromoted RecordType = "Promoted"
	// RecordPublished records that Spaces published the change.
	RecordPublished RecordType = "Published"
	// RecordFailed records that a Space could not merge the change, or is unhealthy with it.
	RecordFailed RecordType = "Failed"
	// RecordHeld records that the order blocked a revision's publication. The revision needs a new approval however the
	// order ends.
	RecordHeld RecordType = "Held"
	// RecordEnded records that the order ended.
	RecordEnded RecordType = "Ended"
	// RecordBypassed records that a user manually published or deleted a revision of a gated Space, or changed it
	// through another workflow.
	RecordBypassed RecordType = "Bypassed"
	// RecordEdited records that a user edited or deleted a gated Space or an object that it released, or edited the
	// workflow or its stage selection.
	RecordEdited RecordType = "Edited"
)

// RecordedSpace is a Space's state at the time of a record.
type RecordedSpace struct {
	Name string `json:"name"`
	// revision of its package, and the name of the files.
	// +optional
	Revision int64 `json:"revision,omitempty"`
	// +optional
	Contents string `json:"contents,omitempty"`
	// health is Healthy, Unhealthy or Unknown.
	// +optional
	Health string `json:"health,omitempty"`
	// since is when the health began.
	// +optional
	Since *metav1.Time `json:"since,omitempty"`
	// +optional
	Message string `json:"message,omitempty"`
}

// ChangeRecordSpec is an event of a ChangeOrder, or of a gated Space without an order.
type ChangeRecordSpec struct {
	// order is the name of the ChangeOrder, and orderUID its UID. They are empty for a change without an order.
	Order    string `json:"order"`
	OrderUID string `json:"orderUID"`
	// time when the hub recorded it.
	Time metav1.MicroTime `json:"time"`
	Type RecordType       `json:"type"`
	// +optional
	Stage string `json:"stage,omitempty"`
	// by is the acting user.
	// +optional
	By string `json:"by,omitempty"`
	// +optional
	Message string `json:"message,omitempty"`
	// contents is the name of the order's files, and workflowHash the hash of the workflow.
	// +optional
	Contents string `json:"contents,omitempty"`
	// +optional
	WorkflowHash string `json:"workflowHash,omitempty"`
	// spaces that it affects.
	// +listType=atomic
	// +optional
	Spaces []RecordedSpace `json:"spaces,omitempty"`
	// evidence is the state of the Spaces of the previous stage at that moment.
	// +listType=atomic
	// +optional
	Evidence []RecordedSpace `json:"evidence,omitempty"`
	// measurements of the supporting checks.
	// +listType=atomic
	// +optional
	Measurements []Measurement `json:"measurements,omitempty"`
}

// ChangeRecord is an entry in the log of a ChangeOrder. It never changes, and stays when the order is deleted.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:categories=wheelwright
// +kubebuilder:selectablefield:JSONPath=`.spec.order`
// +kubebuilder:printcolumn:name="Order",type=string,JSONPath=`.spec.order`
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.type`
// +kubebuilder:printcolumn:name="Stage",type=string,JSONPath=`.spec.stage`
// +kubebuilder:printcolumn:name="By",type=string,JSONPath=`.spec.by`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.spec.message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ChangeRecord struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a record never changes"
	Spec ChangeRecordSpec `json:"spec"`
}

// ChangeRecordList is a list of ChangeRecords.
// +kubebuilder:object:root=true
type ChangeRecordList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ChangeRecord `json:"items"`
}
