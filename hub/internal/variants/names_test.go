package variants

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

func TestFullNamesAreFoundByDependents(t *testing.T) {
	for _, tc := range []struct {
		fullName  string
		dependsOn []corev1alpha1.Dependency
		isRefused bool
	}{
		{fullName: "shop-db"},
		{fullName: "postgres.main", dependsOn: []corev1alpha1.Dependency{{Name: "database"}}},
		{fullName: "postgres", isRefused: true},
		{fullName: "shop-web", isRefused: true},
	} {
		properties := `{"hosts":[{"fromDependency":"database.host"}],"port":{"fromDependency":{"component":"database","path":"port"}}}`
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
		app.Spec.Components = []corev1alpha1.ApplicationComponent{
			{Name: "database", FullName: tc.fullName},
			{Name: "web", DependsOn: tc.dependsOn, Properties: &runtime.RawExtension{Raw: []byte(properties)}},
		}
		if problems := CheckNames(app); len(problems) > 0 != tc.isRefused {
			t.Errorf("fullName %s: the problems are %v", tc.fullName, problems)
		}
		web := NewComponent(app, app.Spec.Components[1], nil)
		names := directive.Dependencies(web.Spec.Properties.Raw)
		if !tc.isRefused && (len(names) != 1 || directive.ComponentOf(web, names[0]) != tc.fullName) {
			t.Errorf("fullName %s: the agent would look for %q", tc.fullName, names)
		}
	}
}
