// Package engine runs the tasks of a package revision on a draft, and validates, stores and publishes the result. The tasks themselves are
// implemented by a TaskHandler.
//
// Start at Engine in engine.go, which has the three operations that change contents. lifecycle.go validates lifecycle transitions, and
// publish.go publishes and imports revisions.
package engine
