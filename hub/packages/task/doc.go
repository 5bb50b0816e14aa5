// Package task runs the tasks that produce the contents of a package: init, clone, edit, upgrade and render. It is
// independent of lifecycles, storage and clusters.
//
// Start with Handler in handler.go, which has the three entry points. The other files implement one task each.
package task
