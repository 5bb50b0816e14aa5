package condition

// Reasons why a Component waits for an action, besides those of its condition Workflow.
const (
	// ReasonJobFailed means that a Job of the Component has failed, and does not run again until a user retries it.
	ReasonJobFailed = "JobFailed"
	// ReasonDeletionBlocked means that the Component is being deleted, but its delete workflow cannot run, because its signature is not accepted.
	ReasonDeletionBlocked = "DeletionBlocked"
)

// Reasons of a WorkflowRequest.
const (
	// ReasonRequestRefused means that the hub did not send the WorkflowRequest to any cluster. The message says why.
	ReasonRequestRefused = "RequestRefused"
	// ReasonNotApplicable means that no workflow was in a state for the action of the WorkflowRequest.
	ReasonNotApplicable = "NotApplicable"
)
