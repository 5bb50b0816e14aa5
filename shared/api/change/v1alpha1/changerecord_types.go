package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RecordType is what a ChangeRecord tells of.
type RecordType string

// Types of records. Those of decisions have the names of the decisions.
const (
	// RecordPlanned: the order was accepted, with this plan.
	RecordPlanned RecordType = "Planned"
	// RecordPromoted: Spaces began to take the change.
	RecordPromoted RecordType = "Promoted"
	// RecordPublished: Spaces have taken the change.
	RecordPublished RecordType = "Published"
	// RecordFailed: a Space could not take the change, or is not healthy with it.
	RecordFailed RecordType = "Failed"
	// RecordHeld: the order kept a revision from being published, which needs a new approval however the order ends.
	RecordHeld RecordType = "Held"
	// RecordEnded: the order ended.
	RecordEnded RecordType = "Ended"
	// RecordBypassed: a user published or deleted a revision of a gated Space by hand, or ordered a change of it by another workflow.
	RecordBypassed RecordType = "Bypassed"
	// RecordEdited: a user edited or deleted a gated Space or an object that it released, or edited the workflow or what its stages select.
	RecordEdited RecordType = "Edited"
)

// RecordedSpace is how a Space stood at the time of a record.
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

// ChangeRecordSpec is one thing that happened to a ChangeOrder, or to a gated Space without one.
type ChangeRecordSpec struct {
	// order is the name of the ChangeOrder, and orderUID its UID. They are empty for a change without an order.
	Order    string `json:"order"`
	OrderUID string `json:"orderUID"`
	// time when the hub recorded it.
	Time metav1.MicroTime `json:"time"`
	Type RecordType       `json:"type"`
	// +optional
	Stage string `json:"stage,omitempty"`
	// by is who caused it.
	// +optional
	By string `json:"by,omitempty"`
	// +optional
	Message string `json:"message,omitempty"`
	// contents is the name of the files that the order carries, and workflowHash the hash of the workflow.
	// +optional
	Contents string `json:"contents,omitempty"`
	// +optional
	WorkflowHash string `json:"workflowHash,omitempty"`
	// spaces that it is about.
	// +listType=atomic
	// +optional
	Spaces []RecordedSpace `json:"spaces,omitempty"`
	// evidence is the state of the Spaces of the previous stage at that moment.
	// +listType=atomic
	// +optional
	Evidence []RecordedSpace `json:"evidence,omitempty"`
	// measurements of the checks that it rests on.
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
