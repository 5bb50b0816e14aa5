package addon

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// startAgent runs the agent of a cluster until the test ends.
func startAgent(t *testing.T, cluster string, checkInterval time.Duration) {
	t.Helper()
	agent, err := NewAgent(AgentOptions{
		HubConfig: plane.RESTConfig(), SpokeConfig: plane.RESTConfig(), ClusterName: cluster, CheckInterval: checkInterval,
	})
	testkit.Must(t, err)
	run(t, agent.Run)
}

// newLease creates the lease of an addon, renewed some time ago.
func newLease(t *testing.T, namespace, addon string, ago time.Duration) *coordinationv1.Lease {
	t.Helper()
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: addon}}
	lease.Spec.RenewTime = &metav1.MicroTime{Time: time.Now().Add(-ago)}
	testkit.Must(t, hub.Create(t.Context(), lease))
	return lease
}

// Lease events are handled immediately. The periodic check runs only once an hour here.
func TestAvailabilityFollowsLease(t *testing.T) {
	cluster := newCluster(t, "leases").Name
	testkit.Must(t, hub.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: DefaultNamespace}}))
	startAgent(t, cluster, time.Hour)
	for name, tc := range map[string]struct{ spec, status, want string }{ // namespaces
		"by-default": {want: DefaultNamespace},
		"by-spec":    {spec: "kube-public", want: "kube-public"},
		"by-status":  {spec: "kube-public", status: "kube-system", want: "kube-system"},
	} {
		t.Run(name, func(t *testing.T) {
			addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: name}}
			*installNamespace(addon) = tc.spec
			testkit.Must(t, hub.Create(t.Context(), addon))
			patchStatus(t, addon, `{"namespace":"`+tc.status+`"}`)
			awaitAvailable(t, addon, metav1.ConditionUnknown, "ManagedClusterAddOnLeaseNotFound")
			lease := newLease(t, tc.want, name, time.Hour)
			awaitAvailable(t, addon, metav1.ConditionFalse, "ManagedClusterAddOnLeaseUpdateStopped")
			lease.Spec.RenewTime = &metav1.MicroTime{Time: time.Now()}
			testkit.Must(t, hub.Update(t.Context(), lease))
			awaitAvailable(t, addon, metav1.ConditionTrue, "ManagedClusterAddOnLeaseUpdated")
			testkit.Must(t, hub.Delete(t.Context(), lease))
			awaitAvailable(t, addon, metav1.ConditionUnknown, "ManagedClusterAddOnLeaseNotFound")
		})
	}
}

// A dead agent causes no lease event, so the periodic check must detect it.
func TestLeaseExpires(t *testing.T) {
	cluster := newCluster(t, "dying").Name
	newLease(t, "default", "dying", leaseGrace-3*time.Second)
	startAgent(t, cluster, 100*time.Millisecond)
	addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: "dying"}}
	*installNamespace(addon) = "default"
	testkit.Must(t, hub.Create(t.Context(), addon))
	awaitAvailable(t, addon, metav1.ConditionFalse, "ManagedClusterAddOnLeaseUpdateStopped")
}

func TestCustomHealthCheckIsSkipped(t *testing.T) {
	cluster := newCluster(t, "customized").Name
	custom := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: "custom"}}
	testkit.Must(t, hub.Create(t.Context(), custom))
	patchStatus(t, custom, `{"healthCheck":{"mode":"Customized"}}`)
	other := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: "other"}}
	testkit.Must(t, hub.Create(t.Context(), other))
	startAgent(t, cluster, time.Millisecond)
	awaitAvailable(t, other, metav1.ConditionUnknown, "ManagedClusterAddOnLeaseNotFound")
	testkit.Must(t, hub.Get(t.Context(), client.ObjectKeyFromObject(custom), custom))
	if len(custom.Status.Conditions) > 0 {
		t.Errorf("unexpected conditions %+v", custom.Status.Conditions)
	}
}

func patchStatus(t *testing.T, addon *addonv1alpha1.ManagedClusterAddOn, status string) {
	t.Helper()
	patch := client.RawPatch(types.MergePatchType, []byte(`{"status":`+status+`}`))
	testkit.Must(t, hub.Status().Patch(t.Context(), addon, patch))
}

func awaitAvailable(t *testing.T, addon *addonv1alpha1.ManagedClusterAddOn, status metav1.ConditionStatus, reason string) {
	t.Helper()
	awaitAddon(t, addon.Namespace, addon.Name, func(addon *addonv1alpha1.ManagedClusterAddOn) error {
		return hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionAvailable, status, reason)
	})
}
