package condition

// ReasonWaitingForDependents means that a removal waits until the Applications that depend on the object have left the cluster.
const ReasonWaitingForDependents = "WaitingForDependents"
