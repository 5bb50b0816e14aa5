// Package rollout delivers the objects of a hub resource to its clusters in dependency order, reads their feedback, and
// removes objects that are no longer desired. Applications and ValdOperatorReleases share it.
//
// Start with Engine.Roll. It classifies each cluster (state.go), decides which may start (schedule.go), and executes
// the actions (execute.go). update.go handles events for single clusters. Engine.Remove withdraws works, subject to
// departure.go and handover.go.
package rollout
