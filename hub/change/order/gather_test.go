package order

import (
	"maps"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestGatherReadsOnlyRelatedObjects(t *testing.T) {
	var all []client.Object
	space := func(name, upstream, pkg, component string) {
		meta := metav1.ObjectMeta{Namespace: "team", Name: name, Labels: map[string]string{changev1alpha1.ComponentLabel: component}}
		revision := &packagev1alpha1.PackageRevision{ObjectMeta: meta}
		revision.Spec.PackageName, revision.Status.PublishTimestamp = pkg, &metav1.Time{Time: time.Now()}
		all = append(all, revision, &changev1alpha1.Space{ObjectMeta: meta, Spec: changev1alpha1.SpaceSpec{Upstream: upstream, Package: changev1alpha1.SpacePackage{Name: pkg}}})
	}
	order := func(name, base string, members ...string) *changev1alpha1.ChangeOrder {
		order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name}}
		order.Spec.Space, order.Spec.Workflow.Space, order.Status.Stages = base, "workflow", []changev1alpha1.StageStatus{{Spaces: members}}
		all = append(all, order)
		return order
	}
	space("root", "", "root", "")
	space("shop", "root", "shop", "shop")
	space("dev", "shop", "dev", "")
	space("dev-eu", "dev", "dev-eu", "")
	space("same-package", "", "dev", "")
	space("same-component", "", "same-component", "shop")
	space("moved-away", "", "moved-away", "")
	space("workflow", "", "workflow", "")
	space("other", "workflow", "other", "other")
	own := order("own", "shop", "dev", "moved-away")
	order("of-a-variant", "dev")
	order("holds-a-variant", "other", "dev-eu")
	order("x-back-0a1b2c", "other")
	order("unrelated", "other")

	scheme := runtime.NewScheme()
	testkit.Must(t, changev1alpha1.AddToScheme(scheme))
	testkit.Must(t, packagev1alpha1.AddToScheme(scheme))
	cache := fake.NewClientBuilder().WithScheme(scheme).WithObjects(all...).WithIndex(&changev1alpha1.Space{}, relationIndex, relations).
		WithIndex(&changev1alpha1.ChangeOrder{}, relationIndex, relations).WithIndex(&packagev1alpha1.PackageRevision{}, relationIndex, relations).Build()
	facts, err := Gather(t.Context(), Indexed(cache), own, time.Now())
	testkit.Must(t, err)

	want := []string{"dev", "dev-eu", "moved-away", "root", "same-component", "same-package", "shop", "workflow"}
	if got := slices.Sorted(maps.Keys(facts.Spaces)); !slices.Equal(got, want) {
		t.Errorf("Spaces = %v, want %v", got, want)
	}
	whole, err := Gather(t.Context(), cache, own, time.Now())
	testkit.Must(t, err)
	for name, space := range facts.Spaces {
		if got, want := len(facts.Revisions[space.Spec.Package]), len(whole.Revisions[space.Spec.Package]); got != want || got == 0 {
			t.Errorf("Space %s has %d revisions, want %d", name, got, want)
		}
	}
	var orders []string
	for _, order := range facts.Orders {
		orders = append(orders, order.Name)
	}
	if slices.Sort(orders); !slices.Equal(orders, []string{"holds-a-variant", "of-a-variant", "own", "x-back-0a1b2c"}) {
		t.Errorf("orders = %v", orders)
	}
}
