package action

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Word returns the command-line name of an action.
func Word(action corev1alpha1.WorkflowAction) string { return strings.ToLower(string(action)) }

// Subcommand returns the command for an action, without the program and the arguments.
func Subcommand(action corev1alpha1.WorkflowAction) string {
	if action == corev1alpha1.ActionRetry {
		return "rollout retry"
	}
	return "rollout workflow " + Word(action)
}

// Command returns the command that applies an action to a Component that the hub delivered. A retry omits the cluster,
// because it affects only failures, and identical messages can be merged across clusters.
func Command(action corev1alpha1.WorkflowAction, component types.NamespacedName, cluster string) string {
	command := fmt.Sprintf("wheel %s component/%s -n %s", Subcommand(action), component.Name, component.Namespace)
	if action != corev1alpha1.ActionRetry && cluster != "" {
		command += " --clusters " + cluster
	}
	return command
}

// IsFailure reports whether the reason is a failure that a retry can resolve.
func IsFailure(reason string) bool {
	return slices.Contains([]string{condition.ReasonWorkflowFailed, condition.ReasonWorkflowTerminated, condition.ReasonJobFailed}, reason)
}

// Advice explains how to unblock a Component. It is empty for an unknown reason. Without a cluster, the commands apply
// to all waiting clusters.
func Advice(reason string, component types.NamespacedName, cluster string, deleting bool) string {
	run := func(action corev1alpha1.WorkflowAction) string { return "run " + Command(action, component, cluster) }
	terminate := "to delete without the workflow, " + run(corev1alpha1.ActionTerminate)
	switch {
	case IsFailure(reason) && deleting:
		return "to try again, " + run(corev1alpha1.ActionRetry) + "; " + terminate
	case IsFailure(reason):
		return "to try again, " + run(corev1alpha1.ActionRetry)
	case reason == condition.ReasonWorkflowSuspended:
		return "to continue, " + run(corev1alpha1.ActionResume)
	case reason == condition.ReasonStatusLost:
		return "if the workflow had completed, " + run(corev1alpha1.ActionSkip) + "; otherwise " + run(corev1alpha1.ActionRestart)
	case reason == condition.ReasonConfirmationRequired:
		return "to confirm the delete workflow, " + run(corev1alpha1.ActionResume) + "; " + terminate
	case reason == condition.ReasonDeletionBlocked:
		return terminate
	}
	return ""
}

// Describe returns a one-line summary of a waiting Component and the action to take.
func Describe(waiting corev1alpha1.AwaitingClusters) string {
	return fmt.Sprintf("Component %s waits on %s (%s): %s", waiting.FullName, abbreviate(waiting.Clusters, waiting.Count), waiting.Reason, waiting.Message)
}

// abbreviate lists the first few of count clusters.
func abbreviate(clusters []string, count int32) string {
	const maxNames = 3
	names := strings.Join(clusters[:min(len(clusters), maxNames)], ", ")
	if more := count - maxNames; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return names
}
