package secrets

import (
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestCopiesUseRequestingAccounts(t *testing.T) {
	dev := sets.New("dev")
	plans := decide(state{
		listers: map[string]lister{
			"a": {selects: dev, account: "team", namespaces: []string{"web", "jobs"}}, "b": {selects: dev, account: "ci", namespaces: []string{"jobs"}, restart: true},
			"admin": {selects: dev}, "elsewhere": {selects: sets.New("prod"), namespaces: []string{"other"}},
		},
		users: map[string][]user{"dev": {{application: "a"}, {application: "a"}, {application: "b"}, {application: "admin"}, {application: "elsewhere"}}},
	})
	want := []corev1alpha1.SecretCopy{
		{Namespace: "jobs", ServiceAccountNames: []string{"ci", "team"}, RestartWorkloads: true}, {Namespace: "web", ServiceAccountNames: []string{"team"}},
	}
	if got := plans[0].copies; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
