// Package v1alpha1 defines the API for configuration packages on the hub. Start at PackageRevision, which belongs to a
// Repository, and keeps its files in a PackageRevisionResources. Fields that also exist in Porch have the same names.
//
// +kubebuilder:object:generate=true
// +groupName=package.wheelwright.dev
package v1alpha1
