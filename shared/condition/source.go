package condition

// SourceReady is the condition of a Space that follows git or clones its upstream: the content of the source is published.
const SourceReady = "SourceReady"

// Reasons of SourceReady, in addition to Published, Progressing, Waiting and GitFailed.
const (
	// ReasonInvalidSource means that the commit, or the clone, is not a valid package. The last good revision stays.
	ReasonInvalidSource = "InvalidSource"
	// ReasonDependencyFailed means that a chart, a remote base or a remote file cannot be downloaded. The last good revision stays,
	// and the hub retries.
	ReasonDependencyFailed = "DependencyFailed"
	// ReasonApprovalRequired means that the revision is proposed, and awaits approval.
	ReasonApprovalRequired = "ApprovalRequired"
)
