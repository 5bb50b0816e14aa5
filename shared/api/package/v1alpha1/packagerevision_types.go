package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// LatestRevisionLabel marks the published revision of a package with the highest number. The hub sets it.
const LatestRevisionLabel = "package.wheelwright.dev/latest"

// RestoresAnnotation is on a revision that wheel rollout undo published, with the number of the revision whose files it has.
const RestoresAnnotation = "package.wheelwright.dev/restores"

// ChangeCauseAnnotation says why a revision was published. wheel rollout history shows it.
const ChangeCauseAnnotation = "kubernetes.io/change-cause"

// GitFinalizer keeps a deleted revision until its tag is gone from git.
const GitFinalizer = "package.wheelwright.dev/git"

// MaxHistory is the number of earlier versions of a draft's contents that are kept.
const MaxHistory = 10

// Lifecycle is the stage that a package revision is in.
// +kubebuilder:validation:Enum=Draft;Proposed;Published;DeletionProposed
type Lifecycle string

const (
	// Draft can be changed.
	Draft Lifecycle = "Draft"
	// Proposed waits for approval.
	Proposed Lifecycle = "Proposed"
	// Published has a number, and never changes.
	Published Lifecycle = "Published"
	// DeletionProposed is published, and can be deleted.
	DeletionProposed Lifecycle = "DeletionProposed"
)

// RenderFailureAction is what happens to pushed contents whose functions fail.
// +kubebuilder:validation:Enum=Refuse;Keep
type RenderFailureAction string

const (
	// RenderFailureRefuse leaves the contents as they were.
	RenderFailureRefuse RenderFailureAction = "Refuse"
	// RenderFailureKeep keeps what was pushed, unrendered. Such a draft cannot be proposed.
	RenderFailureKeep RenderFailureAction = "Keep"
)

// Approval records a user's review.
type Approval struct {
	// by is the approving user.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	By string `json:"by"`
	// resources is the reviewed status.resources.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Resources string `json:"resources"`
	// spaces are the UIDs of the protected Spaces that may release the revision. The hub sets them when a ChangeOrder has passed their gate.
	// Users can set them only together with forcedStages.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=5000
	// +optional
	Spaces *[]types.UID `json:"spaces,omitempty"` // pointers keep Approval comparable
	// forcedStages are the stages whose gates the user skips, which requires the verb force on each. They must include
	// status.protection.stages of the Spaces.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	ForcedStages *[]string `json:"forcedStages,omitempty"`
}

// PackageRevisionSpec is the desired state of a PackageRevision.
// +kubebuilder:validation:XValidation:rule="self.repository == oldSelf.repository && self.packageName == oldSelf.packageName && self.workspaceName == oldSelf.workspaceName",message="repository, packageName and workspaceName cannot change: create another PackageRevision"
type PackageRevisionSpec struct {
	// repository is the name of the Repository, in the same namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Repository string `json:"repository"`
	// packageName is the path of the package in the repository, such as databases/postgres.
	// +kubebuilder:validation:MaxLength=120
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="packageName must consist of lower-case letters, digits and '-', with '/' between folders"
	PackageName string `json:"packageName"`
	// workspaceName distinguishes revisions of the same package before they have a number.
	// +kubebuilder:validation:MaxLength=45
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="workspaceName must consist of lower-case letters, digits and '-'"
	WorkspaceName string `json:"workspaceName"`
	// lifecycle is the desired state.
	// +kubebuilder:default=Draft
	// +optional
	Lifecycle Lifecycle `json:"lifecycle,omitempty"`
	// tasks build the contents, in order. The first one is init, clone, edit or upgrade. Tasks that have run are
	// immutable.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	// +optional
	Tasks []Task `json:"tasks,omitempty"`
	// resources is the name of a PackageRevisionResources whose files replace those of the draft.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Resources string `json:"resources,omitempty"`
	// onRenderFailure is what happens to pushed contents whose functions fail.
	// +kubebuilder:default=Refuse
	// +optional
	OnRenderFailure RenderFailureAction `json:"onRenderFailure,omitempty"`
	// proposedBy is the user who proposes the revision. It is set together with the lifecycle Proposed.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ProposedBy string `json:"proposedBy,omitempty"`
	// approval records the review. It is set together with the lifecycle Published.
	// +optional
	Approval *Approval `json:"approval,omitempty"`
	// commit that the files were read from, if the package follows git. Only the hub sets it.
	// +optional
	Commit *Commit `json:"commit,omitempty"`
}

// Change is one version of a draft's contents.
type Change struct {
	// resources is the name of the PackageRevisionResources.
	Resources string `json:"resources"`
	// cause is the type of the last task that made them, or push.
	Cause string      `json:"cause"`
	Time  metav1.Time `json:"time"`
}

// PackageRevisionStatus is the observed state of a PackageRevision.
type PackageRevisionStatus struct {
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// lifecycle is the current state.
	// +optional
	Lifecycle Lifecycle `json:"lifecycle,omitempty"`
	// revision is the number of a published revision. A revision gets it just before it is published.
	// +optional
	Revision int64 `json:"revision,omitempty"`
	// tasks is how many have run.
	// +optional
	Tasks int32 `json:"tasks,omitempty"`
	// taskHash covers the completed tasks.
	// +optional
	TaskHash string `json:"taskHash,omitempty"`
	// pushed is the last spec.resources that was applied.
	// +optional
	Pushed string `json:"pushed,omitempty"`
	// resources is the name of the PackageRevisionResources with the contents.
	// +optional
	Resources string `json:"resources,omitempty"`
	// history lists the draft's current and earlier contents, newest first.
	// +listType=atomic
	// +optional
	History []Change `json:"history,omitempty"`
	// unmetGates lists the readinessGates in the package's Kptfile whose conditions, in the status of the Kptfile, are not True. The revision
	// cannot be proposed as long as there are any.
	// +listType=atomic
	// +optional
	UnmetGates []string `json:"unmetGates,omitempty"`
	// invalid names an object that an API server would reject, with its file and line. The revision cannot be proposed while it is set.
	// +optional
	Invalid string `json:"invalid,omitempty"`
	// unusable explains why the contents cannot be used, for example by the package's Space. The revision cannot be
	// proposed while it is set.
	// +optional
	Unusable string `json:"unusable,omitempty"`
	// notDelivered lists the files that a Space does not deliver to clusters, grouped by reason.
	// +listType=atomic
	// +optional
	NotDelivered []string `json:"notDelivered,omitempty"`
	// upstream is the PackageRevision that the package was cloned from or last upgraded to.
	// +optional
	Upstream string `json:"upstream,omitempty"`
	// upstreamLock is its location in git.
	// +optional
	UpstreamLock *Locator `json:"upstreamLock,omitempty"`
	// selfLock is where the package was published.
	// +optional
	SelfLock *Locator `json:"selfLock,omitempty"`
	// downstreams is how many revisions have this one as their upstream, or need it for a task that has not run yet. It cannot be
	// deleted as long as there are any.
	// +optional
	Downstreams int32 `json:"downstreams,omitempty"`
	// conflicts of the last upgrade, at most 50.
	// +listType=atomic
	// +optional
	Conflicts []Conflict `json:"conflicts,omitempty"`
	// conflictCount is how many conflicts the last upgrade has.
	// +optional
	ConflictCount int32 `json:"conflictCount,omitempty"`
	// renderStatus has the functions that failed. All results are in the PackageRevisionResources.
	// +optional
	RenderStatus *RenderStatus `json:"renderStatus,omitempty"`
	// publishedBy is the user who approved the revision.
	// +optional
	PublishedBy string `json:"publishedBy,omitempty"`
	// +optional
	PublishTimestamp *metav1.Time `json:"publishTimestamp,omitempty"`
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// PackageRevision is one revision of a package of configuration.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=wheelwright,shortName=pkgrev
// +kubebuilder:selectablefield:JSONPath=`.spec.repository`
// +kubebuilder:selectablefield:JSONPath=`.spec.packageName`
// +kubebuilder:selectablefield:JSONPath=`.status.lifecycle`
// +kubebuilder:printcolumn:name="Package",type=string,JSONPath=`.spec.packageName`
// +kubebuilder:printcolumn:name="Workspace",type=string,JSONPath=`.spec.workspaceName`
// +kubebuilder:printcolumn:name="Revision",type=integer,JSONPath=`.status.revision`
// +kubebuilder:printcolumn:name="Lifecycle",type=string,JSONPath=`.status.lifecycle`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Repository",type=string,JSONPath=`.spec.repository`
// +kubebuilder:validation:XValidation:rule="self.metadata.name == self.spec.repository + '.' + self.spec.packageName.replace('/', '.') + '.' + self.spec.workspaceName",message="the name must be <repository>.<packageName, with . for />.<workspaceName>"
type PackageRevision struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   PackageRevisionSpec   `json:"spec"`
	Status PackageRevisionStatus `json:"status,omitempty"`
}

// PackageRevisionList is a list of PackageRevisions.
// +kubebuilder:object:root=true
type PackageRevisionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PackageRevision `json:"items"`
}
