package leader

import (
	"context"
	"fmt"
	"os"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// Lock is the lease of an election. It records no events: logs and the lease itself say who leads, and a restart writes nothing else.
type Lock struct {
	resourcelock.LeaseLock
	// Owner is what the lease goes with. It has it from the beginning: a process that outlives its owner by a moment makes the lease anew.
	Owner []metav1.OwnerReference
}

// NewLock makes the lock of the lease of that name. A single slow answer must not cost the lead, so requests get half of deadline, which
// is how long a leader tries to renew.
func NewLock(config *rest.Config, lease types.NamespacedName, deadline time.Duration) (*Lock, error) {
	config = rest.CopyConfig(config)
	config.Timeout = deadline / 2
	leases, err := coordinationv1client.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("making the client of Lease %s: %w", lease, err)
	}
	host, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("finding a name for the holder of Lease %s: %w", lease, err)
	}
	return &Lock{LeaseLock: resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: lease.Namespace, Name: lease.Name},
		Client:     leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: host + "_" + string(uuid.NewUUID())},
	}}, nil
}

// Create implements resourcelock.Interface.
func (l *Lock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: l.LeaseMeta.Namespace, Name: l.LeaseMeta.Name, OwnerReferences: l.Owner},
		Spec:       resourcelock.LeaderElectionRecordToLeaseSpec(&record),
	}
	if _, err := l.Client.Leases(lease.Namespace).Create(ctx, lease, metav1.CreateOptions{}); err != nil {
		return err
	}
	_, _, err := l.Get(ctx) // an update is made of what was read
	return err
}
