package v1alpha1

// ContentFormat is the format of content.
// +kubebuilder:validation:Enum=Objects;Chart
type ContentFormat string

// Formats of stored content.
const (
	// ContentObjects are Kubernetes objects that the agent applies unchanged, in addition to the component's outputs.
	ContentObjects ContentFormat = "Objects"
	// ContentChart is a chart archive for the component's Helm steps.
	ContentChart ContentFormat = "Chart"
)

// ContentReference refers to package contents that are stored and delivered in chunks. It can only refer to chunks that were stored
// for the same Application.
type ContentReference struct {
	// format of the content.
	Format ContentFormat `json:"format"`

	// size of the uncompressed content in bytes.
	// +kubebuilder:validation:Minimum=1
	Size int64 `json:"size"`

	// chunks are the SHA-256 digests of the uncompressed chunks, in order.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=512
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:items:Pattern=`^[0-9a-f]{64}$`
	Chunks []string `json:"chunks"`
}
