package condition

// Reasons of a ChangeOrder whose workflow has checks.
const (
	// ReasonCheckFailed means that a Prometheus query was outside its thresholds during the soak.
	ReasonCheckFailed = "CheckFailed"
	// ReasonCheckInconclusive means that a Prometheus query returned no data, NaN or an error, which blocks the gate.
	ReasonCheckInconclusive = "CheckInconclusive"
)
