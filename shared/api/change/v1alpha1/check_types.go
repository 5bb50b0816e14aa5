package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// StageFailurePolicy is what happens when a change fails in a stage.
type StageFailurePolicy string

const (
	// StageFailureStop leaves the change in the stage. The order waits.
	StageFailureStop StageFailurePolicy = "Stop"
	// StageFailureRollback aborts the order, and returns the stage's Spaces to their last proven revision.
	StageFailureRollback StageFailurePolicy = "Rollback"
)

// Check is a Prometheus query that must stay within thresholds during a soak. It is measured for each Space that soaks.
type Check struct {
	// name identifies the check in statuses and records.
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// server is the name of one of the hub's Prometheus servers. It can be omitted if the hub has only one.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Server string `json:"server,omitempty"`
	// query is an instant query in PromQL that returns a scalar or a vector. Inside double-quoted strings, {{ space }}, {{ namespace }} and
	// {{ labels.KEY }} are replaced by the name, the target namespace and a label of the Space. {{ interval }} is the interval, for use as a range.
	// +kubebuilder:validation:MaxLength=2000
	Query string `json:"query"`
	// min is the lowest value that passes. Set min, max or both.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=number
	// +optional
	Min *float64 `json:"min,omitempty"`
	// max is the highest value that passes.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=number
	// +optional
	Max *float64 `json:"max,omitempty"`
	// interval between measurements, and before the first one. Defaults to 1m, or to the soak if that is shorter.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$`
	// +optional
	Interval *metav1.Duration `json:"interval,omitempty"`
	// failureLimit is how many measurements may be outside the thresholds. Defaults to 0.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +optional
	FailureLimit int32 `json:"failureLimit,omitempty"`
}

// CheckResult is the result of one measurement, or of a whole check.
type CheckResult string

const (
	// CheckRunning means that the check needs more measurements.
	CheckRunning CheckResult = "Running"
	// CheckPassed means within the thresholds.
	CheckPassed CheckResult = "Passed"
	// CheckFailed means outside the thresholds.
	CheckFailed CheckResult = "Failed"
	// CheckInconclusive means no data, NaN or an error. It holds the gate, and causes no rollback.
	CheckInconclusive CheckResult = "Inconclusive"
)

// Measurement summarizes the results of one check for one Space.
type Measurement struct {
	// check is the name of the check.
	Check string `json:"check"`
	// space that is measured.
	Space string `json:"space"`
	// revision of the Space's package that is measured. Another revision is measured from the start.
	Revision int64 `json:"revision"`
	// since is when the soak began. It begins again after a loss of health, except for the Space's healthGaps.
	Since metav1.Time `json:"since"`
	// retries is how often the order had been retried by the last measurement. Another retry starts a failed check again.
	// +optional
	Retries int32 `json:"retries,omitempty"`
	// query as it is sent to the server.
	// +optional
	Query string `json:"query,omitempty"`
	// result is Running, Passed, Failed, or Inconclusive if the last measurement was.
	Result CheckResult `json:"result"`
	// required is how many measurements must pass: the soak divided by the interval.
	Required int32 `json:"required"`
	// passed is how many measurements were within the thresholds.
	// +optional
	Passed int32 `json:"passed,omitempty"`
	// failed is how many measurements were outside the thresholds.
	// +optional
	Failed int32 `json:"failed,omitempty"`
	// inconclusive is how many measurements gave no data, NaN or an error.
	// +optional
	Inconclusive int32 `json:"inconclusive,omitempty"`
	// values of the last 10 measurements, oldest first, with "none" for an inconclusive one. Of several series, the one that is closest to failing counts.
	// +listType=atomic
	// +optional
	Values []string `json:"values,omitempty"`
	// time of the last measurement.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`
	// message says why the last measurement did not pass.
	// +optional
	Message string `json:"message,omitempty"`
}
