package gate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/change/internal/placeholder"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	defaultInterval = time.Minute
	// maxMeasurements bounds Spaces × checks at one gate, and maxValues the history of each, so that the status stays small.
	maxMeasurements = 200
	maxValues       = 10
	// noValue is the value of an inconclusive measurement.
	noValue = "none"
)

// Probe is one measurement that is due. No two are equal, so that an answer is never counted twice, or for another revision or soak.
type Probe struct {
	Space, Check  string
	Server, Query string
	// Min and Max are infinite if the check does not set them.
	Min, Max float64

	revision, since        int64
	retries, number, limit int32
}

// Sample is the answer to a Probe.
type Sample struct {
	// Values by the labels of their series.
	Values map[string]float64
	Err    error
}

// readFailedChecks fails the Spaces whose check has failed. That lasts until the Space has another revision or a user retries the order:
// neither better values nor a new soak undo it.
func (e *evaluation) readFailedChecks(s *stage) {
	for _, stored := range e.Order.Status.Measurements {
		if stored.Result != changev1alpha1.CheckFailed || stored.Retries != int32(retries(e.Order)) {
			continue
		}
		for _, m := range s.members {
			if m.Name == stored.Space && m.hasChange && m.latest.Status.Revision == stored.Revision {
				m.failed, m.health, m.reason = true, dispatch.Unhealthy, condition.ReasonCheckFailed
				m.message = fmt.Sprintf("check %s failed: %s", stored.Check, stored.Message)
				e.decision.Measurements = append(e.decision.Measurements, stored)
			}
		}
	}
}

// measure schedules the checks of the Spaces that soak, and returns the verdict of the stored results. Only measurements that passed
// count, so that time without any, also while the hub was down, proves nothing.
func (e *evaluation) measure(s *stage, soak *metav1.Duration, checks []changev1alpha1.Check) verdict {
	if len(checks) == 0 || soak == nil {
		return opened
	}
	if count := len(s.members) * len(checks); count > maxMeasurements {
		return verdict{waitingFor: changev1alpha1.WaitingForChecks, reason: condition.ReasonCheckInconclusive, needsFix: true, message: fmt.Sprintf(
			"the checks of stage %s take %d queries, and the limit is %d: split the stage, or use fewer checks", s.Name, count, maxMeasurements)}
	}
	result := opened
	for _, m := range s.members {
		if !m.hasChange || m.failed {
			continue
		}
		for _, check := range checks {
			current := e.schedule(m, soak.Duration, check)
			switch {
			case current == nil || current.Result == changev1alpha1.CheckPassed:
			case current.Result == changev1alpha1.CheckInconclusive && result.reason == "":
				result = verdict{
					waitingFor: changev1alpha1.WaitingForChecks, reason: condition.ReasonCheckInconclusive, needsFix: isPersistentlyInconclusive(current),
					message: fmt.Sprintf("check %s of Space %s in stage %s is inconclusive, which holds the gate: %s", check.Name, m.Name, s.Name, current.Message),
				}
			case result.open:
				result = verdict{waitingFor: changev1alpha1.WaitingForChecks, message: fmt.Sprintf(
					"check %s of Space %s in stage %s has passed %d of %d measurements", check.Name, m.Name, s.Name, current.Passed, current.Required)}
			}
		}
	}
	return result
}

// isPersistentlyInconclusive reports whether an inconclusive check should give way to a newer revision. Occasional gaps must not, or frequent commits would
// starve the next stage.
func isPersistentlyInconclusive(current *changev1alpha1.Measurement) bool {
	return current.Query == "" || slices.Equal(current.Values, slices.Repeat([]string{noValue}, maxValues))
}

// schedule adds the measurement of one check and one Space to the decision, and a probe if one is due. It returns nil while the Space is
// not healthy.
func (e *evaluation) schedule(m *member, soak time.Duration, check changev1alpha1.Check) *changev1alpha1.Measurement {
	var stored changev1alpha1.Measurement
	for _, other := range e.Order.Status.Measurements {
		if other.Space == m.Name && other.Check == check.Name && other.Revision == m.latest.Status.Revision && other.Result != changev1alpha1.CheckFailed {
			stored = other
		}
	}
	if m.health != dispatch.Healthy {
		if stored.Check != "" {
			e.decision.Measurements = append(e.decision.Measurements, stored)
		}
		return nil
	}
	interval := min(defaultInterval, soak)
	if check.Interval != nil {
		interval = check.Interval.Duration
	}
	query, err := placeholder.Expand(check.Query, m.Space, interval)
	current := stored
	start, _ := m.soak()
	if stored.Since.Unix() != start.Unix() || stored.Query != query {
		current = changev1alpha1.Measurement{
			Check: check.Name, Space: m.Name, Revision: m.latest.Status.Revision, Since: metav1.NewTime(start), Query: query,
			Result: changev1alpha1.CheckRunning, Required: int32((soak + interval - 1) / interval), Failed: stored.Failed,
		}
	}
	switch due := cmp.Or(current.Time, &current.Since).Add(interval); {
	case err != nil:
		current.Result, current.Message = changev1alpha1.CheckInconclusive, err.Error()
	case current.Result == changev1alpha1.CheckPassed:
	case e.Now.Before(due):
		e.decision.MeasureAt = rollout.Earlier(e.decision.MeasureAt, due)
	default:
		e.decision.Probes = append(e.decision.Probes, Probe{
			Space: m.Name, Check: check.Name, Server: check.Server, Query: query, Min: orInfinity(check.Min, -1), Max: orInfinity(check.Max, 1),
			revision: current.Revision, since: start.Unix(), retries: int32(retries(e.Order)), number: current.Passed + current.Failed + current.Inconclusive, limit: check.FailureLimit,
		})
	}
	e.decision.Measurements = append(e.decision.Measurements, current)
	return &current
}

func orInfinity(threshold *float64, sign int) float64 {
	if threshold == nil {
		return math.Inf(sign)
	}
	return *threshold
}

// Measure adds the answers to the decision's probes to its measurements, and reports whether there were any. They count from the next
// decision on, so that a gate only ever rests on what is stored.
func (d *Decision) Measure(samples map[Probe]Sample, now time.Time) (isChanged bool) {
	for _, probe := range d.Probes {
		sample, isAnswered := samples[probe]
		if !isAnswered {
			continue
		}
		isChanged = true
		current := &d.Measurements[slices.IndexFunc(d.Measurements, func(measurement changev1alpha1.Measurement) bool {
			return measurement.Space == probe.Space && measurement.Check == probe.Check
		})]
		result, value, message := evaluateSample(probe, sample)
		current.Result, current.Message, current.Time, current.Retries = changev1alpha1.CheckRunning, fmt.Sprintf("%.300s", message), &metav1.Time{Time: now}, probe.retries
		current.Values = slices.Concat(current.Values[max(len(current.Values)+1-maxValues, 0):], []string{cmp.Or(value, noValue)})
		switch result {
		case changev1alpha1.CheckPassed:
			if current.Passed++; current.Passed >= current.Required {
				current.Result = result
			}
		case changev1alpha1.CheckFailed:
			if current.Failed++; current.Failed > probe.limit {
				current.Result = result
			}
		default:
			current.Inconclusive++
			current.Result = result
		}
	}
	return isChanged
}

// evaluateSample compares a sample with the thresholds. Any series outside them fails the measurement, even if another
// series has no finite value.
func evaluateSample(probe Probe, sample Sample) (result changev1alpha1.CheckResult, value, message string) {
	if sample.Err != nil {
		return changev1alpha1.CheckInconclusive, "", sample.Err.Error()
	}
	if len(sample.Values) == 0 {
		return changev1alpha1.CheckInconclusive, "", "the query returns no data"
	}
	margin, undefined := math.Inf(1), ""
	for _, labels := range sortedKeys(sample.Values) {
		number := sample.Values[labels]
		text := strconv.FormatFloat(number, 'g', -1, 64)
		if labels != "" {
			labels = " for " + labels
		}
		if math.IsNaN(number) || math.IsInf(number, 0) { // a division by zero, such as without traffic
			undefined = cmp.Or(undefined, "the query returns "+text+labels)
			continue
		}
		if distance := min(number-probe.Min, probe.Max-number); distance < margin || value == "" {
			margin, value, message = distance, text, fmt.Sprintf("%s is above the maximum %g%s", text, probe.Max, labels)
			if number < probe.Min {
				message = fmt.Sprintf("%s is below the minimum %g%s", text, probe.Min, labels)
			}
		}
	}
	switch {
	case margin < 0:
		return changev1alpha1.CheckFailed, value, message
	case undefined != "":
		return changev1alpha1.CheckInconclusive, "", undefined
	}
	return changev1alpha1.CheckPassed, value, ""
}
