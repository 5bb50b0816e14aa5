package main

import (
	"flag"
	"fmt"
	"os"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/membership"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
)

// member holds the agent's fleet membership settings.
type member struct {
	clusterName    string
	leaseNamespace string
	unsigned       bool
}

func (m *member) bind(set *flag.FlagSet) {
	set.StringVar(&m.clusterName, "cluster-name", "", "Name of this cluster's ManagedCluster on the hub.")
	set.StringVar(&m.leaseNamespace, "addon-lease-namespace", "",
		"Namespace of the addon's lease. If empty, the agent runs without a hub.")
	set.BoolVar(&m.unsigned, "accept-unsigned", false,
		"Trust every object with a spec.revision, without a signature. Anyone who can write Components then has the agent's permissions.")
}

// trust returns nil if signatures are not required.
func (m *member) trust(spokeClient client.Client, owner []metav1.OwnerReference) *trust.Trust {
	if m.unsigned {
		return nil
	}
	return trust.New(trust.Options{Cluster: m.clusterName, Namespace: os.Getenv("POD_NAMESPACE"), Owner: owner, SpokeClient: spokeClient})
}

// setup adds the lease and the ClusterClaims. The client must read live.
func (m *member) setup(mgr ctrl.Manager, spokeClient client.Client, owner []metav1.OwnerReference, encryptionKey []byte) error {
	if m.leaseNamespace == "" {
		return nil
	}
	lease := &membership.Lease{
		SpokeClient: spokeClient, Name: types.NamespacedName{Namespace: m.leaseNamespace, Name: dispatch.AddonName},
	}
	if m.leaseNamespace == os.Getenv("POD_NAMESPACE") {
		lease.Owner = owner
	}
	if err := mgr.Add(lease); err != nil {
		return fmt.Errorf("adding the addon's lease: %w", err)
	}
	key, err := encryption.NewKey(encryptionKey)
	if err != nil {
		return err
	}
	return membership.SetupClaimsWithKey(mgr, key.Public())
}
