// Package request acts on workflows from the hub. Request.Run creates WorkflowRequests and follows them; the API server and the hub decide
// what a user may do.
package request
