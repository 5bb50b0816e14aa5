package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const unschedulable = `
parameters: {}
outputs: [{name: "workload", value: {apiVersion: "apps/v1", kind: "Deployment", spec: {
	selector: matchLabels: app: "pending"
	template: metadata: labels: app: "pending"
	template: spec: {nodeSelector: pool: "none", containers: [{name: "main", image: "web:1"}]}
}}}]
workflow: create: [
	{type: "run-job", if: context.name == "shop-job", properties: {image: "web:1", resources: requests: cpu: "100k"}},
	{type: "dispatch"},
]
`

func TestHubReportsWhyComponentIsNotHealthy(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	pending := newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": unschedulable}
	})
	app := newApplication(t, namespace, "shop", onClusters("dev-eu"),
		component("pending", pending, map[string]any{}),
		component("job", pending, map[string]any{}),
		component("denied", typ, objects(map[string]any{"apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "handler": "none"})),
		component("unresolved", typ, map[string]any{"objects": map[string]any{"fromSource": "secret/absent.key"}}),
		// The pod's reason must outlast the deadline.
		func(app *corev1alpha1.Application) { app.Spec.Components[0].ProgressDeadlineSeconds = ptr.To[int32](1) })
	for name, want := range map[string]string{
		"pending": "Unschedulable", "job": "Unschedulable", "denied": "--resource=runtimeclasses.node.k8s.io", "unresolved": "absent",
	} {
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return hasCause(ctx, app, name, want) })
	}
	current := &corev1alpha1.Application{}
	testkit.Must(t, shared.hubClient.Get(t.Context(), client.ObjectKeyFromObject(app), current))
	for _, unhealthy := range current.Status.UnhealthyComponents {
		if want := unhealthy.Component == "denied" || unhealthy.Component == "unresolved"; unhealthy.CannotApply != want {
			t.Errorf("component %s has cannotApply %v, with the cause: %s", unhealthy.Component, unhealthy.CannotApply, unhealthy.Cause)
		}
	}
	edit(t, app, setProperties("denied", objects(settings("a"))))
	awaitQueries(t, app, 3)
	remove(t, app)
	awaitQueries(t, app, 0)
}

func awaitQueries(t *testing.T, app *corev1alpha1.Application, want int) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		works := metadataOf(workv1.GroupVersion, "ManifestWork")
		if err := shared.hubClient.List(ctx, works); err != nil {
			return err
		}
		queries := slices.DeleteFunc(works.Items, func(work metav1.PartialObjectMetadata) bool {
			owner, _ := ocm.Asker(&work)
			return owner != client.ObjectKeyFromObject(app)
		})
		if len(queries) != want {
			return fmt.Errorf("%d diagnostic queries are open, want %d", len(queries), want)
		}
		return nil
	})
}
