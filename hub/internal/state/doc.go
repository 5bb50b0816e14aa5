// Package state summarizes the statuses of the hub's objects. Events, logs and metrics all come from these summaries, so that they agree.
// Start at Summary and Changes in state.go; OfApplication and its siblings build the summary for each kind.
package state
