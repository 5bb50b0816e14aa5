package ocm

import (
	"bytes"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/sign"
)

func TestResignRejectsEditedWorks(t *testing.T) {
	contentOf := func(object *unstructured.Unstructured) (*dispatch.Content, error) {
		return dispatch.NewObservedContent(object, schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "widgets"}, "shop")
	}
	for _, edited := range []bool{false, true} {
		h, ring := newHub(t), sign.NewRing()
		p, d := h.dispatcher(), delivery(t, "one", "")
		p.ring = func() *sign.Ring { return ring }
		var err error
		d.Content, err = contentOf(&unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "example.com/v1", "kind": "Widget", "metadata": map[string]any{"namespace": "shop", "name": "web"}, "spec": map[string]any{"size": "small"},
		}})
		if err != nil {
			t.Fatal(err)
		}
		d.Annotations = map[string]string{"kept": "yes"}
		deliver(t, p, d)
		if work := h.work(t, d); edited {
			manifest := &work.Spec.Workload.Manifests[0]
			manifest.Raw = bytes.Replace(manifest.Raw, []byte("small"), []byte("large"), 1)
			if err := h.api.Update(t.Context(), work); err != nil {
				t.Fatal(err)
			}
		}
		addon, err := p.addonOf(t.Context(), d.Cluster)
		if err != nil {
			t.Fatal(err)
		}
		addon.Status.Conditions = nil // as while the agent's work is being rewritten
		if err := h.api.Update(t.Context(), addon); err != nil {
			t.Fatal(err)
		}
		ring = ring.NextEpoch()
		for range 2 {
			if err := p.Resign(t.Context(), d.Owner, contentOf); (err != nil) != edited {
				t.Errorf("edited %t: %v", edited, err)
			}
		}
		work := h.work(t, d)
		if signed := dispatch.SigningEpochOf(work) == ring.SigningEpoch(); signed == edited || h.writes > 2 || work.Annotations["kept"] != "yes" {
			t.Errorf("edited %t: signed %t after %d writes, with annotations %v", edited, signed, h.writes, work.Annotations)
		}
	}
}
