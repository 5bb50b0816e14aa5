package apply

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// The messages are those of real API servers.
func TestIsDenied(t *testing.T) {
	for message, want := range map[string]bool{
		`User "system:serviceaccount:shop:default" cannot delete resource "jobs" in API group "batch" in the namespace "shop"`:                    true,
		`user "system:serviceaccount:shop:default" (groups=["system:authenticated"]) is attempting to grant RBAC permissions not currently held:`: true,
		"exceeded quota: few, requested: count/jobs.batch=1, used: count/jobs.batch=1, limited: count/jobs.batch=1":                               false,
		`violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false`:                                                             false,
		"unable to create new content in namespace shop because it is being terminated":                                                           false,
		`admission webhook "guard.example.com" denied the request: user "system:serviceaccount:shop:default" cannot delete what others need`:      false,
		`ValidatingAdmissionPolicy 'guard' with binding 'guard' denied request: failed expression: !("refuse" in object.metadata.labels)`:         false,
	} {
		err := apierrors.NewForbidden(schema.GroupResource{Group: "batch", Resource: "jobs"}, "web", errors.New(message))
		if got := IsDenied(err); got != want {
			t.Errorf("got %t for %v", got, err)
		}
	}
}
