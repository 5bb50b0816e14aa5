package changes

import (
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Checks describes the checks of an order that have not passed, failed ones first, each on two lines: its state and its query.
func Checks(order *v1alpha1.ChangeOrder) []string {
	const maxShown = 5
	var lines []string
	count := 0
	for _, result := range []v1alpha1.CheckResult{v1alpha1.CheckFailed, v1alpha1.CheckInconclusive, v1alpha1.CheckRunning} {
		for _, m := range order.Status.Measurements {
			if m.Result != result {
				continue
			}
			if count++; count > maxShown {
				continue
			}
			state := fmt.Sprintf("Check %s of Space %s: %s, %d of %d measurements passed", m.Check, m.Space, m.Result, m.Passed, m.Required)
			if len(m.Values) > 0 {
				state += ", last value " + m.Values[len(m.Values)-1]
			}
			lines = append(lines, terminal.Clean(state))
			if m.Query != "" {
				lines = append(lines, "  "+terminal.Clean(m.Query))
			}
		}
	}
	if count > maxShown {
		lines = append(lines, fmt.Sprintf("and %d more in status.measurements", count-maxShown))
	}
	return lines
}

// Arrival reports whether an order that may not enter its last stage has settled in the stage that it is promoted to, and whether that
// stage is healthy with the change and has passed its checks. Such an order does not end by itself.
func Arrival(order *v1alpha1.ChangeOrder) (hasSettled, isHealthy bool) {
	status := order.Status
	stageIndex := func(name string) int {
		return slices.IndexFunc(status.Stages, func(stage v1alpha1.StageStatus) bool { return stage.Name == name })
	}
	last := stageIndex(order.Spec.PromoteTo)
	if status.Phase != v1alpha1.PhaseWaiting || status.ObservedGeneration < order.Generation || last < 0 || stageIndex(status.Next) <= last {
		return false, false
	}
	stage := status.Stages[last]
	if int(stage.Failed) > rollout.Portion(status.Workflow.Stages[last].MaxFailures, int(stage.Members), 0) {
		return true, false
	}
	isMeasuring := slices.ContainsFunc(status.Measurements, func(m v1alpha1.Measurement) bool {
		return m.Result == v1alpha1.CheckRunning || m.Result == v1alpha1.CheckInconclusive
	})
	isBase := stage.Members == 1 && slices.Equal(stage.Spaces, []string{order.Spec.Space}) && stage.Clusters.Desired == 0
	hasSettled = !isMeasuring && status.WaitingFor != v1alpha1.WaitingForChecks && (isBase || stage.Healthy+stage.Failed >= stage.Members)
	return hasSettled, hasSettled
}
