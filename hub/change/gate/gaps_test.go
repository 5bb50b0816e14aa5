package gate_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestHealthGapPausesSoak(t *testing.T) {
	for isRecorded, left := range map[bool]int{true: 2, false: 5} {
		f := newFleet(t)
		f.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
		f.workflow.Stages[3].Soak, f.workflow.Stages[3].Checks = minutes(5), []changev1alpha1.Check{{Name: "errors", Query: "errors", Max: ptr.To(1.0)}}
		order, staging := f.change("change"), f.Spaces["shop-staging"]
		// measure lets minutes pass in which all measurements pass.
		measure := func(minutes int) gate.Decision {
			for range minutes {
				f.Pass(time.Minute)
				decision, samples := f.run(), map[gate.Probe]gate.Sample{}
				for _, probe := range decision.Probes {
					samples[probe] = gate.Sample{Values: map[string]float64{"": 0}}
				}
				decision.Measure(samples, f.Now)
				f.get(order.Name).Status.Measurements = decision.Measurements
			}
			return f.run()
		}
		for f.run().WaitingFor != changev1alpha1.WaitingForSoak {
			f.Pass(time.Second)
		}
		measure(3)
		since := meta.FindStatusCondition(staging.Status.Conditions, condition.Healthy).LastTransitionTime
		f.set("shop-staging", simulation.Progressing)
		f.expect("in the gap", measure(8), "dev staging", "waiting for Space shop-staging")
		f.set("shop-staging", simulation.Healthy)
		if isRecorded {
			staging.Status.HealthGaps = &changev1alpha1.HealthGaps{HealthySince: since, Seconds: 8 * 60}
		}
		f.expect("before the end", measure(left-1), "dev staging", "stage prod can begin at")
		f.expect("at the end", measure(1), "dev staging prod-eu prod-us", "")
	}
}
