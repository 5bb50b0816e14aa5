package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
)

// ApplicationFinalizer keeps an Application until its ManifestWorks are deleted from every cluster.
const ApplicationFinalizer = "core.wheelwright.dev/application"

// AgentRightsLabel on a namespace of the hub, with the value "true", grants its Applications the agent's permissions although the
// hub has a default ServiceAccount.
const AgentRightsLabel = "core.wheelwright.dev/agent-rights"

// HoldRemovalAnnotation on an Application or a ValdOperatorRelease keeps it on clusters that it no longer selects. A Space sets it, with
// the reason as its value, such as a closed ChangeWindow.
const HoldRemovalAnnotation = "rollout.wheelwright.dev/hold-removal"

// ApplicationComponent is one component of an Application.
type ApplicationComponent struct {
	// name of the component, unique in the Application. On a spoke, the Component is named <application>-<name>, unless fullName is set.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=61
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="a component's name must consist of lower-case letters, digits and '-', and start and end with a letter or digit"
	Name string `json:"name"`

	// fullName is the name of the Component on the spoke. Defaults to <application>-<name>. To rename a component without any change
	// on its clusters, set it to the name that the Component has there.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="fullName must consist of lower-case letters, digits, '-' and '.', and start and end with a letter or digit"
	// +optional
	FullName string `json:"fullName,omitempty"`

	// type is the name of the ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="type must be the name of a ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice"
	Type string `json:"type"`

	// properties are the parameters that the definition declares.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Properties *runtime.RawExtension `json:"properties,omitempty"`

	// content refers to manifests or a chart from a package. The hub sets it when a Space releases the package.
	// +optional
	Content *ContentReference `json:"content,omitempty"`

	// traits modify what the component renders, or add to it. They apply in this order within the phase that each definition
	// sets. A type can be listed more than once.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Traits []ComponentTrait `json:"traits,omitempty"`

	// ignoreFields lists fields of the component's objects that others own. The replicas of a workload that a
	// HorizontalPodAutoscaler targets need no entry.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	IgnoreFields []IgnoreRule `json:"ignoreFields,omitempty"`

	// healthRules assess the component's objects, instead of the built-in rules. The first rule for a kind applies.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	HealthRules []HealthRule `json:"healthRules,omitempty"`

	// dependsOn lists components of this Application that must be healthy, on the same cluster and at their current revision,
	// before this one is delivered or updated there.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	DependsOn []Dependency `json:"dependsOn,omitempty"`

	// progressDeadlineSeconds is the time for the component to become healthy on a cluster, before it counts as failed there. Default
	// 600. A progressDeadline of the rolloutStrategy wins.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=604800
	// +optional
	ProgressDeadlineSeconds *int32 `json:"progressDeadlineSeconds,omitempty"`
}

// ApplicationPlacement selects the clusters of an Application. In every form, it can select only clusters in ManagedClusterSets
// that a ManagedClusterSetBinding binds to the Application's namespace.
// +kubebuilder:validation:XValidation:rule="has(self.hub) || [has(self.clusters), has(self.clusterSelector), has(self.placementRef)].filter(x, x).size() == 1",message="placement takes exactly one of clusters, clusterSelector or placementRef"
// +kubebuilder:validation:XValidation:rule="!has(self.hub) || self.hub || [has(self.clusters), has(self.clusterSelector), has(self.placementRef)].filter(x, x).size() == 1",message="placement takes exactly one of clusters, clusterSelector or placementRef"
// +kubebuilder:validation:XValidation:rule="!has(self.hub) || !self.hub || !(has(self.clusters) || has(self.clusterSelector) || has(self.placementRef) || has(self.rolloutStrategy))",message="hub cannot be combined with clusters, clusterSelector, placementRef or rolloutStrategy"
type ApplicationPlacement struct {
	// clusters lists ManagedClusters by name.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=5000
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:MinLength=1
	// +optional
	Clusters []string `json:"clusters,omitempty"`

	// clusterSelector selects ManagedClusters by label. An empty selector selects all clusters that are bound to the namespace.
	// +optional
	ClusterSelector *metav1.LabelSelector `json:"clusterSelector,omitempty"`

	// placementRef refers to an OCM Placement in the Application's namespace, which selects the clusters.
	// +optional
	PlacementRef *PlacementReference `json:"placementRef,omitempty"`

	// hub applies the objects to the hub itself, as the ServiceAccount in spec.serviceAccountName. Only the spec.target of a Space that
	// follows git can set it.
	// +optional
	Hub bool `json:"hub,omitempty"`

	// rolloutStrategy is the order in which clusters get new content, with the semantics of OCM. By default, all clusters get it
	// at once.
	// +kubebuilder:validation:XValidation:rule="(self.type == 'All' || !has(self.all)) && (self.type == 'Progressive' || !has(self.progressive)) && (self.type == 'ProgressivePerGroup' || !has(self.progressivePerGroup))",message="rolloutStrategy has settings of another type: set the type that they are for (by default, it is All)"
	// +kubebuilder:validation:XValidation:rule="[self.?all.minSuccessTime, self.?progressive.minSuccessTime, self.?progressivePerGroup.minSuccessTime].all(t, duration(t.orValue('0')) >= duration('0'))",message="minSuccessTime must be a time such as 90s, 30m or 2h"
	// +kubebuilder:validation:XValidation:rule="[self.?all.progressDeadline, self.?progressive.progressDeadline, self.?progressivePerGroup.progressDeadline].all(t, t.orValue('None') == 'None' || duration(t.value()) >= duration('0'))",message="progressDeadline must be None, or a time such as 90s, 30m or 2h"
	// +kubebuilder:validation:XValidation:rule="!has(self.progressive) || !has(self.progressive.mandatoryDecisionGroups) || self.progressive.mandatoryDecisionGroups.all(g, !has(g.groupIndex) || g.groupIndex / 2147483648 == 0)",message="groupIndex must be below 2147483648"
	// +kubebuilder:validation:XValidation:rule="!has(self.progressivePerGroup) || !has(self.progressivePerGroup.mandatoryDecisionGroups) || self.progressivePerGroup.mandatoryDecisionGroups.all(g, !has(g.groupIndex) || g.groupIndex / 2147483648 == 0)",message="groupIndex must be below 2147483648"
	// +kubebuilder:validation:XValidation:rule="[self.?all.maxFailures, self.?progressive.maxFailures, self.?progressive.maxConcurrency, self.?progressivePerGroup.maxFailures].all(n, type(n.orValue(0)) == string || n.orValue(0) >= 0 && n.orValue(0) <= 2147483647)",message="maxConcurrency and maxFailures must be a percentage, or a number from 0 to 2147483647"
	// +optional
	RolloutStrategy *clusterv1alpha1.RolloutStrategy `json:"rolloutStrategy,omitempty"`
}

// PlacementReference refers to an OCM Placement in the same namespace.
type PlacementReference struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// OwnDefinition is a ComponentDefinition in an Application.
type OwnDefinition struct {
	// name of the ComponentDefinition.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	DefinitionContent `json:",inline"`
}

// OwnTraitDefinition is a TraitDefinition in an Application.
type OwnTraitDefinition struct {
	// name of the TraitDefinition.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	TraitContent `json:",inline"`
}

// OwnDefinitions are definitions in an Application.
type OwnDefinitions struct {
	// components are ComponentDefinitions.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Components []OwnDefinition `json:"components,omitempty"`

	// traits are TraitDefinitions.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Traits []OwnTraitDefinition `json:"traits,omitempty"`
}

// ApplicationSpec is the desired state of an Application.
// +kubebuilder:validation:XValidation:rule="self.components.all(c, !has(c.dependsOn) || c.dependsOn.all(d, self.components.exists(o, o.name == d.name)))",message="dependsOn must name components of this Application"
// +kubebuilder:validation:XValidation:rule="self.components.all(c, !has(c.dependsOn) || !c.dependsOn.exists(d, d.name == c.name))",message="a component cannot depend on itself"
type ApplicationSpec struct {
	// components to deliver. A component that is removed from the list is deleted from its clusters.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	Components []ApplicationComponent `json:"components"`

	// parameters are values that several components can share. Properties refer to them with fromParameter.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Parameters *runtime.RawExtension `json:"parameters,omitempty"`

	// overrides change components on some clusters. They apply in this order, so later entries win.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=2048
	// +optional
	Overrides []Override `json:"overrides,omitempty"`

	// definitions that only this Application uses. They take precedence over the hub's definitions of the same name.
	// +optional
	Definitions *OwnDefinitions `json:"definitions,omitempty"`

	// secrets of the Application's namespace on the hub that are copied, encrypted, to the same namespace on its clusters. Components
	// wait for them. To change the spec, you must be allowed to get each of them.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Secrets []SecretReference `json:"secrets,omitempty"`

	// dependsOn lists Applications and Spaces that must be healthy on a cluster, at their newest revision, before this Application is
	// installed or upgraded there. They leave a cluster after it.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +optional
	DependsOn []ApplicationDependency `json:"dependsOn,omitempty"`

	// placement selects the clusters.
	// +kubebuilder:validation:XValidation:rule="!has(self.hub) || !self.hub",message="an Application cannot be delivered to the hub: only a Space can set hub, in spec.target"
	Placement ApplicationPlacement `json:"placement"`

	// paused stops the delivery of new content to all clusters, and the removal of content, until it is unset.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// onFailure is what happens when a revision fails on more clusters than maxFailures of the rollout strategy allows. With Stop,
	// the default, the clusters stay as they are. With Rollback, the changed clusters return to the last revision that was healthy
	// everywhere, until the next change. The spec is not modified.
	// +optional
	OnFailure FailurePolicy `json:"onFailure,omitempty"`

	// revisionHistoryLimit is the number of old revisions to keep for rollbacks. The last revision that was healthy everywhere, and
	// those that clusters have a component of, are always kept.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=10
	// +optional
	RevisionHistoryLimit *int32 `json:"revisionHistoryLimit,omitempty"`

	// definitionRevision is the revision of this Application whose definitions its components use. By default, a component keeps
	// its definitions, and gets the hub's current ones when it is new, or when its type, properties or traits change.
	// +kubebuilder:validation:Minimum=1
	// +optional
	DefinitionRevision *int64 `json:"definitionRevision,omitempty"`

	// refreshTime updates every component to the hub's current definitions when you change it.
	// +kubebuilder:validation:XValidation:rule="self > timestamp('1970-01-01T00:00:00Z')",message="refreshTime must be a time such as 2026-01-31T09:30:00Z"
	// +optional
	RefreshTime *metav1.Time `json:"refreshTime,omitempty"`

	// serviceAccountName is the ServiceAccount, in the Application's namespace on each cluster, whose permissions the Components
	// have there. Defaults to the hub's default account. If the hub has none, the Components have the agent's permissions.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="serviceAccountName must be the name of a ServiceAccount"
	// +optional
	ServiceAccountName string `json:"serviceAccountName,omitempty"`

	// deletionProtection retains bound PersistentVolumeClaims and PersistentVolumes that would be deleted, unless they are annotated
	// otherwise, and applies the hub's removalLimit. Defaults to the hub's setting.
	// +optional
	DeletionProtection *bool `json:"deletionProtection,omitempty"`

	// removalLimit is the number or percentage of clusters that an edit or a relabeling can empty without confirmation. Defaults
	// to the hub's limit with deletionProtection, and to no limit without it.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 2147483647 : self.matches('^(100|[1-9]?[0-9])%$')",message="removalLimit must be a number of clusters, or a percentage such as 10%"
	// +optional
	RemovalLimit *intstr.IntOrString `json:"removalLimit,omitempty"`

	// confirmedRemovals allows the removal from clusters that wait for confirmation. Copy the entry from status.pendingRemoval. It
	// has no effect on later removals.
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=256
	// +optional
	ConfirmedRemovals []ClusterRemoval `json:"confirmedRemovals,omitempty"`

	// retirement removes the Application from all clusters, in the order of its rollout strategy. A Space sets it on an Application
	// that it no longer releases, and deletes the Application afterwards.
	// +optional
	Retirement *Retirement `json:"retirement,omitempty"`
}

// ClusterRemoval is a removal from more clusters than the removalLimit allows, or the deletion of an object on the hub.
type ClusterRemoval struct {
	// id identifies the removal. The hub never uses an id twice.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	ID string `json:"id"`
	// clusters that lose what was delivered to them.
	// +listType=set
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	Clusters []string `json:"clusters,omitempty"`
	// object that a Space with target.hub is about to delete, as KIND/NAME or KIND/NAMESPACE/NAME.
	// +kubebuilder:validation:MaxLength=400
	// +optional
	Object string `json:"object,omitempty"`
}

// Retirement describes how an Application leaves its clusters.
type Retirement struct {
	// after lists the Applications that stay. It leaves no cluster that one of them selects before their rollout has reached it.
	// +listType=set
	// +kubebuilder:validation:items:MaxLength=253
	// +optional
	After []string `json:"after,omitempty"`
	// namespace of these Applications. A different namespace is allowed only if they belong to the same Space.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// successors are those of them that may take over its objects. It leaves a cluster as soon as they arrive there.
	// +listType=set
	// +kubebuilder:validation:items:MaxLength=253
	// +optional
	Successors []string `json:"successors,omitempty"`
}

// DefinitionLock is the content of a definition that some components use. Later changes of the definition do not affect them.
type DefinitionLock struct {
	// type as the components refer to it.
	Type string `json:"type"`
	// name of the ComponentDefinition that the type refers to.
	Name string `json:"name"`
	// apiVersion is the definition's API line.
	APIVersion string `json:"apiVersion"`
	// version that the definition's author assigned.
	// +optional
	Version string `json:"version,omitempty"`
	// own is true if the content is from spec.definitions of the Application.
	// +optional
	Own bool `json:"own,omitempty"`
	// hash of the locked content. The content is in the ControllerRevision revisionName.
	Hash string `json:"hash"`
	// revisionName is the name of the ControllerRevision with the content, in the Application's namespace.
	RevisionName string `json:"revisionName"`
	// components of the Application that use the definition.
	// +listType=atomic
	// +optional
	Components []string `json:"components"`
}

// NewerDefinition is a definition on the hub that is newer than the one that components use.
type NewerDefinition struct {
	// kind is ComponentDefinition, TraitDefinition or WorkflowStepDefinition, or HealthRules for the hub's health rules.
	Kind string `json:"kind"`
	Name string `json:"name"`
	// version that the definition's author assigned.
	// +optional
	Version string `json:"version,omitempty"`
	// components that still use the older definition.
	// +listType=atomic
	Components []string `json:"components"`
}

// ApplicationRevision is a snapshot of an Application at one revision. It is stored in a ControllerRevision.
type ApplicationRevision struct {
	Components []ApplicationComponent `json:"components"`
	Parameters *runtime.RawExtension  `json:"parameters,omitempty"`
	Overrides  []Override             `json:"overrides,omitempty"`
	// ServiceAccountName is copied from the spec. If it is empty, the Components use the hub's default.
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// Secrets are the names of the Secrets that it listed, sorted.
	Secrets []string `json:"secrets,omitempty"`
	// DefinitionLocks and TraitLocks are the definitions that it was accepted with.
	DefinitionLocks []DefinitionLock `json:"definitionLocks"`
	TraitLocks      []DefinitionLock `json:"traitLocks,omitempty"`
	// StepLocks are the hub's workflow step definitions that it was accepted with.
	StepLocks []DefinitionLock `json:"stepLocks,omitempty"`
	// HealthRuleLocks are the hub's health rules that it was accepted with.
	HealthRuleLocks []DefinitionLock `json:"healthRuleLocks,omitempty"`
}

// ApplicationCounts counts pairs of a component and a cluster. An absent count is 0.
type ApplicationCounts struct {
	// clusters that are selected.
	// +optional
	Clusters int32 `json:"clusters"`
	// desired is the total number of pairs.
	// +optional
	Desired int32 `json:"desired"`
	// dispatched pairs have a ManifestWork with the content of this generation.
	// +optional
	Dispatched int32 `json:"dispatched"`
	// healthy pairs are healthy at their current revision.
	// +optional
	Healthy int32 `json:"healthy"`
	// unhealthy pairs are reported as unhealthy at their current revision.
	// +optional
	Unhealthy int32 `json:"unhealthy"`
	// unknown pairs are not dispatched or not processed yet, or their health cannot be read.
	// +optional
	Unknown int32 `json:"unknown"`
	// waiting pairs keep their previous content until the rollout reaches the cluster.
	// +optional
	Waiting int32 `json:"waiting,omitempty"`
	// retained pairs are on clusters that left the placement while unreachable. They are kept until the clusters return.
	// +optional
	Retained int32 `json:"retained,omitempty"`
	// owed is deprecated: use retained, which has the same value.
	// +optional
	Owed int32 `json:"owed,omitempty"`
	// leaving is the number of clusters that are no longer selected, and whose content is about to be deleted.
	// +optional
	Leaving int32 `json:"leaving,omitempty"`
}

// ComponentReading is the health of one component on one cluster.
type ComponentReading struct {
	Component string `json:"component"`
	Cluster   string `json:"cluster"`
	// state is Healthy, Unhealthy or Unknown.
	State string `json:"state"`
	// reason for the state, in one word.
	Reason string `json:"reason"`
	// message describes what the component is waiting for.
	// +optional
	Message string `json:"message,omitempty"`
	// cause is the agent's explanation of why this revision is not healthy. The hub asks only a few of the affected clusters.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Cause string `json:"cause,omitempty"`
	// cannotApply is true if the cause is that the agent cannot render or apply this revision.
	// +optional
	CannotApply bool `json:"cannotApply,omitempty"`
	// revision that the health refers to.
	// +optional
	Revision string `json:"revision,omitempty"`
	// wasHealthy is true if this revision has been healthy on the cluster. Its progress deadline then counts from the loss of health.
	// +optional
	WasHealthy bool `json:"wasHealthy,omitempty"`
}

// LeavingCluster is a cluster that the placement no longer selects, and that still has delivered content.
type LeavingCluster struct {
	Cluster string `json:"cluster"`
	// removalTime is the earliest time at which the content is deleted there, unless the placement selects the cluster again before.
	RemovalTime metav1.Time `json:"removalTime"`
	// message describes why the cluster is not selected.
	Message string `json:"message"`
	// reason is what the removal waits for, or Deleting.
	// +optional
	Reason string `json:"reason,omitempty"`
}

// ApplicationRollout counts the selected clusters by their progress with the latest revision.
type ApplicationRollout struct {
	// revision that is being rolled out: the components with their definitions.
	Revision int64 `json:"revision"`
	// stableRevision is the latest revision that was healthy on every cluster. Clusters that join during a rollout get it until
	// it is their turn.
	// +optional
	StableRevision int64 `json:"stableRevision,omitempty"`
	// updated clusters have the revision, or are getting it.
	// +optional
	Updated int32 `json:"updated"`
	// healthy clusters are healthy at the revision.
	// +optional
	Healthy int32 `json:"healthy"`
	// recovering clusters have lost their health at the revision, and are within the progress deadline. Soaks pause for them instead of
	// restarting. Clusters that lose their health too often, or whose agent does not detect crashes, are not counted.
	// +optional
	Recovering int32 `json:"recovering,omitempty"`
	// failed clusters did not become healthy at the revision in time.
	// +optional
	Failed int32 `json:"failed"`
	// waiting clusters have their previous content.
	// +optional
	Waiting int32 `json:"waiting"`
	// offline clusters are unavailable, or have no agent.
	// +optional
	Offline int32 `json:"offline"`
	// nextTime is when the rollout continues, if it is waiting for a time.
	// +optional
	NextTime *metav1.Time `json:"nextTime,omitempty"`
}

// ApplicationStatus is the observed state of an Application.
type ApplicationStatus struct {
	// observedGeneration is the generation that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// acceptedGeneration is the last generation that was valid, and is being delivered.
	// +optional
	AcceptedGeneration int64 `json:"acceptedGeneration,omitempty"`

	// definitionLocks are the component definitions in use.
	// +listType=atomic
	// +optional
	DefinitionLocks []DefinitionLock `json:"definitionLocks,omitempty"`

	// traitLocks are the trait definitions in use.
	// +listType=atomic
	// +optional
	TraitLocks []DefinitionLock `json:"traitLocks,omitempty"`

	// stepLocks are the workflow step definitions that are delivered with the components.
	// +listType=atomic
	// +optional
	StepLocks []DefinitionLock `json:"stepLocks,omitempty"`

	// healthRuleLocks are the hub's health rules that are delivered with the components.
	// +listType=atomic
	// +optional
	HealthRuleLocks []DefinitionLock `json:"healthRuleLocks,omitempty"`

	// newerDefinitions lists definitions on the hub that components adopt when they change, or with spec.refreshTime.
	// +listType=atomic
	// +optional
	NewerDefinitions []NewerDefinition `json:"newerDefinitions,omitempty"`

	// refreshTime is the last spec.refreshTime that was applied.
	// +optional
	RefreshTime *metav1.Time `json:"refreshTime,omitempty"`

	// counts pairs of a component and a cluster.
	// +optional
	Counts ApplicationCounts `json:"counts,omitempty"`

	// rollout is the progress of the clusters with the latest revision.
	// +optional
	Rollout *ApplicationRollout `json:"rollout,omitempty"`

	// rollback is set while the clusters get an earlier revision, because the latest one failed and onFailure is Rollback.
	// +optional
	Rollback *ApplicationRollback `json:"rollback,omitempty"`

	// unhealthyComponents lists pairs that are not healthy, at most 50. For the total, see counts.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	// +optional
	UnhealthyComponents []ComponentReading `json:"unhealthyComponents,omitempty"`

	// offenders is deprecated: use unhealthyComponents, which has the same entries.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	// +optional
	Offenders []ComponentReading `json:"offenders,omitempty"`

	// leaving lists clusters that the placement no longer selects, at most 50. Their content is deleted unless the placement
	// selects them again. For the total, see counts.
	// +listType=map
	// +listMapKey=cluster
	// +kubebuilder:validation:MaxItems=50
	// +optional
	Leaving []LeavingCluster `json:"leaving,omitempty"`

	// pendingRemoval is set from when a removal exceeds the removalLimit until it is complete or reverted. It lists the clusters
	// that are not confirmed yet.
	// +optional
	PendingRemoval *ClusterRemoval `json:"pendingRemoval,omitempty"`

	// awaitingAction lists the clusters on which a Component does not continue until a user retries, resumes, skips or terminates its
	// workflow. It has at most 50 entries.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	// +optional
	AwaitingAction []AwaitingClusters `json:"awaitingAction,omitempty"`

	// driftPause is set while clusters do not repair the drift of the Application's objects.
	// +optional
	DriftPause *DriftPause `json:"driftPause,omitempty"`

	// deliveries summarizes each cluster's content. Like the counts, it is updated at most once a second.
	// +optional
	Deliveries *ApplicationDeliveries `json:"deliveries,omitempty"`

	// conditions describe the progress of the Application, and what it is waiting for.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Application is a set of components and the clusters to deliver them to.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=wapp,categories=wheelwright
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Healthy",type=integer,JSONPath=`.status.counts.healthy`
// +kubebuilder:printcolumn:name="Desired",type=integer,JSONPath=`.status.counts.desired`
// +kubebuilder:printcolumn:name="Updated",type=integer,JSONPath=`.status.rollout.updated`
// +kubebuilder:printcolumn:name="Clusters",type=integer,JSONPath=`.status.counts.clusters`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.spec.components.all(c, has(c.fullName) || size(self.metadata.name) + size(c.name) <= 62)",message="<application>-<component> names the Component on the spoke and must have at most 63 characters: shorten one of the names"
type Application struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ApplicationSpec `json:"spec"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status ApplicationStatus `json:"status,omitempty"`
}

// ApplicationList is a list of Applications.
//
// +kubebuilder:object:root=true
type ApplicationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Application `json:"items"`
}
