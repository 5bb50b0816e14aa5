// Package membership reports the agent's presence to the hub. Lease proves liveness, and Claims publishes the agent's version,
// capabilities and encryption key, and the cluster's node pools.
package membership
