package condition

// Removing is a condition of an Application and of a Space. It is True while clusters are about to lose workloads, and absent otherwise.
// Its reason is what the removal waits for, or Deleting.
const Removing = "Removing"

// Reasons of a removal.
const (
	// ReasonSettling means that a cluster has not been out of the selection for the settling time yet.
	ReasonSettling = "Settling"
	// ReasonRetiring means that an Application with spec.retirement is still on some clusters.
	ReasonRetiring = "Retiring"
	// ReasonRetired means that an Application with spec.retirement is on no cluster.
	ReasonRetired = "Retired"
)
