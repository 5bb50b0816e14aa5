package component

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestExplainReleaseNamesCommand(t *testing.T) {
	nested := identity.Identity{Dispatched: true, Root: types.NamespacedName{Namespace: "shop", Name: "parent"}}
	for name, tc := range map[string]struct {
		identity    identity.Identity
		failedTests bool
		command     string
	}{
		"failed tests":      {nested, true, "wheel rollout retry component/parent -n shop on the hub"},
		"a manual rollback": {nested, false, "wheel rollout workflow restart component/parent -n shop --clusters eu on the hub"},
		"without a hub":     {identity.Identity{}, true, "wheel workflow restart component db -n shop"},
	} {
		component := &corev1alpha1.Component{}
		component.Namespace, component.Name = "shop", "db"
		p := newPass(component, component.CreationTimestamp.Time)
		p.identity, p.cluster = tc.identity, "eu"
		verdict := (&Reconciler{}).explainRelease(t.Context(), p, helm.Problem{Verdict: health.Verdict{Message: "Broken."}, NeedsDeploy: true, TestsFailed: tc.failedTests})
		if want := "Broken; to deploy it again, run " + tc.command + "."; verdict.Message != want {
			t.Errorf("%s: got %q, want %q", name, verdict.Message, want)
		}
	}
}
