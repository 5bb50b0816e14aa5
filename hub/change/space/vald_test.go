package space

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestValdInRestrictedNamespaces(t *testing.T) {
	hubClient := fake.NewClientBuilder().WithObjects(
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "team"}},
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "platform", Labels: map[string]string{corev1alpha1.AgentRightsLabel: "true"}}},
	).Build()
	for name, c := range map[string]struct {
		target, annotation, released string
		restricts, refused           bool
	}{
		"unrestricted hub":     {target: "team"},
		"restricted namespace": {target: "team", released: "Application", restricts: true, refused: true},
		"exempt namespace":     {target: "platform", restricts: true},
		"annotated":            {target: "team", annotation: "true", restricts: true},
		"already released":     {target: "team", released: "ValdOperatorRelease", restricts: true},
	} {
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "platform", Annotations: map[string]string{changev1alpha1.AllowValdAnnotation: c.annotation}}}
		space.Spec.TargetNamespace, space.Status.Objects = c.target, []changev1alpha1.ReleasedObject{{Kind: c.released}}
		err := (&Reconciler{hubClient: hubClient, restrictsApplications: c.restricts}).admitVald(t.Context(), space)
		if (err != nil) != c.refused || errors.As(err, new(*refusal)) != c.refused {
			t.Errorf("%s: got %v, want refused to be %t", name, err, c.refused)
		}
	}
}
