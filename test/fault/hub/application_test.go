package hub

import (
	"encoding/json"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// reachableClusters returns the clusters that report feedback.
func reachableClusters() []string { return simulated.Names(clusters - unreachable) }

// create creates an Application of web services, each depending on the previous one.
func create(t *testing.T, name string, targets []string, components ...string) *corev1alpha1.Application {
	t.Helper()
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	app.Spec.Placement.Clusters = targets
	for i, component := range components {
		spec := corev1alpha1.ApplicationComponent{Name: component, Type: "webservice", Properties: image("web:1")}
		if i > 0 {
			spec.DependsOn = []corev1alpha1.Dependency{{Name: components[i-1]}}
		}
		app.Spec.Components = append(app.Spec.Components, spec)
	}
	testkit.Must(t, shared.client.Create(t.Context(), app))
	return app
}

func image(image string) *runtime.RawExtension {
	return &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"image":%q}`, image)}
}

// awaitReady waits until the newest generation of an Application is healthy everywhere.
func awaitReady(t *testing.T, app *corev1alpha1.Application) {
	t.Helper()
	testkit.Until(t, waitTimeout, app.Name+" is ready", func() string {
		testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
		ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
		if ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != app.Generation {
			return pretty(app.Status.Counts) + pretty(ready)
		}
		return ""
	})
}

// worksOf returns the works of a single-component Application, by cluster.
func worksOf(t *testing.T, app *corev1alpha1.Application) map[string]metav1.PartialObjectMetadata {
	t.Helper()
	works := &metav1.PartialObjectMetadataList{}
	works.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	testkit.Must(t, shared.client.List(t.Context(), works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}))
	byCluster := map[string]metav1.PartialObjectMetadata{}
	for _, work := range works.Items {
		if _, duplicate := byCluster[work.Namespace]; duplicate {
			t.Errorf("cluster %s has several works for one component", work.Namespace)
		}
		byCluster[work.Namespace] = work
	}
	return byCluster
}

func pretty(value any) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(encoded)
}
