package source

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHubTargetIgnoresVariantParts(t *testing.T) {
	for _, targetsHub := range []bool{false, true} {
		base := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Name: "fleet"}, Spec: changev1alpha1.SpaceSpec{Target: &corev1alpha1.ApplicationPlacement{Hub: targetsHub}}}
		variant := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Name: "other"}, Spec: changev1alpha1.SpaceSpec{
			Upstream: "fleet", CloneUpstream: true, Path: "unreviewed", Target: &corev1alpha1.ApplicationPlacement{},
		}}
		f := &facts{space: base, spaces: map[string]*changev1alpha1.Space{"fleet": base, "other": variant}}
		if parts := f.parts(); (parts == nil) != targetsHub {
			t.Errorf("with target.hub %t, the commit is read for %v", targetsHub, parts)
		}
	}
}
