package preview_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// forbid makes List return Forbidden for the given kinds.
func (h *hub) forbid(lists ...client.ObjectList) {
	h.readOnly = interceptor.NewClient(h.readOnly, interceptor.Funcs{
		List: func(ctx context.Context, next client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			if slices.ContainsFunc(lists, func(other client.ObjectList) bool { return reflect.TypeOf(other) == reflect.TypeOf(list) }) {
				return apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no role allows it"))
			}
			return next.List(ctx, list, options...)
		},
	})
}

// summarize reports the works in the status of the Application shop. One cluster has content that no revision yields.
func (h *hub) summarize(unknownCluster string) {
	works, all := &workv1.ManifestWorkList{}, []deliveries.Work(nil)
	testkit.Must(h, h.List(h.Context(), works, client.MatchingLabels{dispatch.OwnerUIDLabel: "shop"}))
	for _, work := range works.Items {
		hash := work.Annotations[dispatch.ContentHashAnnotation]
		if work.Namespace == unknownCluster {
			hash = "v1:other"
		}
		all = append(all, deliveries.Work{Cluster: work.Namespace, Source: deliveries.Source{FullName: "shop-all", Revision: 1}, Hash: hash})
	}
	h.setStatus(corev1alpha1.ApplicationStatus{ObservedGeneration: 1, Deliveries: deliveries.Summarize(all)})
}

func (h *hub) setStatus(status corev1alpha1.ApplicationStatus) {
	app := &corev1alpha1.Application{}
	testkit.Must(h, h.Get(h.Context(), client.ObjectKey{Namespace: namespace, Name: "shop"}, app))
	app.Status = status
	testkit.Must(h, h.Update(h.Context(), app))
}

func TestTenantWorkOnlyContentIsUnknown(t *testing.T) {
	h := newHub(t)
	h.deliverSpec(objects(config("a", "one")))
	h.summarize("prod-2")
	h.forbid(&workv1.ManifestWorkList{})
	h.want(h.diff(shop(objects(config("a", "two")))), "Unknown:\n  1 cluster (prod-2): component shop-all is not compared", "only in ManifestWorks",
		"=== 2 clusters (dev, prod-1)", "-  value: one\n+  value: two", "1 cluster (prod-2): 1 unknown", "!to create")
	h.want(h.diff(shop(objects(config("a", "one"))+", placement: {clusters: [dev, prod-1]}")), "(prod-2): no longer selected, 1 unknown", "(dev, prod-1): no changes")
}

func TestTenantErrorHints(t *testing.T) {
	h := newHub(t)
	h.deliverSpec(objects(config("a", "one")))
	fails := func(want string) {
		t.Helper()
		if _, err := differ.Objects(t.Context(), h.readOnly, namespace, h.decode(shop(objects(config("a", "two"))))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	h.forbid(&workv1.ManifestWorkList{})
	h.setStatus(corev1alpha1.ApplicationStatus{ObservedGeneration: 1})
	fails("must upgrade the hub")
	h.summarize("")
	h.forbid(&clusterv1.ManagedClusterList{})
	fails("wheelwright-fleet-viewer")
}
