// Package dispatch defines the contract between the hub and its spokes: how objects are delivered, and how their
// feedback is read.
//
// Each object is sent in its own OCM ManifestWork, which reports one health boolean bound to the delivered revision.
// Start with Content, which hashes an object. WorkName names its work, Pack builds the work, and Read interprets its
// status. None of them calls the API server; package ocm does.
//
// The package does not depend on Applications, packages or any other source of deliveries.
package dispatch
