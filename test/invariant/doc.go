// Package invariant checks the invariants of every Component status. OfComponent checks one status, and Watch checks all that are written
// during a test run.
package invariant
