package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// WorkflowAction is an action on the workflow of a Component.
// +kubebuilder:validation:Enum=Retry;Restart;Skip;Terminate;Resume;Suspend;PauseDriftRepair
type WorkflowAction string

// Actions on workflows.
const (
	// ActionRetry continues a failed or terminated workflow at the step that failed, and runs failed Jobs again.
	ActionRetry WorkflowAction = "Retry"
	// ActionRestart runs the last workflow again, from its first step or from a named one.
	ActionRestart WorkflowAction = "Restart"
	// ActionSkip continues without the workflow of a Component that has lost its status.
	ActionSkip WorkflowAction = "Skip"
	// ActionTerminate ends a workflow. A deletion continues without it.
	ActionTerminate WorkflowAction = "Terminate"
	// ActionResume continues a suspended workflow, or confirms a delete workflow.
	ActionResume WorkflowAction = "Resume"
	// ActionSuspend keeps a workflow from starting further steps.
	ActionSuspend WorkflowAction = "Suspend"
	// ActionPauseDriftRepair keeps manual changes of a Component's objects until the request times out or is deleted.
	ActionPauseDriftRepair WorkflowAction = "PauseDriftRepair"
)

// DriftPause summarizes open WorkflowRequests with the action PauseDriftRepair.
type DriftPause struct {
	// until is when the last of them expires.
	Until metav1.Time `json:"until"`
	// by is the user who made that request.
	By string `json:"by"`
	// count is the number of clusters that have confirmed the pause, or have yet to answer.
	Count int32 `json:"count"`
	// clusters are their names, sorted, at most 50.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Clusters []string `json:"clusters"`
}

// RequestResult is the state of a request for one Component on one cluster.
type RequestResult string

// Results of a request. All but the first three are final.
const (
	// RequestPending means that the hub is asking the cluster for the state of the workflow.
	RequestPending RequestResult = "Pending"
	// RequestSent means that the hub has signed the request for that state.
	RequestSent RequestResult = "Sent"
	// RequestRunning means that the agent has applied the action, and the Component is not ready yet.
	RequestRunning RequestResult = "Running"
	// RequestSucceeded means that the agent has applied the action, and it had its effect.
	RequestSucceeded RequestResult = "Succeeded"
	// RequestFailed means that the agent has applied the action, and the Component has failed again.
	RequestFailed RequestResult = "Failed"
	// RequestNotApplicable means that the action does not apply to the workflow's state.
	RequestNotApplicable RequestResult = "NotApplicable"
	// RequestRefused means that the agent is too old or does not accept the request, or that the Component has changed since.
	RequestRefused RequestResult = "Refused"
	// RequestExpired means that the request timed out before the result was known.
	RequestExpired RequestResult = "Expired"
)

// IsFinal reports whether the result can no longer change.
func (r RequestResult) IsFinal() bool {
	return r != "" && r != RequestPending && r != RequestSent && r != RequestRunning
}

// MaxRequestTargets is the length limit of status.targets of a WorkflowRequest.
const MaxRequestTargets = 2000

// AuthorizedStages are stages that a user may approve or force. An admission policy verifies the claim.
type AuthorizedStages struct {
	// namespace of the Space that the stages protect.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace"`

	// names of the stages.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=253
	Names []string `json:"names"`
}

// WorkflowRequestSpec is an action, and the workflows that it is for.
// +kubebuilder:validation:XValidation:rule="!has(self.step) || self.action == 'Restart'",message="step is only for the action Restart"
type WorkflowRequestSpec struct {
	// application is the name of an Application in the same namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Application string `json:"application"`

	// applicationUID is its UID, so that a request that is restored from a backup does not apply to a recreated Application.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	ApplicationUID types.UID `json:"applicationUID"`

	// action is Retry, Restart, Skip, Terminate, Resume, Suspend or PauseDriftRepair.
	Action WorkflowAction `json:"action"`

	// step to restart from. Earlier steps keep their results.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Step string `json:"step,omitempty"`

	// clusters to act on. Defaults to all that have the Application. Restart and Terminate then apply only to workflows that wait
	// for an action.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=5000
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	Clusters []string `json:"clusters,omitempty"`

	// components to act on, by the names of the Components on the clusters. Defaults to all.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	Components []string `json:"components,omitempty"`

	// requestedBy is the user who creates the request. An admission policy verifies it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	RequestedBy string `json:"requestedBy"`

	// authorizedStages must list the stages of a protected Space that released the Application, for every action but Retry and
	// PauseDriftRepair.
	// +optional
	AuthorizedStages *AuthorizedStages `json:"authorizedStages,omitempty"`

	// timeoutSeconds is how long after its creation the request can be applied, and its result is followed. For PauseDriftRepair, it is
	// the length of the pause.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=86400
	// +kubebuilder:default=600
	// +optional
	TimeoutSeconds int32 `json:"timeoutSeconds,omitempty"`
}

// WorkflowRequestTarget is one Component on one cluster.
type WorkflowRequestTarget struct {
	Cluster string `json:"cluster"`
	// component is the name of the Component on the cluster.
	Component string `json:"component"`
	// revision that was delivered when the hub accepted the request. It is empty if the Component was being deleted.
	// +optional
	Revision string `json:"revision,omitempty"`
	// state identifies the state of the workflow that the request is signed for. The agent applies it in no other.
	// +optional
	State string `json:"state,omitempty"`
	// result is Pending, Sent or Running, and finally Succeeded, Failed, NotApplicable, Refused or Expired.
	Result RequestResult `json:"result"`
	// unreachable is true while the cluster or its agent is not available.
	// +optional
	Unreachable bool `json:"unreachable,omitempty"`
	// message explains the result. In a large request, only the first targets with each result have one.
	// +optional
	Message string `json:"message,omitempty"`
}

// WorkflowRequestStatus holds the per-cluster results.
type WorkflowRequestStatus struct {
	// observedGeneration is the generation that this status refers to. It is -1 until the hub has seen the request.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// targets are chosen once, when the hub accepts the request.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=2000
	// +optional
	Targets []WorkflowRequestTarget `json:"targets,omitempty"`

	// completionTime is when the request ended. The hub deletes it a day later.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`

	// conditions has Ready, which is True if the action succeeded wherever it applied, and Stalled, which is True if the request
	// has ended otherwise.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WorkflowRequest asks the clusters of an Application, from the hub, to act once on the workflows of its Components.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=wreq,categories=wheelwright
// +kubebuilder:printcolumn:name="Application",type=string,JSONPath=`.spec.application`
// +kubebuilder:printcolumn:name="Action",type=string,JSONPath=`.spec.action`
// +kubebuilder:printcolumn:name="By",type=string,JSONPath=`.spec.requestedBy`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type WorkflowRequest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="field is immutable: create another WorkflowRequest"
	Spec WorkflowRequestSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status WorkflowRequestStatus `json:"status,omitempty"`
}

// WorkflowRequestList is a list of WorkflowRequests.
//
// +kubebuilder:object:root=true
type WorkflowRequestList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkflowRequest `json:"items"`
}

// ObservedRequest is a WorkflowRequest as it is sent to one Component.
type ObservedRequest struct {
	// id is the UID of the WorkflowRequest.
	ID string `json:"id"`
	// action to apply.
	Action WorkflowAction `json:"action"`
	// step to restart from.
	// +optional
	Step string `json:"step,omitempty"`
	// user who made the request.
	User string `json:"user"`
	// onlyWaiting restricts the action to workflows that wait for one.
	// +optional
	OnlyWaiting bool `json:"onlyWaiting,omitempty"`
	// created is when the request was made, in seconds since 1970. It does not apply to a failure or a wait that began later.
	Created int64 `json:"created"`
	// expires is when the request can no longer be applied, in seconds since 1970.
	Expires int64 `json:"expires"`
	// state is the agent's answer to the same request without a state. Only a request that has one is applied.
	// +optional
	State string `json:"state,omitempty"`
}

// RequestAnswer is the answer to the query Request.
type RequestAnswer struct {
	// revision of the Observation that was answered.
	Revision string `json:"revision"`
	// result is Pending if the action can be applied to state, and otherwise as in a WorkflowRequest.
	Result RequestResult `json:"result"`
	// state identifies the present state of the workflows that the action applies to.
	// +optional
	State string `json:"state,omitempty"`
	// message explains the result. Values from Secrets are redacted.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// AppliedRequest is a WorkflowRequest that the agent has applied to a Component.
type AppliedRequest struct {
	// id is the UID of the WorkflowRequest on the hub.
	ID string `json:"id"`
	// action that was applied.
	Action WorkflowAction `json:"action"`
	// user who made the request.
	User string `json:"user"`
}

// AwaitedAction says that a Component does not continue until a user acts.
type AwaitedAction struct {
	// revision of the Component. It is empty if a user or another Component applied it.
	Revision string `json:"revision"`
	// reason is WorkflowFailed, WorkflowTerminated, JobFailed, WorkflowSuspended, StatusLost, ConfirmationRequired or DeletionBlocked.
	Reason string `json:"reason"`
	// since is when the wait began.
	Since metav1.MicroTime `json:"since"`
}

// AwaitingClusters are the clusters on which one Component waits for an action, for the same reason.
type AwaitingClusters struct {
	// fullName is the name of the Component on the clusters.
	FullName string `json:"fullName"`
	// reason is WorkflowFailed, WorkflowTerminated, JobFailed, WorkflowSuspended, StatusLost, ConfirmationRequired or DeletionBlocked.
	Reason string `json:"reason"`
	// deleting is true if the Component is being deleted from them.
	// +optional
	Deleting bool `json:"deleting,omitempty"`
	// count is the number of clusters.
	Count int32 `json:"count"`
	// clusters are their names, sorted, at most 50.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Clusters []string `json:"clusters"`
	// message names the commands that end the wait.
	Message string `json:"message"`
}
