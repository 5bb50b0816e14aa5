// Package owned caches the live objects of Components, and enqueues a Component when one of them changes. Owned objects share one
// label-filtered informer per kind. Objects that a Component only reads are watched individually. Start at Objects.
package owned
