package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// OrderLabel names the ChangeOrder that the hub created a package revision for. Only the hub sets it.
	OrderLabel = "change.wheelwright.dev/order"
	// OrderUIDLabel holds that order's UID, since its name can be reused.
	OrderUIDLabel = "change.wheelwright.dev/order-uid"
	// StoppedLabel marks published package revisions whose ChangeOrder was deleted while aborted or paused. It also
	// marks revisions that the hub recovered from git without the OrderUIDLabel, whose order may have been aborted.
	// They reach no further cluster.
	StoppedLabel = "change.wheelwright.dev/stopped"
	// OrderFinalizer keeps a ChangeOrder until its unpublished package revisions are deleted.
	OrderFinalizer = "change.wheelwright.dev/order"
)

// DecisionType is the type of a Decision.
// +kubebuilder:validation:Enum=Approve;Reject;Force;Retry;Abort
type DecisionType string

const (
	// DecisionApprove counts toward a stage's required approvals. It needs the permission to approve the stage.
	DecisionApprove DecisionType = "Approve"
	// DecisionReject blocks a stage until the same user approves it.
	DecisionReject DecisionType = "Reject"
	// DecisionForce starts a stage regardless of its prerequisites, soak and approvals. It needs the permission to
	// force the stage.
	DecisionForce DecisionType = "Force"
	// DecisionRetry retries failures.
	DecisionRetry DecisionType = "Retry"
	// DecisionAbort ends the order.
	DecisionAbort DecisionType = "Abort"
)

// Decision is a user's action on an order. It cannot be changed or removed.
// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a decision cannot be changed: add another one"
// +kubebuilder:validation:XValidation:rule="self.type in ['Retry', 'Abort'] || has(self.stage)",message="name the stage that the decision is about"
// +kubebuilder:validation:XValidation:rule="self.type in ['Retry', 'Approve'] || has(self.reason)",message="a reason is required"
// +kubebuilder:validation:XValidation:rule="!(self.type in ['Approve', 'Force']) || has(self.contents)",message="name what is approved: status.contents of the ChangeOrder"
type Decision struct {
	// number identifies the decision.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	Number int32        `json:"number"`
	Type   DecisionType `json:"type"`
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Stage string `json:"stage,omitempty"`
	// by is the user who decided.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	By string `json:"by"`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1000
	// +optional
	Reason string `json:"reason,omitempty"`
	// contents is the reviewed status.contents.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Contents string `json:"contents,omitempty"`
}

// WorkflowReference names a ChangeWorkflow.
type WorkflowReference struct {
	// space that has the workflow, in spec.workflow or else as a document in its package.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=45
	Space string `json:"space"`
	// name of the document. It can be omitted if the package has only one.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Name string `json:"name,omitempty"`
}

// ChangeOrderSpec describes a change and how far it may go.
// +kubebuilder:validation:XValidation:rule="self.space == oldSelf.space && self.workflow == oldSelf.workflow && self.author == oldSelf.author && has(self.packageRevision) == has(oldSelf.packageRevision) && (!has(self.packageRevision) || self.packageRevision == oldSelf.packageRevision) && has(self.reverts) == has(oldSelf.reverts) && (!has(self.reverts) || self.reverts == oldSelf.reverts) && self.?fast.orValue(false) == oldSelf.?fast.orValue(false) && has(self.inScopeSpaces) == has(oldSelf.inScopeSpaces) && (!has(self.inScopeSpaces) || self.inScopeSpaces == oldSelf.inScopeSpaces)",message="the revision and scope of a ChangeOrder cannot change: create another one"
// +kubebuilder:validation:XValidation:rule="!self.?fast.orValue(false) || has(self.reverts)",message="fast is only for an order that reverts another one: leave it out"
// +kubebuilder:validation:XValidation:rule="!has(self.promoteTo) || has(self.promotedBy)",message="promotedBy must name who promotes the change"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.decisions) || has(self.decisions)",message="a decision cannot be removed"
type ChangeOrderSpec struct {
	// description of the change.
	// +kubebuilder:validation:MaxLength=1000
	// +optional
	Description string `json:"description,omitempty"`
	// space that the change was made in: the base of its component.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=45
	Space string `json:"space"`
	// packageRevision is the published PackageRevision of the Space's package that has the change. Defaults to the newest one when the order is created.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PackageRevision string `json:"packageRevision,omitempty"`
	// workflow that the change follows. It is pinned when the order is created.
	Workflow WorkflowReference `json:"workflow"`
	// forcedStages lets the order change Spaces of these stages by another workflow than the one that their base enforces. The author needs
	// the verb force on each. It cannot change.
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	ForcedStages []string `json:"forcedStages,omitempty"`
	// inScopeSpaces limits the order to these Spaces. Defaults to all variants of the component.
	// +listType=set
	// +kubebuilder:validation:MaxItems=5000
	// +kubebuilder:validation:items:MaxLength=45
	// +optional
	InScopeSpaces []string `json:"inScopeSpaces,omitempty"`
	// reverts is the ChangeOrder whose change is rolled back, in the reverse order of stages.
	// +kubebuilder:validation:MaxLength=50
	// +optional
	Reverts string `json:"reverts,omitempty"`
	// fast skips the soaks of an order that reverts another one.
	// +optional
	Fast bool `json:"fast,omitempty"`
	// automatic is set on the orders that the hub creates: for a new revision, or to roll back a stage. Only the hub sets it.
	// +optional
	Automatic bool `json:"automatic,omitempty"`
	// author is the user who creates the order. The author's approvals do not count.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Author string `json:"author"`
	// promoteTo is the last stage that the change may enter. It enters each stage as soon as that is possible.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	PromoteTo string `json:"promoteTo,omitempty"`
	// promotedBy is the user who set promoteTo.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PromotedBy string `json:"promotedBy,omitempty"`
	// paused stops the promotion, and the rollout to clusters that lack the change.
	// +optional
	Paused bool `json:"paused,omitempty"`
	// decisions by users, oldest first.
	// +listType=map
	// +listMapKey=number
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:XValidation:rule="oldSelf.all(o, self.exists(n, n.number == o.number))",message="a decision cannot be removed"
	// +optional
	Decisions []Decision `json:"decisions,omitempty"`
}

// ChangeOrderPhase is the phase of an order.
type ChangeOrderPhase string

// Phases of a ChangeOrder. The last four are final.
const (
	// PhaseRefused means that the order cannot start. The Ready condition has the reason.
	PhaseRefused ChangeOrderPhase = "Refused"
	// PhaseWaiting means that the order waits for a user, a gate or a time.
	PhaseWaiting ChangeOrderPhase = "Waiting"
	// PhasePromoting means that Spaces are receiving the change.
	PhasePromoting ChangeOrderPhase = "Promoting"
	// PhaseComplete means that all stages have the change, and the final prerequisites hold.
	PhaseComplete ChangeOrderPhase = "Complete"
	// PhaseUnverified means that all stages have the change, and the workflow requires no final health check.
	PhaseUnverified ChangeOrderPhase = "CompleteUnverified"
	// PhaseAborted means that a user aborted the order, or the hub did after a failure: with the reason RolledBack, or
	// Superseded if a newer revision replaces it. The reason is Withdrawn if a newer revision undoes the change.
	PhaseAborted ChangeOrderPhase = "Aborted"
	// PhaseSuperseded means that a Space has moved to a newer revision, so this one cannot be verified, or that the
	// order's revision was deleted.
	PhaseSuperseded ChangeOrderPhase = "Superseded"
)

// HasEnded reports whether the phase is final.
func (p ChangeOrderPhase) HasEnded() bool {
	return p == PhaseComplete || p == PhaseUnverified || p == PhaseAborted || p == PhaseSuperseded
}

// PinnedWorkflow is a ChangeWorkflow as it was when the order was created.
type PinnedWorkflow struct {
	Name string `json:"name"`
	// contents is the name of the PackageRevisionResources that it was read from.
	Contents string `json:"contents"`
	// hash of the spec.
	Hash         string `json:"hash"`
	WorkflowSpec `json:",inline"`
}

// StageStatus is a stage's state.
type StageStatus struct {
	Name string `json:"name"`
	// spaces that the stage had when the order was created.
	// +listType=atomic
	// +optional
	Spaces []string `json:"spaces,omitempty"`
	// joined lists Spaces added to the stage later, and left those removed.
	// +listType=atomic
	// +optional
	Joined []string `json:"joined,omitempty"`
	// +listType=atomic
	// +optional
	Left []string `json:"left,omitempty"`
	// members counts the stage's current Spaces. Of those, taken have the change, released deliver it, healthy are
	// verified healthy with it, and failed are unhealthy or cannot merge it.
	// +optional
	Members int32 `json:"members"`
	// +optional
	Taken int32 `json:"taken"`
	// +optional
	Released int32 `json:"released"`
	// +optional
	Healthy int32 `json:"healthy"`
	// +optional
	Failed int32 `json:"failed"`
	// clusters of these Spaces. Any without the change count as waiting.
	// +optional
	Clusters ClusterCounts `json:"clusters,omitempty"`
	// begun is when promotion to the stage's first Space started.
	// +optional
	Begun *metav1.Time `json:"begun,omitempty"`
	// message says why the stage cannot begin, or cannot continue. It is empty if nothing blocks it.
	// +optional
	Message string `json:"message,omitempty"`
}

// HeldSpace is a Space that blocks an order.
type HeldSpace struct {
	Space   string `json:"space"`
	Stage   string `json:"stage"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// packageRevision to inspect, if the change could not be merged.
	// +optional
	PackageRevision string `json:"packageRevision,omitempty"`
}

// ChangeOrderStatus is the observed state of a ChangeOrder.
type ChangeOrderStatus struct {
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// +optional
	Phase ChangeOrderPhase `json:"phase,omitempty"`
	// packageRevision is the PackageRevision being promoted, revisionNumber its number, and contents the name of its files.
	// +optional
	PackageRevision string `json:"packageRevision,omitempty"`
	// packageRevisionUID is the UID of that PackageRevision. Its name and number can be reused.
	// +optional
	PackageRevisionUID types.UID `json:"packageRevisionUID,omitempty"`
	// +optional
	RevisionNumber int64 `json:"revisionNumber,omitempty"`
	// +optional
	Contents string `json:"contents,omitempty"`
	// workflow that is followed.
	// +optional
	Workflow *PinnedWorkflow `json:"workflow,omitempty"`
	// stages in the order in which they get the change.
	// +listType=atomic
	// +optional
	Stages []StageStatus `json:"stages,omitempty"`
	// next is the stage that the change enters next, or is entering.
	// +optional
	Next string `json:"next,omitempty"`
	// nextTime is when the order continues, if it waits for a time.
	// +optional
	NextTime *metav1.Time `json:"nextTime,omitempty"`
	// waitingFor is what a waiting order waits for: Prerequisites, Soak, Checks, Approval, Promotion, Window or Queue. It is empty for anything else.
	// +optional
	WaitingFor WaitingFor `json:"waitingFor,omitempty"`
	// measurements of the checks at the gate that the order is at, and of checks that failed.
	// +listType=atomic
	// +optional
	Measurements []Measurement `json:"measurements,omitempty"`
	// held lists Spaces that block the order, at most 50.
	// +listType=atomic
	// +optional
	Held []HeldSpace `json:"held,omitempty"`
	// warnings are about the plan: Spaces in no stage, stages without Spaces, gates that can never open.
	// +listType=atomic
	// +optional
	Warnings []string `json:"warnings,omitempty"`
	// decisions is how many were recorded.
	// +optional
	Decisions int32 `json:"decisions,omitempty"`
	// endTime is when the order ended.
	// +optional
	EndTime *metav1.Time `json:"endTime,omitempty"`
	// conditions has Ready, which is True when the order is complete. Its message explains what the order waits for.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// ChangeOrder promotes a change from the base of a component to its variants, in the stages of a ChangeWorkflow.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=wheelwright,shortName=chorder
// +kubebuilder:selectablefield:JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Space",type=string,JSONPath=`.spec.space`
// +kubebuilder:printcolumn:name="Revision",type=integer,JSONPath=`.status.revisionNumber`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Next",type=string,JSONPath=`.status.next`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 50",message="the name of a ChangeOrder must have at most 50 characters, because it prefixes the names of generated objects"
type ChangeOrder struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ChangeOrderSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ChangeOrderStatus `json:"status,omitempty"`
}

// ChangeOrderList is a list of ChangeOrders.
// +kubebuilder:object:root=true
type ChangeOrderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ChangeOrder `json:"items"`
}
