// Package state caches the hub objects that a dashboard user may read, and signals when they change.
//
// Start with New, which runs one informer-backed Collection for each kind.
package state
