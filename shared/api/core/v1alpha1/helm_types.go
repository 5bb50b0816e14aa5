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

// HelmPatch changes the objects and hooks that a chart renders. It has the format of an entry in the patches of a kustomization.
type HelmPatch struct {
	// patch is a strategic merge patch or a JSON 6902 patch, as YAML or JSON.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	Patch string `json:"patch"`

	// target selects the objects to patch. A strategic merge patch without a target applies to the object that it names.
	// +optional
	Target *HelmPatchTarget `json:"target,omitempty"`

	// options of a strategic merge patch.
	// +optional
	Options *HelmPatchOptions `json:"options,omitempty"`

	// optional allows the patch to match nothing, which is otherwise an error.
	// +optional
	Optional bool `json:"optional,omitempty"`
}

// HelmPatchTarget selects the objects that match all of its fields. All but the selectors are regular expressions for the whole value.
type HelmPatchTarget struct {
	// group of the objects, such as apps.
	// +optional
	Group string `json:"group,omitempty"`
	// version of the objects, such as v1.
	// +optional
	Version string `json:"version,omitempty"`
	// kind of the objects.
	// +optional
	Kind string `json:"kind,omitempty"`
	// name of the objects.
	// +optional
	Name string `json:"name,omitempty"`
	// namespace of the objects. An object that names none is in the release's target namespace.
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// labelSelector is a selector such as app=web.
	// +optional
	LabelSelector string `json:"labelSelector,omitempty"`
	// annotationSelector is a selector of the same form, for annotations.
	// +optional
	AnnotationSelector string `json:"annotationSelector,omitempty"`
}

// HelmPatchOptions let a strategic merge patch change the identity of its target.
type HelmPatchOptions struct {
	// allowNameChange gives the target the name in the patch.
	// +optional
	AllowNameChange bool `json:"allowNameChange,omitempty"`
	// allowKindChange gives the target the kind in the patch.
	// +optional
	AllowKindChange bool `json:"allowKindChange,omitempty"`
}
