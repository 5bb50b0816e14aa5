package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// SpaceFinalizer keeps a Space until everything that it released is deleted.
	SpaceFinalizer = "change.wheelwright.dev/space"
	// SpaceUIDLabel is on each object of the hub that a Space released, with the UID of the Space.
	SpaceUIDLabel = "change.wheelwright.dev/space-uid"
	// SpaceAnnotation is on the same objects, with the namespace and name of the Space.
	SpaceAnnotation = "change.wheelwright.dev/space"
	// ComponentLabel of a Space names the component that it is a variant of. Stages never select Spaces of other components.
	ComponentLabel = "Component"
)

// SpacePackage is a package in the namespace of the Space.
type SpacePackage struct {
	// repository is the name of the Repository.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Repository string `json:"repository"`
	// name is the packageName of its revisions.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=120
	Name string `json:"name"`
}

// SpaceSpec describes a variant of a component, and where it is delivered to.
// +kubebuilder:validation:XValidation:rule="!has(self.git) || !has(self.upstream)",message="a Space takes its changes from either git or upstream, not both"
// +kubebuilder:validation:XValidation:rule="!has(self.cloneUpstream) || !self.cloneUpstream || has(self.upstream)",message="cloneUpstream needs upstream"
// +kubebuilder:validation:XValidation:rule="!has(self.dependsOn) || !self.?target.?hub.orValue(false)",message="dependsOn orders deliveries to clusters, so a Space that targets the hub cannot have it"
// +kubebuilder:validation:XValidation:rule="!self.?git.?build.hasValue() || !self.?target.?hub.orValue(false)",message="a Space that targets the hub cannot have git.build: use a kustomization"
type SpaceSpec struct {
	// package with the configuration of the variant. Its newest published revision is released.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="the package of a Space cannot change: create another Space"
	Package SpacePackage `json:"package"`
	// upstream is the Space that this one takes changes from. A Space without one is the base of its component.
	// +kubebuilder:validation:MaxLength=45
	// +optional
	Upstream string `json:"upstream,omitempty"`
	// cloneUpstream has the hub publish a clone of the upstream's package if this Space's package has no revision yet. Setting it needs the
	// permission to approve packages.
	// +optional
	CloneUpstream bool `json:"cloneUpstream,omitempty"`
	// git is a directory that the package follows: each commit that changes its content becomes a published revision. Setting it needs the
	// permission to approve packages.
	// +optional
	Git *GitSource `json:"git,omitempty"`
	// path is the directory to deliver, such as overlays/prod, relative to the directory of the base. Setting it needs the permission to
	// approve packages.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^[^/]`
	// +optional
	Path string `json:"path,omitempty"`
	// valuesFiles are values for the package's Helm chart, relative to the directory of the base. Later files take precedence. A name can have
	// ${name} and ${labels.KEY}, which stand for values of each cluster, and the prefix optional: if the file need not exist. Setting it needs
	// the permission to approve packages.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	// +kubebuilder:validation:items:Pattern=`^[^/]`
	// +optional
	ValuesFiles *[]string `json:"valuesFiles,omitempty"`
	// proposedBy is the user who sets git or cloneUpstream, and counts as the proposer of the resulting revisions. It is required if the
	// Repository's approvalPolicy is SecondPerson.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ProposedBy string `json:"proposedBy,omitempty"`
	// target selects the clusters that the package is delivered to, as in an Application. A package without a target is not delivered.
	// +optional
	Target *corev1alpha1.ApplicationPlacement `json:"target,omitempty"`
	// targetNamespace is the namespace, on the hub and on the clusters, that the package is delivered to. It must exist on the hub. Defaults to
	// the namespace of the Space.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	TargetNamespace string `json:"targetNamespace,omitempty"`
	// serviceAccountName is set on the released Applications. With target.hub, it is the account in this namespace that applies
	// the objects, and you must be allowed to impersonate it.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// secrets of the target namespace on the hub that the package can use. Released Applications that list none get all of them, and
	// others can list only these. To change the spec, you must be allowed to get each of them.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Secrets *[]corev1alpha1.SecretReference `json:"secrets,omitempty"`
	// dependsOn lists base Spaces and Applications that must be healthy on a cluster, at their newest revision, before this Space installs
	// or upgrades anything there. They leave a cluster after it. Variants inherit the entries of their upstreams.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	DependsOn *[]corev1alpha1.ApplicationDependency `json:"dependsOn,omitempty"`
	// overrides change the released components and plain objects, on all or some clusters of the target. They apply in this order,
	// after those of an Application in the package.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +optional
	Overrides *[]corev1alpha1.Override `json:"overrides,omitempty"`
	// ignoreFields lists fields that others own. It is added to every component that is released, including that of the plain objects.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	IgnoreFields *[]corev1alpha1.IgnoreRule `json:"ignoreFields,omitempty"` // a pointer keeps SpaceSpec comparable
	// healthRules are added to every component that is released, after its own.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	HealthRules *[]corev1alpha1.HealthRule `json:"healthRules,omitempty"`
	// paused holds this Space and its variants: they release no revision and no edit, and their rollouts and removals stop. Revisions
	// are still published. Under an enforced workflow, changing it needs no approver.
	// +optional
	Paused bool `json:"paused,omitempty"`
	// deletionProtection is the default for released Applications. Defaults to the hub's setting.
	// +optional
	DeletionProtection *bool `json:"deletionProtection,omitempty"`
	// removalLimit is the default for released Applications.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 2147483647 : self.matches('^(100|[1-9]?[0-9])%$')",message="removalLimit must be a number of clusters, or a percentage such as 10%"
	// +optional
	RemovalLimit *intstr.IntOrString `json:"removalLimit,omitempty"`
	// confirmedRemovals allows the removal from clusters that wait for confirmation. Copy the entries from status.pendingRemovals. They have no
	// effect on later removals.
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=256
	// +optional
	ConfirmedRemovals *[]corev1alpha1.ClusterRemoval `json:"confirmedRemovals,omitempty"`
	// workflow is the ChangeWorkflow of orders that name this Space in spec.workflow. Changing it requires the permission to approve packages.
	// +optional
	Workflow *SpaceWorkflow `json:"workflow,omitempty"`
	// enforceWorkflow lets the stages of spec.workflow that have a gate change only through orders that pass it, or by users who may
	// approve or force the stage. Only a base can set it. Defaults to the hub's setting.
	// +optional
	EnforceWorkflow *bool `json:"enforceWorkflow,omitempty"`
	// automaticOrders creates a ChangeOrder for each new revision of a base Space.
	// +optional
	AutomaticOrders *AutomaticOrders `json:"automaticOrders,omitempty"`
}

// Release is a published package revision that is delivered.
type Release struct {
	// revision is its number.
	Revision int64 `json:"revision"`
	// packageRevision is its name.
	PackageRevision string `json:"packageRevision"`
	// uid of the PackageRevision. Its name and number can be reused.
	// +optional
	UID types.UID `json:"uid,omitempty"`
	// contents is the name of the PackageRevisionResources with its files, which never change.
	Contents string `json:"contents"`
	// time when the delivery began.
	Time metav1.Time `json:"time"`
	// generation of the Space at release time.
	Generation int64 `json:"generation"`
	// paused is true while the rollout to more clusters is on hold.
	// +optional
	Paused bool `json:"paused,omitempty"`
	// restores is the number of the earlier revision whose files it has, if wheel rollout undo published it.
	// +optional
	Restores int64 `json:"restores,omitempty"`
	// rolledBack is true if a ChangeOrder published it to roll a change back.
	// +optional
	RolledBack bool `json:"rolledBack,omitempty"`
	// hash identifies what the selected clusters get.
	// +optional
	Hash string `json:"hash,omitempty"`
	// unchangedSince is the number of an earlier revision, since which every release has had this hash.
	// +optional
	UnchangedSince int64 `json:"unchangedSince,omitempty"`
	// ordered is true if sync waves, hooks and the order of charts apply to it. It is false for a revision that an older hub released.
	// +optional
	Ordered bool `json:"ordered,omitempty"`
}

// SpacePause says why a Space is paused.
type SpacePause struct {
	// space has spec.paused. It is this Space, or the nearest upstream that has it.
	Space string `json:"space"`
	// since is when the hub began to hold the Space.
	Since metav1.Time `json:"since"`
}

// ReleasedObject is an object on the hub that a release consists of.
type ReleasedObject struct {
	Kind string    `json:"kind"`
	Name string    `json:"name"`
	UID  types.UID `json:"uid"`
	// generation of the object after the hub's last write.
	Generation int64 `json:"generation"`
	// paused means that the package itself has the annotation that pauses a ValdOperatorRelease.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// ClusterCounts counts clusters by their state. An absent count is 0.
type ClusterCounts struct {
	// desired is how many clusters are selected.
	// +optional
	Desired int32 `json:"desired,omitempty"`
	// +optional
	Healthy int32 `json:"healthy,omitempty"`
	// +optional
	Progressing int32 `json:"progressing,omitempty"`
	// +optional
	Failed int32 `json:"failed,omitempty"`
	// waiting clusters keep their previous content.
	// +optional
	Waiting int32 `json:"waiting,omitempty"`
	// offline clusters are unreachable. They get the release when they return.
	// +optional
	Offline int32 `json:"offline,omitempty"`
}

// HealthGaps summarizes short losses of health that have paused soaks of a release instead of restarting them.
type HealthGaps struct {
	// healthySince is when the release became healthy, before the first gap.
	HealthySince metav1.Time `json:"healthySince"`
	// seconds is the total length of the gaps that have ended. It does not count toward a soak.
	// +optional
	Seconds int64 `json:"seconds,omitempty"`
	// offline is true if some clusters were offline before the gaps.
	// +optional
	Offline bool `json:"offline,omitempty"`
}

// SpaceStatus is the observed state of a Space.
type SpaceStatus struct {
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// git is the last commit that was read, if the Space follows git.
	// +optional
	Git *GitSourceStatus `json:"git,omitempty"`
	// commitStatus records the statuses of spec.git.commitStatus. The condition CommitStatusSent reports failures to send them.
	// +optional
	CommitStatus *CommitStatusReport `json:"commitStatus,omitempty"`
	// lastPushTime is when a webhook last announced a push. It is set on only one of the Spaces that follow the repository, and all of them fetch.
	// +optional
	LastPushTime *metav1.MicroTime `json:"lastPushTime,omitempty"`
	// release that is delivered.
	// +optional
	Release *Release `json:"release,omitempty"`
	// versions has the chart versions, commit and images of the release, followed by those of earlier releases that clusters may still
	// run. It has at most 8 entries.
	// +listType=atomic
	// +optional
	Versions []ReleaseVersion `json:"versions,omitempty"`
	// pendingRevision is the number of the newest published revision, if that is not released. The condition Ready says why.
	// +optional
	PendingRevision int64 `json:"pendingRevision,omitempty"`
	// pause is set while spec.paused of this Space or of an upstream holds it.
	// +optional
	Pause *SpacePause `json:"pause,omitempty"`
	// driftPause is set while clusters do not repair the drift of its Applications.
	// +optional
	DriftPause *corev1alpha1.DriftPause `json:"driftPause,omitempty"`
	// objects of the release.
	// +listType=atomic
	// +optional
	Objects []ReleasedObject `json:"objects,omitempty"`
	// hub is what a Space with target.hub has applied.
	// +optional
	Hub *HubStatus `json:"hub,omitempty"`
	// dependsOn are the dependencies of the release, including the inherited ones.
	// +listType=atomic
	// +optional
	DependsOn []corev1alpha1.ApplicationDependency `json:"dependsOn,omitempty"`
	// clusters of the target.
	// +optional
	Clusters ClusterCounts `json:"clusters,omitempty"`
	// unhealthyApplication is the Application of the release that the condition Ready is about, if it is about one.
	// +optional
	UnhealthyApplication string `json:"unhealthyApplication,omitempty"`
	// cannotApply is true while a cluster reports that it cannot apply the release.
	// +optional
	CannotApply bool `json:"cannotApply,omitempty"`
	// healthGaps is set if the release has lost its health briefly, such as during a scale-up.
	// +optional
	HealthGaps *HealthGaps `json:"healthGaps,omitempty"`
	// pendingRemovals are those of its Applications, or the objects on the hub whose deletion waits for confirmation.
	// +listType=atomic
	// +optional
	PendingRemovals []corev1alpha1.ClusterRemoval `json:"pendingRemovals,omitempty"`
	// automaticOrders is the state of spec.automaticOrders.
	// +optional
	AutomaticOrders *AutomaticOrdersStatus `json:"automaticOrders,omitempty"`
	// protection is set if the spec.workflow of the Space's base has a stage with a gate.
	// +optional
	Protection *SpaceProtection `json:"protection,omitempty"`
	// closedWindows hold the Space until they open, even if its labels change. The hub sets them under an enforced workflow.
	// +listType=atomic
	// +optional
	ClosedWindows []ClosedWindow `json:"closedWindows,omitempty"`
	// conditions are Ready, and Removing while clusters are about to lose workloads. The release is Synced if it is on
	// all clusters, Succeeded if it has been healthy on all of them, and Healthy if it is now; see lastTransitionTime
	// for since when. SourceReady is present with spec.git or spec.cloneUpstream, and VariantsReady if stages have
	// targets.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Space is one variant of a component, such as the one for production, and the clusters that it is delivered to.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=wheelwright
// +kubebuilder:printcolumn:name="Upstream",type=string,JSONPath=`.spec.upstream`
// +kubebuilder:printcolumn:name="Revision",type=integer,JSONPath=`.status.release.revision`
// +kubebuilder:printcolumn:name="Synced",type=string,JSONPath=`.status.conditions[?(@.type=="Synced")].status`
// +kubebuilder:printcolumn:name="Healthy",type=string,JSONPath=`.status.conditions[?(@.type=="Healthy")].status`
// +kubebuilder:printcolumn:name="Clusters",type=integer,JSONPath=`.status.clusters.desired`
// +kubebuilder:printcolumn:name="Source",type=string,JSONPath=`.status.conditions[?(@.type=="SourceReady")].reason`
// +kubebuilder:printcolumn:name="Chart",type=string,priority=1,JSONPath=`.status.versions[0].charts[0].version`
// +kubebuilder:printcolumn:name="Commit",type=string,priority=1,JSONPath=`.status.versions[0].commit`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 45",message="the name of a Space must have at most 45 characters, because it prefixes the names of its Applications"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.upstream) || self.spec.upstream != self.metadata.name",message="a Space cannot take changes from itself"
type Space struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec SpaceSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status SpaceStatus `json:"status,omitempty"`
}

// SpaceList is a list of Spaces.
// +kubebuilder:object:root=true
type SpaceList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Space `json:"items"`
}
