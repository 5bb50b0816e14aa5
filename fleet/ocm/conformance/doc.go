// Package conformance tests the behavior of an Open Cluster Management work agent against real API servers: apply,
// status and feedback, deletion and eviction, and the hub's admission. Start with TestApply; fixture_test.go has the
// setup.
//
// By default, the tests run against this project's in-process stand-in:
//
//	go test -race ./fleet/ocm/conformance
//
// To run them against OCM's agent, whose v1.3.1 is the reference, pass the binary built from ./cmd/work in OCM's
// repository:
//
//	WORK_AGENT=/path/to/ocm/work go test ./fleet/ocm/conformance
//
// Tests that need a resync sooner than OCM's four minutes are shortened for it. All agents run with the permissions of
// package rbac.
//
// TestCrash kills agents mid-operation. TestWording compares statuses verbatim with OCM's output in testdata/status;
// run it with WORK_AGENT and -update to regenerate those files.
//
// The stand-in omits these features, which Wheelwright does not use:
//
//   - ignoreFields of server-side apply
//   - executors on the spoke
//   - the Complete condition and its time to live
//   - raw JSON feedback, which is off by default in OCM
//   - condition rules
//
// Manifests without an apiVersion are rejected by the API server itself.
package conformance
