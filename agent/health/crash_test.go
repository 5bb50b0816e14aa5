package health

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestUnstableUntil(t *testing.T) {
	const deadline = 10 * time.Minute
	healthy := time.Unix(1_000_000, 0)
	for name, test := range map[string]struct {
		restarts       int32
		reason         string
		ran, crashedAt time.Duration
		want           time.Duration
	}{
		"before the revision was healthy": {5, "Error", time.Second, -time.Second, 0},
		"restart of the node":             {5, "Unknown", time.Minute, time.Minute, 0},
		"first crash":                     {1, "OOMKilled", time.Minute, time.Minute, time.Minute},
		"second crash":                    {2, "Error", time.Minute, time.Minute, 5 * time.Minute},
		"third crash":                     {3, "Error", 20 * time.Minute, time.Hour, 11 * time.Minute},
		"exit without an error":           {3, "Completed", time.Second, time.Minute, 11 * time.Minute},
		"crash after a long run":          {9, "Error", 2 * time.Hour, 3 * time.Hour, time.Minute},
	} {
		crashed := healthy.Add(test.crashedAt)
		until := unstableUntil(corev1.ContainerStatus{
			RestartCount: test.restarts,
			State:        corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(crashed)}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				Reason: test.reason, StartedAt: metav1.NewTime(crashed.Add(-test.ran)), FinishedAt: metav1.NewTime(crashed),
			}},
		}, healthy, deadline)
		if got := max(until.Sub(crashed), 0); got != test.want {
			t.Errorf("%s: unhealthy for %s after the restart, want %s", name, got, test.want)
		}
	}
}
