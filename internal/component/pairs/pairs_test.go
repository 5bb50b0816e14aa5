package pairs

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestJoin(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "frontend", FullName: "shop-web"}, {Name: "db"}}
	app.Status.UnhealthyComponents = []corev1alpha1.ComponentReading{{Component: "frontend", Cluster: "a"}, {Component: "db", Cluster: "b"}}
	work := func(cluster, name string) *workv1.ManifestWork {
		return &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Annotations: map[string]string{dispatch.ObjectAnnotation: "Component shop/" + name}}}
	}
	var got []string
	for _, pair := range Join(app, []*workv1.ManifestWork{work("b", "shop-web"), work("a", "shop-web"), work("a", "shop-db")}) {
		got = append(got, fmt.Sprintf("%s/%s work=%t feedback=%t", pair.Component, pair.Cluster, pair.Work != nil, pair.Reading != nil))
	}
	want := []string{"db/a work=true feedback=false", "db/b work=false feedback=true", "frontend/a work=true feedback=true", "frontend/b work=true feedback=false"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
