// Package registration emulates the parts of Open Cluster Management's registration that hub controllers observe:
// clusters join, stay available while their lease is renewed, and become Unknown when it expires.
//
// Start with Join. Hub runs on the hub for all clusters, and Agent runs for one cluster. Certificates and their
// approval are omitted: the caller supplies the agent's credentials.
package registration
