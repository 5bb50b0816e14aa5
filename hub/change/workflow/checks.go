package workflow

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/internal/placeholder"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// These limits match the CRD schemas, since an order stores its workflow in its status.
const (
	maxChecks       = 10
	maxQuery        = 2000
	maxFailureLimit = 1000
	maxSoak         = 10000 * time.Hour
)

// validateChecks returns all problems with the checks of one soak.
func validateChecks(checks []v1alpha1.Check, soak *metav1.Duration) []string {
	var problems []string
	if len(checks) > 0 && (soak == nil || !isWithin(soak, maxSoak)) {
		problems = append(problems, "checks need a soak between 1s and 10000h, during which they are measured")
	}
	if len(checks) > maxChecks {
		problems = append(problems, fmt.Sprintf("there can be at most %d checks", maxChecks))
	}
	for i, check := range checks {
		report := func(problem string) { problems = append(problems, fmt.Sprintf("check %q: %s", check.Name, problem)) }
		if !stageName.MatchString(check.Name) || check.Server != "" && !stageName.MatchString(check.Server) {
			report("name and server consist of at most 63 letters, digits, '-', '_' and '.'; a server is a name from the hub's list, not a URL")
		}
		if slices.ContainsFunc(checks[:i], func(other v1alpha1.Check) bool { return other.Name == check.Name }) {
			report("another check has the same name")
		}
		if strings.TrimSpace(check.Query) == "" || len(check.Query) > maxQuery {
			report(fmt.Sprintf("query must have 1 to %d characters", maxQuery))
		} else if err := placeholder.Check(check.Query); err != nil {
			report("query: " + err.Error())
		}
		switch {
		case check.Min == nil && check.Max == nil:
			report("set min, max or both")
		case check.Min != nil && check.Max != nil && *check.Min > *check.Max:
			report("min must not be above max")
		}
		if check.Interval != nil && soak != nil && !isWithin(check.Interval, soak.Duration) {
			report("interval must be between 1s and the soak")
		}
		if check.FailureLimit < 0 || check.FailureLimit > maxFailureLimit {
			report(fmt.Sprintf("failureLimit must be between 0 and %d", maxFailureLimit))
		}
	}
	return problems
}

func isWithin(value *metav1.Duration, limit time.Duration) bool {
	return value.Duration >= time.Second && value.Duration <= limit
}
