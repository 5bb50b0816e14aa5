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

// answering are the clusters that are not silent.
func answering() []string { return simulated.Names(clusters - silent) }

// create makes an Application of web services, each of which depends on the one before.
func create(t *testing.T, name string, on []string, components ...string) *corev1alpha1.Application {
	t.Helper()
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	app.Spec.Placement.Clusters = on
	for i, component := range components {
		made := corev1alpha1.ApplicationComponent{Name: component, Type: "webservice", Properties: image("web:1")}
		if i > 0 {
			made.DependsOn = []corev1alpha1.Dependency{{Name: components[i-1]}}
		}
		app.Spec.Components = append(app.Spec.Components, made)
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
	testkit.Until(t, patience, app.Name+" is ready", func() string {
		testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
		ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
		if ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != app.Generation {
			return pretty(app.Status.Counts) + pretty(ready)
		}
		return ""
	})
}

// worksOf are the works of an Application's component by cluster.
func worksOf(t *testing.T, app *corev1alpha1.Application) map[string]metav1.PartialObjectMetadata {
	t.Helper()
	works := &metav1.PartialObjectMetadataList{}
	works.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	testkit.Must(t, shared.client.List(t.Context(), works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}))
	found := map[string]metav1.PartialObjectMetadata{}
	for _, work := range works.Items {
		if _, double := found[work.Namespace]; double {
			t.Errorf("cluster %s has several works for one component", work.Namespace)
		}
		found[work.Namespace] = work
	}
	return found
}

func pretty(value any) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(encoded)
}
