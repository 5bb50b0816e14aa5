package v1alpha1

// DependencyKind is the kind of object that an ApplicationDependency refers to.
// +kubebuilder:validation:Enum=Application;Space
type DependencyKind string

// Kinds of dependencies.
const (
	DependencyApplication DependencyKind = "Application"
	DependencySpace       DependencyKind = "Space"
)

// ApplicationDependency refers to an Application or a Space that must be healthy on a cluster first.
type ApplicationDependency struct {
	// name of the Application, or of the base Space. On each cluster, a Space stands for its variants that target the cluster.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Name string `json:"name"`

	// namespace on the hub. Defaults to the dependent's namespace.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// kind is Application or Space. Defaults to the kind of the object that has this entry.
	// +optional
	Kind DependencyKind `json:"kind,omitempty"`

	// optional ignores the dependency on clusters that it does not select, and while it does not exist.
	// +optional
	Optional bool `json:"optional,omitempty"`

	// blocksRemoval keeps the dependency on a cluster until the dependent has left it. Defaults to true. In another namespace, this
	// requires the verb depend on the dependency.
	// +optional
	BlocksRemoval *bool `json:"blocksRemoval,omitempty"`
}
