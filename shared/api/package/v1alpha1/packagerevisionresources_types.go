package v1alpha1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PushPrefix is the name prefix of contents that clients write. These names have no dot. The hub writes all others.
const PushPrefix = "push-"

// IsPushed reports whether contents with this name were written by a client.
func IsPushed(name string) bool {
	return strings.HasPrefix(name, PushPrefix) && !strings.Contains(name, ".")
}

// PackageRevisionResourcesSpec is one state of a package's files.
// +kubebuilder:validation:XValidation:rule="has(self.resources) != has(self.archive)",message="the files must be in exactly one of resources and archive"
type PackageRevisionResourcesSpec struct {
	// resources are the files by path, for contents that are written by hand. Larger packages need archive.
	// +kubebuilder:validation:MaxProperties=2000
	// +optional
	Resources map[string]string `json:"resources,omitempty"`
	// archive is the same map as gzipped JSON, in base64. Large packages and those with binary files are a zstd-compressed tar archive instead.
	// +kubebuilder:validation:MaxLength=1500000
	// +kubebuilder:validation:Format=""
	// +optional
	Archive []byte `json:"archive,omitempty"`
	// chunks is set if the archive is too large for one object. archive is then a placeholder that clients without chunk support reject.
	// +optional
	Chunks *ArchiveChunks `json:"chunks,omitempty"`
	// renderStatus is the result of rendering the files.
	// +optional
	RenderStatus *RenderStatus `json:"renderStatus,omitempty"`
}

// ArchiveChunks lists the parts of an archive. Each is stored in spec.archive of another PackageRevisionResources in the same namespace.
type ArchiveChunks struct {
	// id distinguishes these chunks from those of deleted contents that had the same name.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ID string `json:"id,omitempty"`
	// digests are the SHA-256 digests of the chunks, in order.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	Digests []string `json:"digests"`
}

// PackageRevisionResources holds the files of a package revision. It never changes. To change a draft, create a PackageRevisionResources
// whose name begins with push-, and name it in spec.resources of the PackageRevision.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:categories=wheelwright
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type PackageRevisionResources struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="contents never change: create another PackageRevisionResources and name it in spec.resources of the PackageRevision"
	Spec PackageRevisionResourcesSpec `json:"spec"`
}

// PackageRevisionResourcesList is a list of PackageRevisionResources.
// +kubebuilder:object:root=true
type PackageRevisionResourcesList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PackageRevisionResources `json:"items"`
}
