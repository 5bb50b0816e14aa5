package membership

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// OCM considers an addon unavailable if its lease was not renewed for five minutes.
const (
	renewInterval = time.Minute
	renewJitter   = 0.25
	retryInterval = 5 * time.Second
)

// Lease renews the addon's liveness lease. It runs on the leader after the caches have synced, so a renewal implies
// that Components are being reconciled. addon-framework's updater is not used because it outlives its context.
type Lease struct {
	// SpokeClient reads live and writes.
	SpokeClient client.Client
	// Name is the addon's name, in the namespace where OCM expects the lease.
	Name types.NamespacedName
	// Owner holds the owner references of the lease.
	Owner []metav1.OwnerReference
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Lease) NeedLeaderElection() bool { return true }

// Start renews the lease until ctx is done.
func (l *Lease) Start(ctx context.Context) error {
	for {
		pause := wait.Jitter(renewInterval, renewJitter)
		if err := l.renew(ctx); err != nil && ctx.Err() == nil {
			ctrl.LoggerFrom(ctx).Error(err, "Cannot renew the lease that shows OCM that the agent is alive; retrying")
			pause = retryInterval
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
}

func (l *Lease) renew(ctx context.Context) error {
	lease := &coordinationv1.Lease{}
	err := l.SpokeClient.Get(ctx, l.Name, lease)
	now, seconds := metav1.NowMicro(), int32(renewInterval/time.Second)
	if apierrors.IsNotFound(err) {
		lease = &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: l.Name.Namespace, Name: l.Name.Name, OwnerReferences: l.Owner},
			Spec:       coordinationv1.LeaseSpec{LeaseDurationSeconds: &seconds, RenewTime: &now},
		}
		err = l.SpokeClient.Create(ctx, lease)
	} else if err == nil {
		lease.Spec.RenewTime = &now
		err = l.SpokeClient.Update(ctx, lease)
	}
	if err != nil {
		return fmt.Errorf("renewing Lease %s: %w", l.Name, err)
	}
	return nil
}
