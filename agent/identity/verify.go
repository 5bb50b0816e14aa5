package identity

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Trust verifies that objects come from the hub.
type Trust interface {
	// Accept returns the hub's signed statement about an object. The error may be a *trust.Refusal or trust.ErrUnowned.
	Accept(ctx context.Context, claim trust.Claim) (*sign.Statement, error)
	// HasAccepted reports whether an object was accepted before.
	HasAccepted(ctx context.Context, kind string, object metav1.Object) (bool, error)
}

// ClaimsHub reports whether a Component must be signed: it has fields that only the hub sets, or OCM's work agent
// applied it. A child Component inherits its parent's identity instead.
func ClaimsHub(component *corev1alpha1.Component) bool {
	return component.Spec.Revision != "" || component.Spec.Signed != nil ||
		slices.ContainsFunc(component.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.Kind == trust.AppliedWork })
}

// Verify returns the effective spec, which for a dispatched Component is the signed one. Errors other than
// *trust.Refusal and trust.ErrUnowned are retryable.
func (f *Finder) Verify(ctx context.Context, component *corev1alpha1.Component) (corev1alpha1.ComponentSpec, error) {
	unsigned := component.Spec
	if !ClaimsHub(component) || f.Trust == nil && unsigned.Signed == nil {
		return unsigned, nil
	}
	statement, err := f.accept(ctx, component)
	if err != nil {
		return unsigned, err
	}
	signed := corev1alpha1.ComponentSpec{}
	if err := statement.DecodeSpec(&signed); err != nil {
		return unsigned, &trust.Refusal{Reason: condition.ReasonUntrusted, Message: err.Error()}
	}
	signed.Revision, signed.Signed = statement.Revision, unsigned.Signed
	return signed, nil
}

// accept returns the hub's statement. Even without verification, the envelope carries the definitions.
func (f *Finder) accept(ctx context.Context, component *corev1alpha1.Component) (*sign.Statement, error) {
	if f.Trust == nil {
		return sign.Unverified(component.Spec.Signed)
	}
	return f.Trust.Accept(ctx, trust.Claim{
		Kind: versions.Component.Kind, Object: component, Revision: component.Spec.Revision, Signed: component.Spec.Signed,
	})
}

// isFromHub reports whether the hub sent a Component directly. A revision is sufficient only if verification is
// disabled.
func (f *Finder) isFromHub(ctx context.Context, component *corev1alpha1.Component) (bool, error) {
	if component.Spec.Revision == "" {
		return false, nil
	}
	if f.Trust != nil {
		return f.Trust.HasAccepted(ctx, versions.Component.Kind, component)
	}
	_, isChild := object.OwnerOf(component.Labels)
	return !isChild, nil
}
