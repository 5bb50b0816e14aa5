package ocm

import (
	"context"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestTrimmingChangesNoReading(t *testing.T) {
	s := newSigning(t)
	d := s.component("shop-web", "1", "output: {}")
	s.deliver(d)
	s.answer(t, d)
	for failed := -1; failed < 3; failed++ {
		work := s.work(t, d)
		manifest := work.Status.ResourceStatus.Manifests[0].Conditions
		if failed >= 0 {
			one := []*metav1.Condition{&work.Status.Conditions[0], &manifest[0], &manifest[1]}[failed]
			one.Status, one.Message = metav1.ConditionFalse, "denied"
		}
		want, err := s.readWork(t.Context(), d, work, s.epoch())
		testkit.Must(s.t, err)
		_, err = Trim(work)
		testkit.Must(s.t, err)
		if got, err := s.readWork(t.Context(), d, work, s.epoch()); err != nil || got != want || (got.State == dispatch.Healthy) != (failed < 0) {
			t.Errorf("condition %d: got %+v, want %+v (%v)", failed, got, want, err)
		}
	}
}

func TestWorksAreListedInPagesUnlessAllAreAskedFor(t *testing.T) {
	var got metav1.ListOptions
	paged := pagedWorks(&toolscache.ListWatch{ListWithContextFunc: func(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
		got = options
		return &workv1.ManifestWorkList{Items: []workv1.ManifestWork{{Spec: workv1.ManifestWorkSpec{DeleteOption: &workv1.DeleteOption{}}}}}, nil
	}}, Trim)
	for asked, want := range map[metav1.ListOptions]metav1.ListOptions{
		{ResourceVersion: "0", Limit: 500}: {Limit: worksPerPage},
		{Continue: "next", Limit: 500}:     {Continue: "next", Limit: worksPerPage},
		{ResourceVersion: "7"}:             {ResourceVersion: "7"},
	} {
		page, err := paged.ListWithContext(t.Context(), asked)
		if err != nil || got != want || page.(*workv1.ManifestWorkList).Items[0].Spec.DeleteOption != nil {
			t.Errorf("%+v became %+v, and returned %+v (%v)", asked, got, page, err)
		}
	}
}
