package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ComponentFinalizer keeps a Component until all objects that it owns on the spoke are deleted.
const ComponentFinalizer = "core.wheelwright.dev/component"

// Labels of a Component that belongs to an Application.
const (
	// ApplicationLabel holds the Application's name.
	ApplicationLabel = "core.wheelwright.dev/application"
	// ApplicationComponentLabel holds the component's name in the Application.
	ApplicationComponentLabel = "core.wheelwright.dev/application-component"
)

// ComposedByAnnotation is set on a nested Component. It lists the types of its ancestors, comma-separated and outermost
// first.
const ComposedByAnnotation = "core.wheelwright.dev/composed-by"

// Dependency refers to a component that must be healthy first.
type Dependency struct {
	// name of a component in the same Application or, on a spoke, of a Component in the same namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
}

// ComponentTrait is a trait of a component.
type ComponentTrait struct {
	// type is the name of the TraitDefinition, such as gateway, or its API line and name, such as v1/gateway.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="type must be the name of a TraitDefinition, such as gateway, or its API line and name, such as v1/gateway"
	Type string `json:"type"`

	// properties are the parameters that the trait's definition declares.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Properties *runtime.RawExtension `json:"properties,omitempty"`
}

// TraitSnapshot is a trait definition that the hub delivers with a Component.
type TraitSnapshot struct {
	// type as the component's traits refer to it.
	// +kubebuilder:validation:MaxLength=253
	Type string `json:"type"`

	// name of the TraitDefinition on the hub.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	TraitContent `json:",inline"`
}

// ComponentSnapshot is the definition of a Component that another definition renders.
type ComponentSnapshot struct {
	// type as the outputs of definitions refer to it.
	// +kubebuilder:validation:MaxLength=253
	Type string `json:"type"`

	// name of the ComponentDefinition on the hub.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	DefinitionContent `json:",inline"`
}

// DefinitionSnapshot is a definition that the hub delivers with a Component, so that the spoke does not need it installed.
type DefinitionSnapshot struct {
	// name of the ComponentDefinition on the hub.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	DefinitionContent `json:",inline"`

	// traits are the definitions of the component's traits, one for each type.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Traits []TraitSnapshot `json:"traits,omitempty"`

	// components are the definitions of all nested components, one for each type. The agent looks up other types on the spoke.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Components []ComponentSnapshot `json:"components,omitempty"`

	// steps are the hub's definitions of the custom steps in the workflows of these definitions, one for each type. The agent looks
	// up other types on the spoke.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Steps []StepSnapshot `json:"steps,omitempty"`
}

// ComponentSpec is the desired state of a Component.
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.revision) || has(self.revision)",message="revision cannot be removed: the hub that dispatched this Component owns it; delete the Component instead"
type ComponentSpec struct {
	// type is the name of the ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice. The
	// definition must be installed on the spoke, unless definitionSnapshot contains it.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="type must be the name of a ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice"
	Type string `json:"type"`

	// properties are the parameters that the definition declares.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Properties *runtime.RawExtension `json:"properties,omitempty"`

	// content refers to manifests or a chart that the hub delivers in chunks. The agent changes nothing until all chunks match their
	// digests.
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
	// +kubebuilder:validation:MaxItems=128
	// +optional
	HealthRules []HealthRule `json:"healthRules,omitempty"`

	// deletionProtection retains the component's bound PersistentVolumeClaims and PersistentVolumes, also those of Helm releases,
	// unless they have the annotation component.oam.dev/gc-strategy: delete.
	// +optional
	DeletionProtection bool `json:"deletionProtection,omitempty"`

	// secrets are the names of Secrets from the hub that must be written first: each needs an EncryptedSecret that is Ready.
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +optional
	Secrets []string `json:"secrets,omitempty"`

	// dependsOn lists the Components that must be healthy first.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	DependsOn []Dependency `json:"dependsOn,omitempty"`

	// serviceAccountName is a ServiceAccount in the Component's namespace. A Component that a user applies has only the
	// permissions of this account, to read, apply and delete objects and to run workflows. Defaults to the account default.
	// Without a name, a Component that the hub delivers has the agent's permissions.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="serviceAccountName must be the name of a ServiceAccount"
	// +optional
	ServiceAccountName string `json:"serviceAccountName,omitempty"`

	// progressDeadlineSeconds is the time for the Component to become healthy at one generation, before condition Stalled is
	// True. Time spent waiting for other Components and in workflows, whose steps have their own timeouts, does not count. The
	// agent continues to reconcile after the deadline. Default 600.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=604800
	// +optional
	ProgressDeadlineSeconds *int32 `json:"progressDeadlineSeconds,omitempty"`

	// revision is generated by the hub for each delivered content, and repeated in status.health. A Component that a user applies
	// has none.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+$')",message="revision is made by the hub and has only lower-case letters and digits"
	// +optional
	Revision string `json:"revision,omitempty"`

	// definitionSnapshot is the definition to render, if the hub delivers it.
	// +optional
	DefinitionSnapshot *DefinitionSnapshot `json:"definitionSnapshot,omitempty"`

	// signed is this spec as the hub signed it, including definitions. The agent uses only this field: the other fields show the
	// content to users, and changing them has no effect.
	// +optional
	Signed *Envelope `json:"signed,omitempty"`
}

// RevisionHealth is the health of exactly one revision. The hub's feedback rule selects it by revision, so the health of an old
// revision never counts for a newer one.
type RevisionHealth struct {
	// revision that was processed.
	Revision string `json:"revision"`
	// isHealthy is true only while the objects of this revision are live and healthy.
	IsHealthy bool `json:"isHealthy"`
}

// ComponentStatus is the observed state of a Component.
type ComponentStatus struct {
	// observedGeneration is the generation that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// isHealthy is the health of the Component, for users. It is absent until the health is assessed.
	// +optional
	IsHealthy *bool `json:"isHealthy,omitempty"`

	// health has the revision that the agent last processed, with its health: at most one entry. It is absent while a revision is
	// not processed yet, while a workflow runs, and while the Component is being deleted.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1
	// +optional
	Health []RevisionHealth `json:"health,omitempty"`

	// assessment records how the agent assessed the health. It is internal to the agent.
	// +optional
	Assessment *HealthAssessment `json:"assessment,omitempty"`

	// details are named values that describe the live objects, if the definition has status.details, as in KubeVela: at most 32,
	// with 256 characters each. Names of a trait's values are prefixed with its type, such as gateway.host.
	// +optional
	Details map[string]string `json:"details,omitempty"`

	// exports are the values that the definition provides to other components, while the Component is healthy.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Exports *runtime.RawExtension `json:"exports,omitempty"`

	// lifecycle is the current or last create or upgrade of the Component. Definitions see its context until the next one starts.
	// +optional
	Lifecycle *LifecycleChange `json:"lifecycle,omitempty"`

	// event is deprecated: use lifecycle. Only earlier agents write it, and the agent moves it to lifecycle.
	// +optional
	Event *LifecycleChange `json:"event,omitempty"`

	// workflow has the keys that set-workflow-state steps set. Definitions read them as context.workflow.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Workflow *runtime.RawExtension `json:"workflow,omitempty"`

	// workflowRun is the state of each step of the latest workflow. It is internal to the agent.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	WorkflowRun *runtime.RawExtension `json:"workflowRun,omitempty"`

	// workflowRequest is the last value of the annotation core.wheelwright.dev/workflow-request that the agent handled.
	// +optional
	WorkflowRequest string `json:"workflowRequest,omitempty"`

	// hubRequest is the last request from the hub that the agent applied.
	// +optional
	HubRequest *AppliedRequest `json:"hubRequest,omitempty"`

	// awaitedActions has one entry while the Component does not continue without a user's action.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1
	// +optional
	AwaitedActions []AwaitedAction `json:"awaitedActions,omitempty"`

	// helmReleases are the Helm releases that the steps of the Component deployed.
	// +listType=atomic
	// +optional
	HelmReleases []HelmRelease `json:"helmReleases,omitempty"`

	// retainedObjects describes the objects that the condition Retained is about, at most 64.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	RetainedObjects []string `json:"retainedObjects,omitempty"`

	// skippedConditions are the types of the conditions that were not evaluated, because another one is not True.
	// +listType=atomic
	// +optional
	SkippedConditions []string `json:"skippedConditions,omitempty"`

	// deletionStage is the progress of the deletion: Handover, Workflow or Objects.
	// +optional
	DeletionStage DeletionStage `json:"deletionStage,omitempty"`

	// conditions describe the progress of the Component, and what it is waiting for.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// DeletionStage is the progress of a Component's deletion.
type DeletionStage string

const (
	// DeletionHandover means that the deletion waits for other Components, which may take over its objects.
	DeletionHandover DeletionStage = "Handover"
	// DeletionWorkflow means that the delete workflow has started. The condition Workflow describes it.
	DeletionWorkflow DeletionStage = "Workflow"
	// DeletionObjects means that the objects are being deleted without a workflow.
	DeletionObjects DeletionStage = "Objects"
)

// Component is a component on a spoke, which the hub delivers or a user applies.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=comp,categories=wheelwright
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.type`
// +kubebuilder:printcolumn:name="Healthy",type=boolean,JSONPath=`.status.isHealthy`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Revision",type=string,JSONPath=`.spec.revision`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="a Component's name is also a label value and must have at most 63 characters"
type Component struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ComponentSpec   `json:"spec"`
	Status ComponentStatus `json:"status,omitempty"`
}

// ComponentList is a list of Components.
//
// +kubebuilder:object:root=true
type ComponentList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Component `json:"items"`
}
