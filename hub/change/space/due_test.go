package space

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// windowClient lists ChangeWindows.
type windowClient struct {
	client.Client
	windows []changev1alpha1.ChangeWindow
}

func (c windowClient) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*changev1alpha1.ChangeWindowList).Items = c.windows
	return nil
}

// A window holds removals even if it makes an exception for the order of the release, so the Space must notice when it closes.
func TestRequeueForExemptingWindow(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	r := &Reconciler{now: func() time.Time { return now }, hubClient: windowClient{windows: []changev1alpha1.ChangeWindow{
		{Spec: changev1alpha1.ChangeWindowSpec{From: &metav1.Time{Time: now.Add(time.Hour)}, Exceptions: []string{"team/fix"}}},
		{Spec: changev1alpha1.ChangeWindowSpec{From: &metav1.Time{Time: now.Add(24 * time.Hour)}}},
	}}}
	var wait time.Duration
	for _, order := range []string{"", "team/fix"} {
		if closed, err := r.closedFor(t.Context(), &changev1alpha1.Space{}, order, &wait); closed != "" || err != nil {
			t.Fatalf("order %q: closed by %q (%v)", order, closed, err)
		}
	}
	if wait != time.Hour {
		t.Errorf("the Space is reconciled after %s, want 1h", wait)
	}
}
