package e2e

import (
	"context"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// annotateCluster sets an annotation of a ManagedCluster until the test ends.
func annotateCluster(t *testing.T, name, key, value string) {
	t.Helper()
	patch := func(encoded string) {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
		body := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, key, encoded)
		if err := shared.hubClient.Patch(context.WithoutCancel(t.Context()), cluster, client.RawPatch(types.MergePatchType, body)); err != nil {
			t.Error(err)
		}
	}
	patch(fmt.Sprintf("%q", value))
	t.Cleanup(func() { patch("null") })
}

func TestPerClusterValues(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	typ := newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": `parameters: zone: string
outputs: [{name: "config", value: {
	apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-config", data: n: "\(context.cluster).\(parameters.zone)"
}}]`}
	})
	key := "example.com/" + namespace
	annotateCluster(t, "dev-eu", key, "one")
	app := newApplication(t, namespace, "shop", component("a", typ, map[string]any{"zone": map[string]any{"fromCluster": map[string]any{"annotation": key}}}))
	awaitValues(t, "dev-eu", namespace, map[string]string{"shop-a": "dev-eu.one"})
	wantMessage(t, awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, condition.ReasonClusterValueMissing).Message, "prod-eu", key)

	annotateCluster(t, "prod-eu", key, "two")
	awaitValues(t, "prod-eu", namespace, map[string]string{"shop-a": "prod-eu.two"})

	edit(t, app, func(app *corev1alpha1.Application) {
		app.Spec.Overrides = []corev1alpha1.Override{{
			Clusters: []string{"prod-eu"}, Components: []corev1alpha1.ComponentOverride{{Name: "a", Properties: raw(map[string]any{"zone": "own"})}},
		}}
	})
	awaitValues(t, "prod-eu", namespace, map[string]string{"shop-a": "prod-eu.own"})
	awaitReady(t, app)
}
