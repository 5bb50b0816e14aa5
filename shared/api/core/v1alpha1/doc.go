// Package v1alpha1 defines the core.wheelwright.dev/v1alpha1 API. Users write Applications and the definitions of
// components, traits and workflow steps on the hub. The agent works with Components, Observations and ResourceTrackers
// on a spoke. Start at Application.
//
// +kubebuilder:object:generate=true
// +groupName=core.wheelwright.dev
package v1alpha1
