package v1alpha1

// IgnoreRule lists fields that others own. They are set when an object is created, and keep their live value afterwards.
type IgnoreRule struct {
	// group is the API group of the objects, such as apps. By default, the rule applies to all groups.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-a-z0-9.]*$`
	// +optional
	Group string `json:"group,omitempty"`

	// kind of the objects, such as Deployment. By default, the rule applies to all kinds.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Kind string `json:"kind,omitempty"`

	// namespace of the objects. By default, the rule applies to all namespaces.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// name of the object. By default, the rule applies to all names.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Name string `json:"name,omitempty"`

	// paths are JSON pointers (RFC 6901), such as /spec/replicas. A list item is selected by its index or its name, and * selects
	// all items or keys: /webhooks/*/clientConfig/caBundle.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=512
	Paths []string `json:"paths"`
}
