package leader

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// The garbage collector deletes the lease when the addon is removed. If the holder recreates it, it must have its owner
// reference again.
func TestRecreatedLeaseKeepsOwner(t *testing.T) {
	leases := fake.NewClientset().CoordinationV1()
	lock := &Lock{
		LeaseLock: resourcelock.LeaseLock{LeaseMeta: metav1.ObjectMeta{Namespace: "system", Name: "agent"}, Client: leases},
		Owner:     []metav1.OwnerReference{{APIVersion: "v1", Kind: "ServiceAccount", Name: "agent", UID: "1"}},
	}
	for _, holder := range []string{"first", "second"} {
		if err := lock.Create(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: holder}); err != nil {
			t.Fatal(err)
		}
		if err := lock.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: holder + " again"}); err != nil {
			t.Fatal(err)
		}
		lease, err := leases.Leases("system").Get(t.Context(), "agent", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if *lease.Spec.HolderIdentity != holder+" again" || len(lease.OwnerReferences) != 1 {
			t.Errorf("holder %s: lease = %+v", holder, lease)
		}
		if err := leases.Leases("system").Delete(t.Context(), "agent", metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
	}
}
