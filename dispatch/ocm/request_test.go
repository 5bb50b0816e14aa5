package ocm

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestRequestRequiresReachableCapableAgent(t *testing.T) {
	h, from := newHub(t), types.NamespacedName{Namespace: "shop", Name: "retry"}
	dispatcher, request := h.dispatcher(), corev1alpha1.ObservedRequest{ID: "id"}
	send := func(claim string, available metav1.ConditionStatus) Reply {
		t.Helper()
		cluster := &clusterv1.ManagedCluster{}
		testkit.Must(t, h.api.Get(t.Context(), types.NamespacedName{Name: "dev-eu"}, cluster))
		cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: claim}}
		cluster.Status.Conditions[0].Status = available
		testkit.Must(t, h.api.Update(t.Context(), cluster))
		reply, err := dispatcher.Request(t.Context(), from, "dev-eu", corev1alpha1.ObservedComponent{Namespace: "shop", Name: "db"}, request)
		testkit.Must(t, err)
		return reply
	}
	if got := send(capability.Handover, metav1.ConditionTrue); !strings.Contains(got.Refusal, "upgrade the agent") || h.writes != 0 {
		t.Errorf("an old agent: got %+v after %d writes", got, h.writes)
	}
	if got := send(capability.Claim(), metav1.ConditionUnknown); got.Unreachable == "" || got.Refusal != "" || h.writes != 0 {
		t.Errorf("an unavailable cluster: got %+v after %d writes", got, h.writes)
	}
	send(capability.Claim(), metav1.ConditionTrue)
	if got := send(capability.Claim(), metav1.ConditionTrue); got != (Reply{}) || h.writes != 1 {
		t.Errorf("a cluster that has returned: got %+v after %d writes", got, h.writes)
	}
	works, err := dispatcher.RequestQueries(t.Context(), from)
	if _, found := works[RequestQuery{"id", "dev-eu", "db"}]; !found || len(works) != 1 {
		t.Errorf("got the works %v, %v", works, err)
	}
	request.Action = corev1alpha1.ActionPauseDriftRepair
	if got := send(capability.Requests, metav1.ConditionTrue); !strings.Contains(got.Refusal, capability.DriftPause) || h.writes != 1 {
		t.Errorf("an agent that cannot pause drift repair: got %+v after %d writes", got, h.writes)
	}
}
