package podstatus

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

func waitingState(reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
}

func terminatedState(code int32, reason string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason}}
}

func TestOf(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	main := func(state, last corev1.ContainerState, ready bool) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: "main", State: state, LastTerminationState: last, Ready: ready}}
	}
	none := corev1.ContainerState{}
	for name, tc := range map[string]struct {
		pod     corev1.PodStatus
		health  status.Status
		reason  string
		message string
	}{
		"ready": {corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: main(running, none, true),
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}, status.CurrentStatus, "", ""},
		"completed": {corev1.PodStatus{Phase: corev1.PodSucceeded}, status.CurrentStatus, "Completed", ""},
		"evicted":   {corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "low on memory"}, status.FailedStatus, "Evicted", "low on memory"},
		"failed permanently": {corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: main(terminatedState(3, "Error"), none, false)},
			status.FailedStatus, "Error", "container main exited with code 3"},
		"crashes": {corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: main(waitingState("CrashLoopBackOff", "back-off 5m"), terminatedState(137, "OOMKilled"), false)},
			status.FailedStatus, "CrashLoopBackOff", "container main is waiting: back-off 5m: the last time, it exited with code 137 (OOMKilled)"},
		"init container without image": {corev1.PodStatus{Phase: corev1.PodPending, InitContainerStatuses: main(waitingState("ImagePullBackOff", "no such image"), none, false),
			ContainerStatuses: main(waitingState("PodInitializing", ""), none, false)}, status.FailedStatus, "ImagePullBackOff", "container main is waiting: no such image"},
		"no node": {corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/3 nodes"}}}, status.InProgressStatus, "Unschedulable", "0/3 nodes"},
		"starts": {corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: main(waitingState("ContainerCreating", ""), none, false)},
			status.InProgressStatus, "ContainerCreating", "container main is waiting"},
		"its probe fails": {corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: main(running, terminatedState(1, "Error"), false)},
			status.InProgressStatus, "NotReady", "container main is running but not ready; the last time, it exited with code 1"},
		"between restarts": {corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: main(terminatedState(2, "Error"), none, false)},
			status.InProgressStatus, "Error", "container main exited with code 2"},
		"empty status": {corev1.PodStatus{Phase: corev1.PodPending}, status.InProgressStatus, "", "it is not ready yet"},
	} {
		health, reason, message := Of(&corev1.Pod{Status: tc.pod})
		if health != tc.health || reason != tc.reason || message != tc.message {
			t.Errorf("%s: got %s, %q, %q", name, health, reason, message)
		}
	}
	now := metav1.Now()
	if health, _, _ := Of(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: &now}}); health != status.TerminatingStatus {
		t.Errorf("a deleted pod is %s", health)
	}
}
