package condition

// Retained is a condition of a Component. It names the objects that the agent kept instead of deleting them, and blocks nothing.
const Retained = "Retained"

// Reasons of conditions and events about deletion.
const (
	// ReasonRetained: an object is no longer rendered, but deleting it would destroy other objects or protected data.
	ReasonRetained = "Retained"
	// ReasonConfirmationRequired: another Component wants objects of a deleted one, so its delete workflow waits for a user.
	ReasonConfirmationRequired = "ConfirmationRequired"
)
