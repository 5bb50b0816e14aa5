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

// Lock is a leader election lock. It records no events, so that a restart writes only the lease. The logs and the lease
// show the leader.
type Lock struct {
	resourcelock.LeaseLock
	// Owner lets the lease be garbage collected. It is set on creation, because a process that briefly outlives its
	// owner recreates the lease.
	Owner []metav1.OwnerReference
}

// NewLock returns the lock for a lease. Requests time out after half the renew deadline, so that one slow response does
// not lose leadership.
func NewLock(config *rest.Config, lease types.NamespacedName, deadline time.Duration) (*Lock, error) {
	config = rest.CopyConfig(config)
	config.Timeout = deadline / 2
	leases, err := coordinationv1client.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("creating the client for Lease %s: %w", lease, err)
	}
	host, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("determining the holder identity for Lease %s: %w", lease, err)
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
	_, _, err := l.Get(ctx) // Update needs the lease that Get caches
	return err
}
