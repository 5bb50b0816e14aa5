package hubcheck

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane/hubchart"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// expectAs waits until the check of a user in namespace pay prints all parts, and has errors only if a part names one.
func expectAs(t *testing.T, caller *rest.Config, user User, parts ...string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		findings, err := RunAs(ctx, caller, user, "pay")
		if err != nil {
			return err
		}
		var out strings.Builder
		testkit.Must(t, findings.Print(&out))
		for _, part := range parts {
			if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), part) {
				return fmt.Errorf("%q is not in:\n%s", part, &out)
			}
		}
		if findings.Has(Error) != strings.Contains(strings.Join(parts, " "), "error gates") {
			return fmt.Errorf("unexpected errors:\n%s", &out)
		}
		return nil
	})
}

// This test is parallel so that it runs after TestInstallationSteps, which needs an empty hub.
func TestRunAsProtectedExample(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	assets, err := build.ControlPlane(ctx, nil)
	testkit.Must(t, err)
	for _, path := range []string{assets.HubCRDs(), "../../../" + chartPath + "/crds", "../../../examples/deploy/protected.yaml"} {
		objects, err := apply.Path(path)
		testkit.Must(t, err)
		testkit.Must(t, apply.Objects(ctx, config, objects))
	}
	testkit.Must(t, hubchart.Install(ctx, config, namespace, "roles.yaml"))
	admin, err := live.Connect(config)
	testkit.Must(t, err)
	for _, env := range []string{"dev", "prod"} {
		testkit.Must(t, admin.Create(ctx, &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: env + "-1", Labels: map[string]string{"env": env}}}))
	}
	developer, manager := User{"developer", []string{"developers"}}, User{"manager", []string{"release-managers"}}
	expectAs(t, config, developer, "developer can: view, publish packages, deploy, create and promote orders", "cannot: deploy Vald, approve", "no Space of namespace pay is behind a gate")

	// No hub manager runs, so the test writes its status.
	protect := func(enforced bool) {
		patch := fmt.Appendf(nil, `{"status":{"protection":{"base":"pay","stage":"prod","stages":["prod"],"gated":true,"enforced":%t}}}`, enforced)
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "pay", Name: "pay-prod"}}
		testkit.Must(t, admin.Status().Patch(ctx, space, client.RawPatch(types.MergePatchType, patch)))
	}
	protect(false)
	expectAs(t, config, developer, "error gates: Space pay-prod: its workflow is not enforced", "fix: set spec.enforceWorkflow on Space pay")
	protect(true)
	expectAs(t, config, developer, "ok gates: Space pay-prod: developer cannot bypass its gate")
	expectAs(t, config, manager, "manager can: view, approve every stage", "ok gates: Space pay-prod: manager can approve its stage")
	expectAs(t, config, User{Name: "stranger"}, "stranger has no role in namespace pay", "cannot bypass")
	expectAs(t, config, User{"root", []string{"system:masters"}},
		"can read all ManifestWorks", "warning gates: Space pay-prod: root can skip its gate", "error gates: Space pay-prod: root can write what the gate depends on",
		"root can write ManifestWorks for its cluster prod-1")

	self := rest.CopyConfig(config)
	self.Impersonate = rest.ImpersonationConfig{UserName: developer.Name, Groups: developer.Groups}
	expectAs(t, self, User{Name: developer.Name}, "developer can: view", "unknown gates: only these namespaces were checked", "cannot bypass")

	// A bypass can come from any namespace.
	other := metav1.ObjectMeta{Namespace: "kube-public", Name: "prod-clusters"}
	testkit.Must(t, admin.Create(ctx, &clusterv1beta2.ManagedClusterSetBinding{ObjectMeta: other, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: other.Name}}))
	testkit.Must(t, admin.Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: other, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "wheelwright-deployer"}, Subjects: []rbacv1.Subject{{Kind: "User", Name: developer.Name}},
	}))
	expectAs(t, config, developer, "error gates: Space pay-prod: developer can deliver from namespace kube-public, which is bound to its cluster prod-1")

	if _, err := RunAs(ctx, config, developer, "typo"); err == nil || !strings.Contains(err.Error(), "no namespace typo") {
		t.Errorf("a namespace that does not exist: %v", err)
	}
}
