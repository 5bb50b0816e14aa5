package identity

import (
	"wheelwright.dev/wheelwright/agent/trust"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Request returns the request that the hub signed in an Observation, or nil if it asks something else.
func (f *Finder) Request(observation *corev1alpha1.Observation) (*corev1alpha1.ObservedRequest, error) {
	keys, verifies := f.Trust.(checker)
	if !verifies {
		return observation.Spec.Request, nil
	}
	statement, err := keys.Check(trust.Claim{Kind: "Observation", Object: observation, Revision: observation.Spec.Revision, Signed: observation.Spec.Signed})
	if err != nil {
		return nil, err
	}
	var signed corev1alpha1.ObservationSpec
	err = statement.DecodeSpec(&signed)
	return signed.Request, err
}
