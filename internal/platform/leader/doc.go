// Package leader provides the leader election Lock, and a Guard that blocks the writes of a replica that may have lost its lease. Start
// with NewLock and NewGuard.
package leader
