// Package sign lets a spoke verify that an object comes from its hub, is unmodified, and is not a replay.
//
// The hub signs a Statement for each object that it dispatches, covering the whole spec, the cluster and the name. The
// statement is delivered in a DSSE envelope (github.com/secure-systems-lab/dsse) with ed25519 signatures. The agent
// uses only the signed bytes. A KeySet holds the trusted keys, and its successor must be signed by one of them. Start
// with Ring.Sign and KeySet.Verify.
package sign
