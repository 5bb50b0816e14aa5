package vald

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// phases lists the phases in order. The last one is terminal.
var phases = []string{condition.WaitingClusterCreate, condition.WaitingCreateVrs, condition.Completed}

// Findings holds the results of one reconcile of a ValdOperatorRelease.
type Findings struct {
	// Generation and Time identify the reconcile.
	Generation int64
	Time       metav1.Time
	// Clusters is the result of CheckClusters.
	Clusters Result
	// Releases is the result of CheckReleases, or a build or delivery failure. It is ignored until Clusters has
	// succeeded.
	Releases Result
	Counts   valdv1.ClusterCounts
}

// NextStatus derives the next status from the previous one and the findings. A condition is added when its phase is
// first reached, and never removed. If a completed phase regresses, it becomes the current phase, and later phases wait
// for it again.
func NextStatus(previous valdv1.ValdOperatorReleaseStatus, findings Findings) valdv1.ValdOperatorReleaseStatus {
	next := *previous.DeepCopy()
	next.ObservedGeneration, next.Clusters, next.Phase = findings.Generation, findings.Counts, ""
	results := []Result{findings.Clusters, findings.Releases, Succeeded("Vald matches the spec")}
	for i, phase := range phases {
		result := results[i]
		switch {
		case next.Phase != "" && meta.FindStatusCondition(next.Conditions, phase) == nil:
			continue // not reached yet
		case next.Phase != "":
			result = Progressing("waiting for " + next.Phase)
		case result.Status != metav1.ConditionTrue || phase == condition.Completed:
			next.Phase, next.Progress = phase, &valdv1.Progress{Total: int64(len(phases) - 1), Completed: int64(i)}
		}
		if result == (Result{}) {
			result = Progressing("not checked yet")
		}
		meta.SetStatusCondition(&next.Conditions, metav1.Condition{
			Type: phase, Status: result.Status, Reason: result.Reason, Message: condition.Message(result.Message),
			ObservedGeneration: findings.Generation, LastTransitionTime: findings.Time,
		})
	}
	return next
}
