// Package placement emulates Open Cluster Management's placement controller. It turns each Placement into
// PlacementDecisions, and updates them as clusters join, leave or become unreachable. Start with Controller.sync.
//
// It omits features that Wheelwright does not use: prioritizers, spread constraints, decision groups and CEL selectors.
// If more clusters match than requested, it keeps the current ones and picks the rest by name, whereas OCM also prefers
// clusters with few Placements.
package placement
