package content

import (
	"cmp"
	"errors"
)

// Annotations that make an object a hook.
const (
	ArgoHookAnnotation = "argocd.argoproj.io/hook"
	HelmHookAnnotation = "helm.sh/hook"
)

// ErrGenerateName is returned for an object with a generated name, which a later revision could not identify.
var ErrGenerateName = errors.New("metadata.generateName is not supported, except on Jobs with the annotation " + ArgoHookAnnotation + ": PreSync or PostSync: set metadata.name")

// GeneratedName returns the metadata.generateName of an object without a name, or "".
func (r *Resource) GeneratedName() string {
	metadata := r.Field("metadata")
	if metadata == nil || r.GetName() != "" {
		return ""
	}
	if field := metadata.Value.Field("generateName"); field != nil {
		return field.Value.YNode().Value
	}
	return ""
}

// IsUnnamedHook reports whether the object is a hook that has a generateName instead of a name.
func (r *Resource) IsUnnamedHook() bool { return r.GeneratedName() != "" && r.hook() != "" }

func (r *Resource) hook() string {
	annotations := r.GetAnnotations()
	return cmp.Or(annotations[ArgoHookAnnotation], annotations[HelmHookAnnotation])
}
