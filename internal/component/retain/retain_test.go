package retain

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestRetainAnnotations(t *testing.T) {
	type marks = map[string]string
	for _, test := range []struct {
		annotations, labels marks
		want                bool
	}{
		{annotations: marks{corev1alpha1.GCStrategyAnnotation: "retain"}, want: true},
		{annotations: marks{argoOptions: "Prune=false"}, want: true},
		{annotations: marks{argoOptions: "ServerSideApply=true, Delete=false"}, want: true},
		{annotations: marks{argoOptions: "Prune=confirm"}, want: true},
		{annotations: marks{fluxPrune: "Disabled"}, want: true},
		{labels: marks{fluxPrune: "disabled"}, want: true},
		{annotations: marks{helmPolicy: "keep"}, want: true},
		{},
		{annotations: marks{argoOptions: "SkipDryRunOnMissingResource=true,PruneLast=false"}},
		{annotations: marks{fluxPrune: "enabled"}},
		{annotations: marks{helmPolicy: "keep", corev1alpha1.GCStrategyAnnotation: "delete"}},
	} {
		if got := Is(&metav1.ObjectMeta{Annotations: test.annotations, Labels: test.labels}); got != test.want {
			t.Errorf("with annotations %v and labels %v, Is returns %t", test.annotations, test.labels, got)
		}
	}
}
