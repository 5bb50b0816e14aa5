// Package workflowrun executes WorkflowRuns on the same engine as Component workflows. Steps access the cluster as the run's
// ServiceAccount, regardless of who created or delivered the run. Start at reconciler.Reconcile in controller.go.
package workflowrun
