// Package v1 defines ValdOperatorRelease (vald.vdaas.org/v1), from which the hub generates a ValdRelease for each cluster. It accepts
// every object that Vald's own CRD accepts. Start with ValdOperatorReleaseSpec.
//
// +kubebuilder:object:generate=true
// +groupName=vald.vdaas.org
package v1
