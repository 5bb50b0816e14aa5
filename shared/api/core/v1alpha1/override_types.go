package v1alpha1

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Override changes components on some clusters. Without clusters and clusterSelector, it applies to all selected clusters.
// +kubebuilder:validation:XValidation:rule="!has(self.clusters) || !has(self.clusterSelector)",message="an override takes clusters or clusterSelector, not both"
// +kubebuilder:validation:XValidation:rule="has(self.components) || has(self.objects)",message="an override needs components or objects"
type Override struct {
	// clusters lists ManagedClusters by name. It does not add them to the placement.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=5000
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +optional
	Clusters []string `json:"clusters,omitempty"`

	// clusterSelector selects ManagedClusters by label.
	// +optional
	ClusterSelector *metav1.LabelSelector `json:"clusterSelector,omitempty"`

	// components to change. In a Space, the component of a package that is a Helm chart is named chart.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +optional
	Components []ComponentOverride `json:"components,omitempty"`

	// objects changes the plain Kubernetes objects of a Space's package, by kind and name.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +optional
	Objects []ObjectOverride `json:"objects,omitempty"`

	// requiredValuesFile is set by the hub on the overrides that it makes from an entry of a Space's valuesFiles that differs by cluster. A
	// cluster waits until one of the overrides with this value applies to it.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	RequiredValuesFile string `json:"requiredValuesFile,omitempty"`
}

// ComponentOverride changes one component.
type ComponentOverride struct {
	// name of the component.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=61
	Name string `json:"name"`

	// properties are merged into those of the component as in RFC 7396: maps are merged, null removes a key, and any other value,
	// including a list or a from* directive, replaces the previous one. In the values of a helm component, null removes the chart's default too.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Properties *runtime.RawExtension `json:"properties,omitempty"`

	// patch is a JSON patch (RFC 6902) of the properties. It is applied after the merge, and can change single list entries.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Patch []PatchOperation `json:"patch,omitempty"`

	// traits change the component's traits of the same type, or are appended. The second entry of a type changes the second trait
	// of that type.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Traits []TraitOverride `json:"traits,omitempty"`

	// disabled removes the component from these clusters. Components that depend on it do not wait for it there. A later override
	// can set it to false.
	// +optional
	Disabled *bool `json:"disabled,omitempty"`
}

// TraitOverride changes, adds or removes one trait of a component.
type TraitOverride struct {
	// type of the trait.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Type string `json:"type"`

	// properties are merged into those of the trait as in RFC 7396.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Properties *runtime.RawExtension `json:"properties,omitempty"`

	// patch is a JSON patch (RFC 6902) of the trait's properties. It is applied after the merge.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Patch []PatchOperation `json:"patch,omitempty"`

	// disabled removes the trait on these clusters. A later override can set it to false.
	// +optional
	Disabled *bool `json:"disabled,omitempty"`
}

// ObjectOverride changes one plain Kubernetes object of a package.
type ObjectOverride struct {
	// kind of the object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// name of the object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// namespace as it is written in the object. Without it, all objects of that kind and name are changed.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// merge is merged into the object as in RFC 7396. A list, such as containers, replaces the previous one: use patch to change
	// one entry.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +optional
	Merge *runtime.RawExtension `json:"merge,omitempty"`

	// patch is a JSON patch (RFC 6902) of the object. It is applied after the merge.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Patch []PatchOperation `json:"patch,omitempty"`

	// disabled removes the object from these clusters. A later override can set it to false.
	// +optional
	Disabled *bool `json:"disabled,omitempty"`
}

// PatchOperation is one operation of a JSON patch (RFC 6902).
type PatchOperation struct {
	// op is the operation.
	// +kubebuilder:validation:Enum=add;remove;replace;move;copy;test
	Op string `json:"op"`

	// path is a JSON pointer, such as /env/0/value.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/`
	Path string `json:"path"`

	// from is the source of move and copy, as a JSON pointer.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/`
	// +optional
	From string `json:"from,omitempty"`

	// value for add, replace and test. It can be a from* directive.
	// +optional
	Value *apiextensionsv1.JSON `json:"value,omitempty"`
}
