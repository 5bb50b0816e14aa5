// Package dependencies resolves spec.dependsOn of Applications. Graph.Prerequisites returns what a rollout waits for, Graph.Dependents
// returns what a removal waits for, and Graph.Cycle detects cycles. It reads only the manager's cache, and never changes an object.
package dependencies
