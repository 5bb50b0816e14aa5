package change_test

import (
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestValdSpaceRequiresPermission(t *testing.T) {
	team := newTeam(t)
	carol := team.newUser("carol",
		rbacv1.PolicyRule{APIGroups: []string{"change.wheelwright.dev"}, Resources: []string{"spaces"}, Verbs: []string{"*"}},
		rbacv1.PolicyRule{APIGroups: []string{"core.wheelwright.dev"}, Resources: []string{"applications"}, Verbs: []string{"create"}})
	space := &changev1alpha1.Space{ObjectMeta: team.named("search")}
	space.Spec.Package = changev1alpha1.SpacePackage{Repository: "shop", Name: "search"}
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{"a"}}
	testkit.Must(t, carol.Client.Create(t.Context(), space))

	allow := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"`+changev1alpha1.AllowValdAnnotation+`":"true"}}}`))
	move := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"target":{"clusters":["b"]}}}`))
	for _, patch := range []client.Patch{allow, move} {
		if err := carol.Client.Patch(t.Context(), space, patch); err == nil || !strings.Contains(err.Error(), "permission to create ValdOperatorReleases") {
			t.Errorf("without the permission: %v", err)
		}
		testkit.Must(t, team.alice.Client.Patch(t.Context(), space, patch))
	}
}
