package preview_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestInventoryMasksSecretValues(t *testing.T) {
	h, app := newHub(t), &corev1alpha1.Application{}
	h.deliverSpec(objects(config("a", "one"), "{apiVersion: v1, kind: Secret, metadata: {name: b}, stringData: {password: hunter2}}"))
	testkit.Must(t, h.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "shop"}, app))
	inventory, err := differ.Inventory(t.Context(), h.readOnly, app)
	testkit.Must(t, err)
	shown := fmt.Sprint(view.NewObjects(app, inventory, ""))
	for _, want := range []string{"3 clusters (dev, prod-1, prod-2)", "ConfigMap simulation/a", "\ndata:\n  value: one\n", "Secret simulation/b", "***"} {
		if !strings.Contains(shown, want) || strings.Contains(shown, "hunter2") {
			t.Errorf("want %q and no password in %s", want, shown)
		}
	}
}
