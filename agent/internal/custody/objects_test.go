package custody

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
)

func TestFreeNodePorts(t *testing.T) {
	desired := &unstructured.Unstructured{}
	if err := desired.UnmarshalJSON([]byte(`{"apiVersion":"v1","kind":"Service","metadata":{"namespace":"shop","name":"next"},"spec":{"ports":[{"nodePort":30080}]}}`)); err != nil {
		t.Fatal(err)
	}
	key := object.Key{Kind: "Service", Namespace: "shop", Name: "former"}
	service := func(port int32, options ...func(client.Object)) client.Object {
		return named(&corev1.Service{Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{NodePort: port}}}}, key, options...)
	}
	self := component("old")
	for name, test := range map[string]struct {
		holder       client.Object
		members      []member
		freed, waits bool
	}{
		"its own, dropped":         {holder: service(30080, ownedBy("old")), freed: true},
		"its own, wanted":          {holder: service(30080, ownedBy("old")), members: []member{component("old", wants(key))}},
		"another port":             {holder: service(30081, ownedBy("old"))},
		"retained":                 {holder: service(30080, ownedBy("old"), toRetain)},
		"without an owner":         {holder: service(30080)},
		"dropped by another":       {holder: service(30080, ownedBy("web")), members: []member{self, component("web")}, freed: true},
		"wanted by its owner":      {holder: service(30080, ownedBy("web")), members: []member{self, component("web", wants(key))}, waits: true},
		"wanted by a third":        {holder: service(30080, ownedBy("web")), members: []member{self, component("web"), component("third", wants(key))}, waits: true},
		"of a release that stays":  {holder: service(30080, inRelease), members: []member{self, component("web", deployed(key))}, waits: true},
		"of a release that leaves": {holder: service(30080, inRelease), members: []member{self, component("web", deployed(key), released)}, freed: true},
	} {
		t.Run(name, func(t *testing.T) {
			guard := newGuard(t, test.members, test.holder)
			freed, err := guard.FreeNodePorts(t.Context(), desired)
			if test.waits {
				checkVerdict(t, err, "wait: has the node port")
			} else if err != nil {
				t.Fatal(err)
			}
			gone := apierrors.IsNotFound(guard.Agent.Get(t.Context(), client.ObjectKeyFromObject(test.holder), &corev1.Service{}))
			if freed != test.freed || gone != test.freed {
				t.Errorf("freed is %t, and the Service is gone: %t", freed, gone)
			}
		})
	}
}
