// Package admission emulates the admission webhooks of an Open Cluster Management hub. It validates ManifestWorks, in
// particular their size, and defaults the cluster set of ManagedClusters.
//
// Start with Listen, which creates the server. Install registers it with the hub.
package admission
