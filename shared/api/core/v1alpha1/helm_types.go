package v1alpha1

// MaxHelmObjects bounds the objects of Helm releases that the status of a Component lists.
const MaxHelmObjects = 500

// HelmRelease is a Helm release that a Component owns.
type HelmRelease struct {
	// name of the release, in the Component's namespace.
	Name string `json:"name"`

	// revision is the latest Helm revision. It is absent if the release is missing.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// changeID is the last completed lifecycle change that had this release.
	// +optional
	ChangeID string `json:"changeID,omitempty"`

	// objects count toward the Component's health. Up to 500 are listed for all releases together.
	// +listType=atomic
	// +optional
	Objects []HelmObject `json:"objects,omitempty"`

	// omittedObjects is the number of objects that are not listed.
	// +optional
	OmittedObjects int32 `json:"omittedObjects,omitempty"`
}

// HelmObject identifies an object of a Helm release.
type HelmObject struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// +optional
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}
