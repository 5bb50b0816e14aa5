package request

import (
	"testing"

	"wheelwright.dev/wheelwright/cli/rollouts"
)

func TestSummarizeOutcome(t *testing.T) {
	for total, want := range map[tally]rollouts.Outcome{
		{succeeded: 1}: rollouts.Healthy, {succeeded: 1, unreachable: 1}: rollouts.Offline, {succeeded: 1, failed: 1, unreachable: 1}: rollouts.Failed, {}: rollouts.Failed,
	} {
		if got, err := (Request{Report: func(string) {}}).summarize(total, nil); got != want || (err != nil) != (want == rollouts.Failed) {
			t.Errorf("%+v: got %s, %v, want %s", total, got, err, want)
		}
	}
}
