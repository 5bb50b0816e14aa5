package deploy

import (
	"slices"
	"testing"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestDescribeRollout(t *testing.T) {
	for name, tc := range map[string]struct {
		state rollouts.State
		want  []string
	}{
		"not processed yet": {rollouts.State{IsRoutine: true, Message: "waits for the hub"}, nil},
		"in progress": {
			rollouts.State{IsRoutine: true, Message: "revision 1: run wheel why", Healthy: 1, Clusters: 2, Details: []string{"web on a: ImagePullBackOff"}},
			[]string{"shop: revision 7 is healthy on 1 of 2 clusters", "shop: web on a: ImagePullBackOff"},
		},
		"failed": {rollouts.State{Outcome: rollouts.Failed, Message: "it failed on a", Clusters: 2}, []string{"Application shop-manifests: it failed on a"}},
	} {
		if got := describe("shop-manifests", "shop", 7, tc.state); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestDescribeOrderStages(t *testing.T) {
	order := &v1alpha1.ChangeOrder{}
	order.Status.Stages = []v1alpha1.StageStatus{
		{Name: "review", Taken: 1}, {Name: "dev", Taken: 1, Clusters: v1alpha1.ClusterCounts{Desired: 2, Healthy: 1}}, {Name: "prod", Clusters: v1alpha1.ClusterCounts{Desired: 9}},
	}
	if got, want := describeOrder(order)[1:], []string{"review: updated", "dev: healthy on 1 of 2 clusters", "prod: waiting"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
