package space

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestIsUnordered(t *testing.T) {
	revision := &packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Name: "shop.v2", UID: "2"}}
	revision.Status.Revision = 2
	for name, test := range map[string]struct {
		release *changev1alpha1.Release
		want    bool
	}{
		"the first release":        {},
		"released by an older hub": {&changev1alpha1.Release{UID: "2"}, true},
		"found in git again":       {&changev1alpha1.Release{UID: "lost", PackageRevision: "shop.v2", Revision: 2}, true},
		"the next revision":        {&changev1alpha1.Release{UID: "1", PackageRevision: "shop.v1", Revision: 1}, false},
		"released by this hub":     {&changev1alpha1.Release{UID: "2", Ordered: true}, false},
	} {
		if got := isUnordered(&changev1alpha1.Space{Status: changev1alpha1.SpaceStatus{Release: test.release}}, revision); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestDependenciesSurviveMissingBase(t *testing.T) {
	variant := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prod"}, Spec: changev1alpha1.SpaceSpec{Upstream: "base"}}
	variant.Status.DependsOn = []corev1alpha1.ApplicationDependency{{Name: "former"}}
	base := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "base"}}
	base.Spec.Upstream, base.Spec.DependsOn = "prod", &[]corev1alpha1.ApplicationDependency{{Name: "operator"}} // the upstream cycle must terminate
	for want, r := range map[string]*Reconciler{"former": {hubClient: hubWith(t)}, "operator": {hubClient: hubWith(t, base)}} {
		got, err := r.dependenciesOf(t.Context(), variant)
		if testkit.Must(t, err); len(got) != 1 || got[0].Name != want {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}
