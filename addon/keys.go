package addon

import (
	"context"
	"fmt"
	"time"

	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

// agentWorkSize is an upper bound for the manifests of the agent's work, which carries the keys.
const agentWorkSize = 96 << 10

// Budget limits what a key rotation adds to etcd. ocm.Dispatcher implements it.
type Budget interface {
	// ReserveForRotation returns zero if manifests of this size may be written now, and otherwise how long to wait.
	ReserveForRotation(size int) time.Duration
}

// keyUpdates triggers rewrites of the agents' works after the keys have changed.
type keyUpdates struct {
	keys    Keys
	budget  Budget
	trigger func(cluster string)
	pending []string
}

// queueAll queues all clusters that have the addon.
func (u *keyUpdates) queueAll(ctx context.Context, hubReader client.Reader) error {
	addons := &addonv1alpha1.ManagedClusterAddOnList{}
	if err := hubReader.List(ctx, addons); err != nil {
		return fmt.Errorf("listing the clusters that need other keys: %w", err)
	}
	u.pending = nil
	for i := range addons.Items {
		if addons.Items[i].Name == dispatch.AddonName {
			u.pending = append(u.pending, addons.Items[i].Namespace)
		}
	}
	return nil
}

// send triggers as many pending clusters as the budget allows, and returns how long the others have to wait. A new epoch is not paced,
// since it follows a restore or a leak.
func (u *keyUpdates) send() time.Duration {
	ring := u.keys.Ring()
	paced := u.budget != nil && ring.Epoch != ring.Version
	for ; len(u.pending) > 0; u.pending = u.pending[1:] {
		if paced {
			if wait := u.budget.ReserveForRotation(agentWorkSize); wait > 0 {
				return wait
			}
		}
		u.trigger(u.pending[0])
	}
	return 0
}
