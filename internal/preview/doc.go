// Package preview predicts how a change affects the objects on a fleet. It writes nothing, and reads only the hub, unless it compares with
// the live objects of one cluster (live.go).
//
// Start at Differ, whose entry points are in file.go, space.go, order.go and git.go. They run the real delivery code on a scratch copy of
// the hub (scratch.go). fleet.go pairs each cluster's current and proposed Components; pair.go, component.go and chart.go render both; and
// objects.go compares the results. Values that only a cluster knows are detected by rendering twice with different assumptions
// (unknown.go).
package preview
