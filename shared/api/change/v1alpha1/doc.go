// Package v1alpha1 defines the API for promoting changes through a fleet. Start at Space, a variant of a component, and
// ChangeOrder, which promotes a change between Spaces. ChangeWindow limits when Spaces change, and ChangeRecord is the
// audit log.
//
// +kubebuilder:object:generate=true
// +groupName=change.wheelwright.dev
package v1alpha1
