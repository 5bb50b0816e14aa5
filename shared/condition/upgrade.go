package condition

// ReasonStatusLost means that a Component has objects on the cluster, but no record of whether its workflow completed. It waits until a
// user restarts or skips the workflow.
const ReasonStatusLost = "StatusLost"

// Questionable is the former name of SpecWarnings. The hub sets both conditions.
const Questionable = "Questionable"
