package integration_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestSharedDefinitionsAreAwaitedAndVerified(t *testing.T) {
	h := newHub(t)
	share := func(source string) (manifest, secret *unstructured.Unstructured) {
		t.Helper()
		component := h.component("web", "", inline("note", source), `{"text":"shared"}`)
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(component)
		testkit.Must(h.t, err)
		delete(fields, "status")
		object := &unstructured.Unstructured{Object: fields}
		object.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Component"))
		content, err := dispatch.NewSignedContent(object, corev1alpha1.GroupVersion.WithResource("components"), "definitionSnapshot")
		testkit.Must(h.t, err)
		h.sequence++
		delivery := dispatch.Delivery{Cluster: clusterName, Content: content, ShareDefinitions: true}
		return h.manifestOf(dispatch.Pack(delivery, dispatch.Terms{Ring: h.ring}, h.sequence)), h.manifestOf(dispatch.PackDefinitions(delivery))
	}
	manifest, secret := share(note)
	h.applyWork(manifest)
	h.awaitReason("web", condition.Rendered, condition.ReasonContentMissing)
	_, altered := share(note + "\n// altered\n")
	altered.SetName(secret.GetName())
	h.apply(altered)
	h.awaitReason("web", condition.Rendered, condition.ReasonContentInvalid)
	h.apply(secret)
	h.awaitHealth("web", revisionOf(manifest), true)
	if h.object("v1", "ConfigMap", "web") == nil {
		t.Fatal("the ConfigMap is not applied")
	}

	// Deletion does not need the definitions.
	testkit.Must(h.t, h.client.Delete(t.Context(), secret))
	h.restartAgent()
	h.awaitReason("web", condition.Rendered, condition.ReasonContentMissing)
	h.withdraw(manifest)
	if h.object("v1", "ConfigMap", "web") != nil {
		t.Error("the ConfigMap is left behind")
	}
}
