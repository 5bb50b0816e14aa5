package v1alpha1

import corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"

// GitBuild changes the objects of a kustomization or of a directory of manifests. Its fields apply in this order: kustomize, variables, exclude.
type GitBuild struct {
	// kustomize is merged into the directory's kustomization, which may then use any file of the repository. A directory without one gets one
	// that lists its manifests and the kustomizations below it.
	// +optional
	Kustomize *GitKustomize `json:"kustomize,omitempty"`
	// variables replace ${NAME} in the objects. ${NAME:=default} has a default, and $$ stands for $. Other references stay as they are. The
	// values are stored unencrypted, and can have 4096 bytes each.
	// +kubebuilder:validation:MaxProperties=256
	// +optional
	Variables map[string]string `json:"variables,omitempty"`
	// exclude selects objects that are not delivered.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +optional
	Exclude []ObjectSelector `json:"exclude,omitempty"`
}

// ObjectSelector selects the objects that match all of its fields.
// +kubebuilder:validation:MinProperties=1
type ObjectSelector struct {
	// group is the API group of the objects. By default, all groups match.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Group string `json:"group,omitempty"`
	// kind of the objects.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Kind string `json:"kind,omitempty"`
	// namespace as it is written in the objects.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// name of the object.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Name string `json:"name,omitempty"`
	// labelSelector is a selector such as app=web.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	LabelSelector string `json:"labelSelector,omitempty"`
}

// GitKustomize has fields of a kustomization. Paths are relative to the directory that is delivered.
type GitKustomize struct {
	// resources replace those of the kustomization. An entry can be a pattern such as *.yaml or **/prod-*.yaml.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	Resources []string `json:"resources,omitempty"`
	// components are added to those of the kustomization.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	Components []string `json:"components,omitempty"`
	// namespace is set on all objects.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// namePrefix overrides the kustomization's.
	// +kubebuilder:validation:MaxLength=200
	// +optional
	NamePrefix string `json:"namePrefix,omitempty"`
	// nameSuffix overrides the kustomization's.
	// +kubebuilder:validation:MaxLength=200
	// +optional
	NameSuffix string `json:"nameSuffix,omitempty"`
	// labels are added to all objects.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +optional
	Labels []KustomizeLabels `json:"labels,omitempty"`
	// commonAnnotations are added to all objects and their pod templates.
	// +optional
	CommonAnnotations map[string]string `json:"commonAnnotations,omitempty"`
	// images replace the kustomization's entries of the same name, or are added.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Images []KustomizeImage `json:"images,omitempty"`
	// replicas take precedence over those of the kustomization.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Replicas []KustomizeReplicas `json:"replicas,omitempty"`
	// patches are applied after those of the kustomization.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Patches []KustomizePatch `json:"patches,omitempty"`
}

// KustomizeLabels is an entry in the labels of a kustomization.
type KustomizeLabels struct {
	// pairs are the labels.
	Pairs map[string]string `json:"pairs"`
	// includeSelectors also adds them to selectors and pod templates.
	// +optional
	IncludeSelectors bool `json:"includeSelectors,omitempty"`
	// includeTemplates also adds them to pod templates.
	// +optional
	IncludeTemplates bool `json:"includeTemplates,omitempty"`
}

// KustomizeImage is an entry in the images of a kustomization.
type KustomizeImage struct {
	// name of the image, without a tag.
	Name string `json:"name"`
	// newName replaces the name.
	// +optional
	NewName string `json:"newName,omitempty"`
	// newTag replaces the tag.
	// +optional
	NewTag string `json:"newTag,omitempty"`
	// digest replaces the tag, unless newTag is set too.
	// +optional
	Digest string `json:"digest,omitempty"`
}

// KustomizeReplicas is an entry in the replicas of a kustomization.
type KustomizeReplicas struct {
	// name of the workload.
	Name string `json:"name"`
	// count of its replicas.
	// +kubebuilder:validation:Minimum=0
	Count int64 `json:"count"`
}

// KustomizePatch is an entry in the patches of a kustomization.
type KustomizePatch struct {
	// patch is a strategic merge patch or a JSON 6902 patch, as YAML or JSON.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	Patch string `json:"patch"`
	// target selects the objects to patch. A strategic merge patch without a target applies to the object that it names.
	// +optional
	Target *corev1alpha1.HelmPatchTarget `json:"target,omitempty"`
	// options of a strategic merge patch.
	// +optional
	Options *corev1alpha1.HelmPatchOptions `json:"options,omitempty"`
}
