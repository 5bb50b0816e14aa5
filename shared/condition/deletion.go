package condition

// Retained is a condition of a Component. It names the objects that the agent kept instead of deleting them, and blocks nothing.
const Retained = "Retained"

// Reasons of conditions and events about deletion.
const (
	// ReasonRetained means that an object is no longer rendered, but deleting it would destroy other objects or protected data.
	ReasonRetained = "Retained"
	// ReasonConfirmationRequired means that a deletion waits for a user. Another Component wants objects of a deleted one that has a delete workflow,
	// or more clusters would be emptied than the removal limit allows.
	ReasonConfirmationRequired = "ConfirmationRequired"
)
