package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// newObjectsDefinition installs a definition that renders its objects parameter unchanged.
func newObjectsDefinition(t *testing.T) string {
	t.Helper()
	return newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": `
parameters: objects: [...{...}]
outputs: [for i, o in parameters.objects {name: "object-\(i)", value: o}]
`}
	})
}

func objects(all ...map[string]any) map[string]any {
	list := make([]any, 0, len(all))
	for _, object := range all {
		list = append(list, object)
	}
	return map[string]any{"objects": list}
}

func settings(text string) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "beside-config"}, "data": map[string]any{"step": text}}
}

// onSpoke creates an object directly on a spoke, and deletes it after the test.
func onSpoke(t *testing.T, spoke string, object client.Object) {
	t.Helper()
	if err := shared.spokeClients[spoke].Create(t.Context(), object); err != nil {
		t.Fatalf("creating %s on %s: %v", object.GetName(), spoke, err)
	}
	t.Cleanup(func() {
		if err := shared.spokeClients[spoke].Delete(context.WithoutCancel(t.Context()), object); client.IgnoreNotFound(err) != nil {
			t.Errorf("deleting %s on %s: %v", object.GetName(), spoke, err)
		}
	})
}

// The agent has no permissions for a custom kind without an aggregated ClusterRole.
func TestForbiddenKindLeavesNoLeftovers(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	group := namespace + ".example.org"
	onSpoke(t, "dev-eu", &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "gadgets." + group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group, Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "gadgets", Kind: "Gadget"},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: ptr.To(true),
				}},
			}},
		},
	})
	gadget := map[string]any{"apiVersion": group + "/v1", "kind": "Gadget", "metadata": map[string]any{"name": "first"}}

	app := newApplication(t, namespace, "gadgets", onClusters("dev-eu"), component("all", typ, objects(settings("a"))))
	awaitReady(t, app)
	edit(t, app, setProperties("all", objects(settings("a"), gadget)))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		delivered := &corev1alpha1.Component{}
		err := shared.spokeClients["dev-eu"].Get(ctx, types.NamespacedName{Namespace: namespace, Name: "gadgets-all"}, delivered)
		if err != nil {
			return err
		}
		applied := meta.FindStatusCondition(delivered.Status.Conditions, condition.Applied)
		if applied == nil || !strings.Contains(applied.Message, corev1alpha1.AggregateToAgentLabel) {
			return fmt.Errorf("the Component does not name the missing permission: %+v", applied)
		}
		return nil
	})
	edit(t, app, setProperties("all", objects(settings("b"))))
	awaitReady(t, app)
	if got, err := spokeConfig(t.Context(), "dev-eu", namespace, "beside", "step"); err != nil || got != "b" {
		t.Errorf("the ConfigMap has %q (%v) after the gadget left the spec, want b", got, err)
	}
	remove(t, app)
}

// A WaitForFirstConsumer claim is bound only after its dependent is delivered, so it must not block that.
func TestUnboundClaimDoesNotBlockConsumer(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	onSpoke(t, "dev-eu", &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: namespace}, Provisioner: "example.org/none",
		VolumeBindingMode: ptr.To(storagev1.VolumeBindingWaitForFirstConsumer),
	})
	claim := map[string]any{
		"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": map[string]any{"name": "disk"},
		"spec": map[string]any{
			"storageClassName": namespace, "accessModes": []any{"ReadWriteOnce"},
			"resources": map[string]any{"requests": map[string]any{"storage": "1Gi"}},
		},
	}
	app := newApplication(t, namespace, "lock", onClusters("dev-eu"),
		component("disk", typ, objects(claim)), component("database", typ, objects(settings("c")), "disk"))
	awaitReady(t, app)
}
