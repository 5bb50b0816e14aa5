package rollout

import (
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/shared/condition"
)

func canProtect(cluster *clusterv1.ManagedCluster) bool {
	return len(capability.Missing(capability.ClaimOf(cluster), capability.DeletionProtection)) == 0
}

// forAgent returns what a cluster keeps. An agent without deletion protection keeps its contents without it, so that they can still be
// signed again and lose revoked permissions.
func (f Former) forAgent(canProtect bool) Former {
	if f.Protected != nil && canProtect {
		f.Contents = f.Protected
	}
	return f
}

// isProtected reports whether all kept works of a cluster are known to have deletion protection there. OCM does not apply the last change
// of a work that is deleted.
func isProtected(canProtect bool, kept []ObjectStatus) bool {
	for _, status := range kept {
		switch status.Reading.Reason {
		case dispatch.ReasonNotApplied, dispatch.ReasonStaleCache, dispatch.ReasonNotDispatched, condition.ReasonDispatchFailed:
			return false
		}
	}
	return canProtect
}
