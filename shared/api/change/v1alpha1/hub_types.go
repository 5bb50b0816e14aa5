package v1alpha1

import "path"

const (
	// AppliedLabel has the value "true" on each object that a Space with target.hub manages.
	AppliedLabel = "change.wheelwright.dev/applied"
	// AppliedByAnnotation is on the same objects, with the namespace and name of that Space.
	AppliedByAnnotation = "change.wheelwright.dev/applied-by"
	// AppliedKeysAnnotation is on the same objects. It names the object itself, and the labels and annotations that came from git.
	AppliedKeysAnnotation = "change.wheelwright.dev/applied-keys"
)

// HubStatus is the state of a Space with target.hub.
type HubStatus struct {
	// objects of the release, in the order in which they are applied.
	// +listType=atomic
	// +optional
	Objects []HubObject `json:"objects,omitempty"`
	// lastHandledFetch is the status.git.lastHandledFetch that the conditions have caught up with.
	// +optional
	LastHandledFetch string `json:"lastHandledFetch,omitempty"`
}

// HubObject names an object on the hub.
type HubObject struct {
	Kind string `json:"kind"`
	// +optional
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns KIND/NAME or KIND/NAMESPACE/NAME.
func (o HubObject) String() string { return path.Join(o.Kind, o.Namespace, o.Name) }

// TargetsHub reports whether the Space applies its objects to the hub itself.
func (s *Space) TargetsHub() bool { return s.Spec.Target != nil && s.Spec.Target.Hub }
