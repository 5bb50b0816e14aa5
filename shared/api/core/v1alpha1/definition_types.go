package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// DefinitionContent is the content of a definition: its CUE files and the API line that they implement.
type DefinitionContent struct {
	// files are the definition's CUE files by name. They form one package, so you can split them as you like. Common names are
	// template.cue, health.cue and exports.cue.
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))",message="each key of files must be the name of a CUE file, such as template.cue"
	Files map[string]string `json:"files"`

	// apiVersion is the definition's API line. Parameters are compatible within a line; an incompatible change needs a new line.
	// +kubebuilder:default=v1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$')",message="apiVersion is the definition's API line, such as v1 or v2beta1"
	// +optional
	APIVersion string `json:"apiVersion,omitempty"`

	// version of this content for users, such as 1.4.2. It has no effect: contents are compared by their hash.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Version string `json:"version,omitempty"`
}

// ComponentDefinitionSpec is the desired content of a ComponentDefinition.
type ComponentDefinitionSpec struct {
	DefinitionContent `json:",inline"`
}

// The definition CRDs have the deletion-orphan annotation, so that disabling the addon keeps them: the cluster may also
// be the hub.

// ComponentDefinition describes a type of component in CUE: its parameters, the objects that it renders, when it is healthy, and
// the values that it exports.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,shortName=compdef,categories=wheelwright
// +kubebuilder:metadata:annotations="addon.open-cluster-management.io/deletion-orphan="
// +kubebuilder:printcolumn:name="Line",type=string,JSONPath=`.spec.apiVersion`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.spec.version`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ComponentDefinition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ComponentDefinitionSpec `json:"spec"`
}

// ComponentDefinitionList is a list of ComponentDefinitions.
//
// +kubebuilder:object:root=true
type ComponentDefinitionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ComponentDefinition `json:"items"`
}
