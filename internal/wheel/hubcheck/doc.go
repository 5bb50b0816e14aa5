// Package hubcheck implements wheel check. Run examines a hub before or after Wheelwright is installed, and RunAs examines a user's
// permissions on it. Both are read-only.
package hubcheck
