// Package keys stores the hub's signing keys in one Secret in the hub's namespace. Load returns a Keeper, which tracks that Secret for the
// controllers. Read and Change access it directly.
package keys
