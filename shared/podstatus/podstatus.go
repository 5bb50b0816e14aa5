// Package podstatus explains why a pod is not running. Its entry point is Of.
package podstatus

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

// startupReasons lists the waiting reasons of a normal start.
var startupReasons = []string{"", "ContainerCreating", "PodInitializing"}

// Of returns the status of a pod, with the kubelet's reason and message. A container that cannot start takes
// precedence.
func Of(pod *corev1.Pod) (status.Status, string, string) {
	if pod.DeletionTimestamp != nil {
		return status.TerminatingStatus, "Terminating", ""
	}
	switch pod.Status.Phase {
	case corev1.PodSucceeded:
		return status.CurrentStatus, "Completed", ""
	case corev1.PodFailed:
		return status.FailedStatus, cmp.Or(pod.Status.Reason, firstFailure(pod).reason, "Failed"), cmp.Or(pod.Status.Message, firstFailure(pod).message)
	}
	for _, container := range containers(pod) {
		if waiting := container.State.Waiting; waiting != nil && !slices.Contains(startupReasons, waiting.Reason) {
			return status.FailedStatus, waiting.Reason, waitingText(container)
		}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			return status.InProgressStatus, cmp.Or(condition.Reason, "Unschedulable"), condition.Message
		}
	}
	if crash := firstFailure(pod); crash.reason != "" {
		return status.InProgressStatus, crash.reason, crash.message
	}
	for _, container := range pod.Status.ContainerStatuses {
		switch {
		case container.State.Waiting != nil:
			return status.InProgressStatus, container.State.Waiting.Reason, waitingText(container)
		case !container.Ready && container.State.Running != nil:
			return status.InProgressStatus, "NotReady", notReadyText(container)
		}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue {
			return status.CurrentStatus, "", ""
		}
	}
	return status.InProgressStatus, "", "it is not ready yet"
}

// containers returns all container statuses, init containers first.
func containers(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

type termination struct{ reason, message string }

// firstFailure returns the first container termination with a non-zero exit code, or the zero value.
func firstFailure(pod *corev1.Pod) termination {
	for _, container := range containers(pod) {
		if terminated := container.State.Terminated; terminated != nil && terminated.ExitCode != 0 {
			return termination{cmp.Or(terminated.Reason, "Error"), fmt.Sprintf("container %s %s", container.Name, exitText(terminated))}
		}
	}
	return termination{}
}

func waitingText(container corev1.ContainerStatus) string {
	parts := []string{fmt.Sprintf("container %s is waiting", container.Name)}
	if message := container.State.Waiting.Message; message != "" {
		parts = append(parts, message)
	}
	if last := container.LastTerminationState.Terminated; last != nil {
		parts = append(parts, "the last time, it "+exitText(last))
	}
	return strings.Join(parts, ": ")
}

func notReadyText(container corev1.ContainerStatus) string {
	text := fmt.Sprintf("container %s is running but not ready", container.Name)
	if last := container.LastTerminationState.Terminated; last != nil {
		text += "; the last time, it " + exitText(last)
	}
	return text
}

func exitText(terminated *corev1.ContainerStateTerminated) string {
	text := fmt.Sprintf("exited with code %d", terminated.ExitCode)
	if terminated.Reason != "" && terminated.Reason != "Error" {
		text += " (" + terminated.Reason + ")"
	}
	if terminated.Message != "" {
		text += ": " + terminated.Message
	}
	return text
}
