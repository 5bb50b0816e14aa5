// Package fleet starts a hub and its spokes for demos, tests and benchmarks, and installs Wheelwright from its shipped
// manifests. Wheelwright has no special code for these fleets.
//
// Start with the Fleet interface. Up runs local control planes, and UseExisting uses clusters that already run OCM.
package fleet
