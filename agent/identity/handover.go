package identity

import (
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// checker verifies a signature without recording it. *trust.Trust implements it.
type checker interface {
	Check(claim trust.Claim) (*sign.Statement, error)
}

// Handover returns the hub's handover statement about a Component, which is empty if there is none.
func (f *Finder) Handover(component *corev1alpha1.Component) (handover.Statement, error) {
	annotation := component.Annotations[handover.Annotation]
	if annotation == "" || component.Spec.Revision == "" {
		return handover.Statement{}, nil
	}
	return handover.Open(annotation, func(envelope *corev1alpha1.Envelope) (*sign.Statement, error) {
		keys, verifies := f.Trust.(checker)
		if !verifies || component.DeletionTimestamp != nil { // it is never re-signed, and can now only delay the deletion
			return sign.Unverified(envelope)
		}
		return keys.Check(trust.Claim{Kind: handover.Kind, Object: component, Revision: component.Spec.Revision, Signed: envelope})
	})
}
