package dashboard_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// The Application has the status of an earlier release, without deliveries.
func TestPagesWithoutManifestWorkAccess(t *testing.T) {
	asAdmin, asTenant := open(t, hub(t)), open(t, interceptor.NewClient(hub(t), interceptor.Funcs{
		List: func(ctx context.Context, next client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			if _, isWorks := list.(*workv1.ManifestWorkList); isWorks {
				return apierrors.NewForbidden(workv1.Resource("manifestworks"), "", errors.New("no role allows it"))
			}
			return next.List(ctx, list, options...)
		},
	}))
	for path, want := range map[string]string{
		"/":                       "What ValdOperatorReleases have delivered",
		"/clusters/eu-1":          "The times in the column Since",
		"/applications/team/shop": "must upgrade the hub",
		"/vald/team/search":       "0 of 0 clusters are ready",
	} {
		if page := asTenant(http.MethodGet, path, nil); page.Code != http.StatusOK || !strings.Contains(page.Body.String(), want) {
			t.Errorf("%s: want %q in: %s", path, want, page.Body)
		}
		if page := asAdmin(http.MethodGet, path, nil); page.Code != http.StatusOK || strings.Contains(page.Body.String(), "ManifestWorks") {
			t.Errorf("%s: the administrator sees: %s", path, page.Body)
		}
	}
	if admin, tenant := asAdmin(http.MethodGet, "/deployments", nil), asTenant(http.MethodGet, "/deployments", nil); admin.Body.String() != tenant.Body.String() {
		t.Errorf("the matrix depends on ManifestWorks: %s", tenant.Body)
	}
}
