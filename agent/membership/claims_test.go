package membership

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/version"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// newClaims returns Claims for a fake cluster with the agent installed.
func newClaims(t *testing.T, objects ...client.Object) *Claims {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clusterv1alpha1.Install(scheme), rbacv1.AddToScheme(scheme), corev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	objects = append(objects, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "wheelwright-agent-membership", UID: "installed"}})
	spokeClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
	return &Claims{spokeClient: spokeClient, spokeReader: spokeClient}
}

// A claim that outlived its agent would go stale. Existing claims without an owner get one.
func TestClaimsAreOwnedByAgentRole(t *testing.T) {
	for _, name := range []string{version.ClaimName, nodepool.ClaimName, capability.ClaimName} {
		value := map[string]string{version.ClaimName: version.Version, nodepool.ClaimName: none, capability.ClaimName: capability.Claim()}[name]
		before := &clusterv1alpha1.ClusterClaim{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: clusterv1alpha1.ClusterClaimSpec{Value: value}}
		for scenario, claims := range map[string]*Claims{"new": newClaims(t), "existing": newClaims(t, before)} {
			if _, err := claims.Reconcile(t.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Name: name}}); err != nil {
				t.Fatal(err)
			}
			claim := &clusterv1alpha1.ClusterClaim{}
			if err := claims.spokeClient.Get(t.Context(), types.NamespacedName{Name: name}, claim); err != nil {
				t.Fatal(err)
			}
			if owners := claim.OwnerReferences; claim.Spec.Value != value || len(owners) != 1 || owners[0].Kind != "ClusterRole" || owners[0].UID != "installed" {
				t.Errorf("%s (%s): got value %q, owners %+v", name, scenario, claim.Spec.Value, owners)
			}
		}
	}
}

// An upgraded agent updates the claim.
func TestVersionClaim(t *testing.T) {
	claims := newClaims(t)
	name := types.NamespacedName{Name: version.ClaimName}
	before := version.Version
	defer func() { version.Version = before }()
	for _, version.Version = range []string{"v0.1.0", "v0.2.0"} {
		if _, err := claims.Reconcile(t.Context(), reconcile.Request{NamespacedName: name}); err != nil {
			t.Fatal(err)
		}
		claim := &clusterv1alpha1.ClusterClaim{}
		if err := claims.spokeClient.Get(t.Context(), name, claim); err != nil || claim.Spec.Value != version.Version {
			t.Errorf("%s claims to be %q, %v", version.Version, claim.Spec.Value, err)
		}
	}
}
