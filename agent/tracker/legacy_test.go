package tracker

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSplitLedgerIsMerged(t *testing.T) {
	for name, c := range map[string]struct {
		parts   int32
		indexes []int
	}{"Whole": {3, []int{0, 1, 2}}, "PartMissing": {4, []int{0, 2, 3}}, "CountPruned": {0, []int{0, 1, 2}}} {
		t.Run(name, func(t *testing.T) {
			spokeClient := newLaggingClient(t)
			var want []corev1alpha1.TrackedResource
			for _, index := range c.indexes {
				part := &corev1alpha1.ResourceTracker{}
				part.Spec = corev1alpha1.ResourceTrackerSpec{Component: owner, Part: int32(index), Count: 1, Resources: listOf(config(fmt.Sprint(index)))}
				if part.Name = partName(owner, index); index == 0 {
					part.Name, part.Spec.Parts = Name(owner), c.parts
				}
				testkit.Must(t, spokeClient.Create(t.Context(), part))
				want = append(want, part.Spec.Resources...)
			}
			store := NewStore(spokeClient)
			ledger, err := store.Load(t.Context(), owner)
			testkit.Must(t, err)
			_, err = store.Record(t.Context(), owner, ledger, Wanted{})
			testkit.Must(t, err)
			left := &corev1alpha1.ResourceTrackerList{}
			testkit.Must(t, spokeClient.List(t.Context(), left))
			if len(left.Items) != 1 || left.Items[0].Spec.Parts != 0 || !cmp.Equal(want, left.Items[0].Spec.Resources) {
				t.Errorf("got %+v, want one tracker with %v", left.Items, want)
			}
		})
	}
}
