// Package workflowrequest sends WorkflowRequests to clusters. For each Component, it queries the agent for the state of the workflow,
// stores the answer in the request's status, and only then signs the request for that state. It never writes an Application or its works.
//
// Start at Reconcile in controller.go.
package workflowrequest
