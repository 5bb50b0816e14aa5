package condition

// ReasonWithdrawn means that a newer revision undoes the change of an automatic ChangeOrder, which therefore goes no further.
const ReasonWithdrawn = "Withdrawn"
