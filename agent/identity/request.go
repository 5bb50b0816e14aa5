package identity

import (
	"wheelwright.dev/wheelwright/agent/trust"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Request returns the request that the hub signed in an Observation, or nil if it has none.
func (f *Finder) Request(observation *corev1alpha1.Observation) (*corev1alpha1.ObservedRequest, error) {
	signed, err := f.Question(observation)
	return signed.Request, err
}

// Question returns the spec that the hub signed in an Observation.
func (f *Finder) Question(observation *corev1alpha1.Observation) (signed corev1alpha1.ObservationSpec, err error) {
	keys, verifies := f.Trust.(checker)
	if !verifies {
		return observation.Spec, nil
	}
	statement, err := keys.Check(trust.Claim{Kind: "Observation", Object: observation, Revision: observation.Spec.Revision, Signed: observation.Spec.Signed})
	if err == nil {
		err = statement.DecodeSpec(&signed)
	}
	return signed, err
}
