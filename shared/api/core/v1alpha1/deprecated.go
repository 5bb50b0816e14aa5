package v1alpha1

// LifecycleEvent is the name that LifecycleChange had in the first release.
//
// Deprecated: use LifecycleChange.
// +kubebuilder:object:generate=false
type LifecycleEvent = LifecycleChange

// Types of a LifecycleEvent.
//
// Deprecated: use ChangeCreate and ChangeUpgrade.
const (
	EventCreate  = ChangeCreate
	EventUpgrade = ChangeUpgrade
)
