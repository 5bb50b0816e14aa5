package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// chunked returns the Component web with one stored ConfigMap, padded to several chunks.
func (s *spoke) chunked(config string) (*corev1alpha1.Component, []chunk.Chunk) {
	content := fmt.Sprintf(`{"objects":[{"name":%q,%s"value":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":%[1]q}}}]}`, config, strings.Repeat(" ", 4<<20))
	reference, chunks, err := chunk.Split(corev1alpha1.ContentObjects, []byte(content))
	testkit.Must(s.t, err)
	component := s.component("web", "", inline("objects", rawmanifests.Template), `{"objects":{"stored":1}}`)
	component.Spec.Content = reference
	return component, chunks
}

func TestNothingChangesUntilAllChunksVerify(t *testing.T) {
	h := newHub(t)
	secret := func(piece chunk.Chunk) *unstructured.Unstructured {
		return piece.Secret(types.NamespacedName{Namespace: h.ns, Name: "web"})
	}
	wantOnly := func(want string) {
		t.Helper()
		for _, name := range []string{"first", "second"} {
			if exists := h.object("v1", "ConfigMap", name) != nil; exists != (name == want) {
				t.Fatalf("ConfigMap %s exists: %v", name, exists)
			}
		}
	}
	component, first := h.chunked("first")
	manifest := h.signed(clusterName, component)
	h.applyWork(manifest)
	for _, piece := range first {
		h.apply(secret(piece))
	}
	h.awaitHealth("web", revisionOf(manifest), true)

	component, second := h.chunked("second")
	manifest = h.signed(clusterName, component)
	h.apply(secret(second[0]))
	h.applyWork(manifest)
	h.awaitReason("web", condition.Rendered, condition.ReasonContentMissing)
	wantOnly("first")
	h.apply(secret(chunk.Chunk{Digest: second[1].Digest, Compressed: first[1].Compressed}))
	h.awaitReason("web", condition.Rendered, condition.ReasonContentInvalid)
	wantOnly("first")
	h.apply(secret(second[1]))
	if change := h.awaitHealth("web", revisionOf(manifest), true).Status.Lifecycle; !change.ParamsChanged {
		t.Errorf("new content is not an upgrade: %+v", change)
	}
	wantOnly("second")

	// Deletion needs no chunks, not even cached ones.
	testkit.Must(h.t, h.client.Delete(t.Context(), secret(second[0])))
	h.restartAgent()
	h.awaitReason("web", condition.Rendered, condition.ReasonContentMissing)
	wantOnly("second")
	h.withdraw(manifest)
	wantOnly("")
}

func TestStandaloneComponentCannotReadChunks(t *testing.T) {
	s := newSpoke(t)
	component, _ := s.chunked("first")
	s.create(component)
	s.awaitReason("web", condition.Rendered, condition.ReasonContentInvalid)
}
