package condition

// Reasons that concern content in chunks.
const (
	// ReasonContentMissing means that a chunk is not stored on the hub, or has not reached the cluster yet.
	ReasonContentMissing = "ContentMissing"
	// ReasonContentInvalid means that a chunk does not match its digest, or the component cannot use the content.
	ReasonContentInvalid = "ContentInvalid"
)
