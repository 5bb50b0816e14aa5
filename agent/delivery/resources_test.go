package delivery

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// configObject returns a resolved ConfigMap with a policy.
func configObject(name string, policy apply.Policy) apply.Object {
	obj := &unstructured.Unstructured{Object: map[string]any{}}
	obj.SetAPIVersion("v1")
	obj.SetKind("ConfigMap")
	obj.SetNamespace("shop")
	obj.SetName(name)
	return apply.Object{Output: cue.Output{Name: name, Object: obj}, Key: object.KeyOf(obj), Policy: policy}
}

func configResource(name string) corev1alpha1.TrackedResource {
	return corev1alpha1.TrackedResource{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name}
}

func emptyDelivery() *Delivery { return &Delivery{Deliverer: &Deliverer{Hasher: keyedhash.New(nil)}} }

func TestResourcesOf(t *testing.T) {
	past := configObject("past", apply.Policy{Once: true})
	past.Applied = true
	objects := []apply.Object{
		configObject("plain", apply.Policy{}), past, configObject("retained", apply.Policy{Retain: true}),
		configObject("read", apply.Policy{Ownership: corev1alpha1.OwnershipReadOnly}),
	}
	want := []corev1alpha1.TrackedResource{configResource("plain"), configResource("past"), configResource("retained")}
	want[1].Applied, want[2].Retain = true, true
	if diff := cmp.Diff(want, emptyDelivery().resourcesOf(objects)); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

func TestMarkApplied(t *testing.T) {
	once, failed, always := configObject("once", apply.Policy{Once: true}), configObject("failed", apply.Policy{Once: true}), configObject("always", apply.Policy{})
	written := configObject("written", apply.Policy{Once: true})
	objects := []apply.Object{once, written, failed, always}
	wanted := tracker.Wanted{Resources: emptyDelivery().resourcesOf(objects)}
	markApplied(&wanted, objects, []apply.State{{Output: once.Output}, {Output: written.Output, Written: true}, {Output: always.Output}})
	want := tracker.Wanted{
		Resources: []corev1alpha1.TrackedResource{
			configResource("once"), configResource("written"), configResource("failed"), configResource("always"),
		},
		Applied: map[object.Key]bool{written.Key: true, always.Key: true},
	}
	want.Resources[0].Applied, want.Resources[1].Applied = true, true
	if diff := cmp.Diff(want, wanted); diff != "" {
		t.Errorf("tracker entries (-want +got):\n%s", diff)
	}
	ledger := &tracker.Ledger{Resources: wanted.Resources}
	for _, tc := range []struct {
		ledger *tracker.Ledger
		key    object.Key
		want   bool
	}{{ledger, once.Key, true}, {ledger, failed.Key, false}, {nil, once.Key, false}} {
		if got := (&Delivery{ledger: tc.ledger}).wasApplied(tc.key); got != tc.want {
			t.Errorf("%s was applied: got %v, want %v", tc.key, got, tc.want)
		}
	}
}
