package dispatch

import (
	"fmt"
	"slices"
	"strings"

	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/internal/platform/capability"
)

// ReasonAgentOutdated is the reason of content that is withheld because the cluster's agent lacks a capability.
const ReasonAgentOutdated = "AgentOutdated"

// Requiring returns a copy of the content that is delivered only to agents with these capabilities, and that other agents reject.
// The hash stays the same.
func (c *Content) Requiring(capabilities ...string) *Content {
	required := *c
	required.requires = slices.Concat(c.requires, capabilities)
	return &required
}

// CheckCapabilities returns a *ClosedError if the cluster's agent lacks a capability that the content requires. The cluster may be nil.
func (d Delivery) CheckCapabilities(cluster *clusterv1.ManagedCluster) error {
	missing := capability.Missing(capability.ClaimOf(cluster), d.Content.requires...)
	if len(missing) == 0 {
		return nil
	}
	return &ClosedError{Reason: ReasonAgentOutdated, Message: fmt.Sprintf(
		"not delivered, because the agent on cluster %s does not list %s in its ClusterClaim %s: upgrade the agent",
		d.Cluster, strings.Join(missing, ", "), capability.ClaimName)}
}
