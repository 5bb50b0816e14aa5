// Package upstream runs a fleet with the upstream OCM binaries and RBAC rules on embedded control
// planes. It verifies that tests that pass against the stand-in in fleet/ocm also pass against OCM.
//
// Start with Up.
package upstream
