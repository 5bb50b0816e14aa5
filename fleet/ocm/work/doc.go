// Package work is a stand-in for the Open Cluster Management work agent.
//
// The agent watches the ManifestWorks in one cluster namespace on the hub and applies their manifests to the spoke. It
// reports whether each manifest was applied, whether its object exists, and the values selected by the feedback rules.
// An AppliedManifestWork on the spoke, called a record here, owns the applied objects and lists them for pruning.
//
// OCM's agent cannot be imported as a Go module, so fleets without OCM run this one. It aims to behave identically
// through the API, quirks included, apart from timing. Package conformance runs the same tests against both.
//
// Start with Agent.Run, which runs three loops with separate queues:
//
//	workLoop    ManifestWork         finalizer, apply, prune, delete
//	statusLoop  ManifestWork         availability and feedback
//	recordLoop  AppliedManifestWork  deletion of recorded objects, eviction
//
// Features that Wheelwright does not use are omitted: ignoreFields, executors, the Complete condition and its TTL,
// condition rules and raw JSON feedback. So are the Update strategy's special cases for Services (a spec hash
// annotation) and for StorageClasses and CSIDrivers (recreation when an immutable field changes).
package work
