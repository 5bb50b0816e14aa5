// Package nodepool derives the node pools of a cluster from its node labels. The agent publishes them in a ClusterClaim (Claim), and the
// hub reads them for a namespace (InClaim).
package nodepool
