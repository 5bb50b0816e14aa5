package gate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// hold records the members that block the order.
func (e *evaluation) hold(s *stage, members []*member) {
	for _, m := range members[:min(len(members), maxHeld)] {
		held := changev1alpha1.HeldSpace{Space: m.Name, Stage: s.Name, Reason: m.reason, Message: condition.Message(m.message)}
		if m.draft != nil {
			held.PackageRevision = m.draft.Name
		}
		e.decision.Held = append(e.decision.Held, held)
	}
}

// IsFailure reports whether the reason of a held Space is a failure, rather than progress or waiting.
func IsFailure(reason string) bool {
	return !slices.Contains([]string{
		condition.ReasonProgressing, condition.ReasonWaiting, condition.ReasonQueued, condition.ReasonWindowClosed, condition.ReasonClustersOffline, condition.ReasonUnknown,
	}, reason)
}

// evidence records the revision and health of each Space of a stage.
func evidence(s *stage) []changev1alpha1.RecordedSpace {
	var spaces []changev1alpha1.RecordedSpace
	for _, m := range s.members {
		recorded := changev1alpha1.RecordedSpace{Name: m.Name, Health: string(m.health), Message: m.message}
		if m.latest != nil {
			recorded.Revision, recorded.Contents = m.latest.Status.Revision, m.latest.Status.Resources
		}
		if m.health == dispatch.Healthy {
			recorded.Since, recorded.Message = &metav1.Time{Time: m.since}, ""
		}
		spaces = append(spaces, recorded)
	}
	return spaces
}

// describeStages counts the members of each stage, and compares them with the original plan.
func (e *evaluation) describeStages() {
	for i, s := range e.stages {
		status := changev1alpha1.StageStatus{Name: s.Name, Members: int32(len(s.members))}
		if i < len(e.Order.Status.Stages) {
			before := e.Order.Status.Stages[i]
			status.Spaces, status.Begun = before.Spaces, before.Begun
		}
		names := make([]string, 0, len(s.members))
		for _, m := range s.members {
			names = append(names, m.Name)
			status.Taken += int32(boolToInt(!lacksChange(m)))
			status.Released += int32(boolToInt(m.released))
			status.Healthy += int32(boolToInt(m.hasChange && m.health == dispatch.Healthy))
			status.Failed += int32(boolToInt(m.failed))
			addClusters(&status.Clusters, m)
		}
		status.Joined, status.Left = without(names, status.Spaces), without(status.Spaces, names)
		if s.Name == e.decision.Next && e.decision.Phase == changev1alpha1.PhaseWaiting {
			status.Message = condition.Message(e.decision.Message)
		}
		e.decision.Stages = append(e.decision.Stages, status)
	}
}

// mergeWarnings returns the merge warnings of the revisions that the order published, because no user reviews these
// merges.
func (e *evaluation) mergeWarnings() []string {
	var warnings []string
	for name, space := range e.Spaces {
		for _, revision := range e.published(space) {
			if found := meta.FindStatusCondition(revision.Status.Conditions, condition.MergeWarnings); found != nil && HasMade(e.Order, revision) {
				warnings = append(warnings, fmt.Sprintf("the merge into Space %s (PackageRevision %s) warns: %.500s", name, revision.Name, found.Message))
			}
		}
	}
	slices.Sort(warnings)
	if more := len(warnings) - maxHeld; more > 0 {
		return append(warnings[:maxHeld], fmt.Sprintf("%d more PackageRevisions have the condition %s", more, condition.MergeWarnings))
	}
	return warnings
}

// addWarnings reports what the order holds, leaves behind or ignores. The message of an order that ends names what stays held.
func (e *evaluation) addWarnings() {
	e.decision.Warnings = append(e.decision.Warnings, e.leftInBase()...)
	if e.isNoOp() {
		e.decision.Warnings = append(e.decision.Warnings, fmt.Sprintf(
			"it changes nothing, since all its Spaces have revision %d already: to wait for a revision that is not published yet, name it in spec.packageRevision", e.Order.Status.RevisionNumber))
	}
	for _, item := range e.Order.Spec.Decisions {
		if item.Stage != "" && !hasStage(*e.workflow, item.Stage) {
			e.decision.Warnings = append(e.decision.Warnings, fmt.Sprintf("decision %d has no effect: ChangeWorkflow %s has no stage %s", item.Number, e.workflow.Name, item.Stage))
		}
	}
	e.decision.Warnings = append(e.decision.Warnings, e.mergeWarnings()...)
	e.decision.Withheld = Withholds(e.Facts)
	for _, item := range e.decision.Withheld[:min(len(e.decision.Withheld), maxHeld)] {
		e.decision.Warnings = append(e.decision.Warnings, item.String())
		if e.decision.Phase.HasEnded() {
			e.decision.Message += "; " + item.String()
		}
	}
}

// isNoOp reports whether the order has variants, and all of them received its change by other means.
func (e *evaluation) isNoOp() bool {
	variants := 0
	for _, s := range e.stages {
		for _, m := range s.members {
			if lacksChange(m) || hasPublished(e.Facts, e.Order, m.Space) {
				return false
			}
			variants += boolToInt(m.Name != e.Order.Spec.Space)
		}
	}
	return variants > 0 && e.Order.Spec.Reverts == ""
}

// abbreviate lists the first few names, and counts the rest.
func abbreviate(names []string) string {
	const limit = 5
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}

// addClusters adds a Space's cluster counts to sum. They count as waiting until the change is released.
func addClusters(sum *changev1alpha1.ClusterCounts, m *member) {
	counts := m.Status.Clusters
	sum.Desired += counts.Desired
	if !m.released {
		sum.Waiting += counts.Desired
		return
	}
	sum.Healthy += counts.Healthy
	sum.Progressing += counts.Progressing
	sum.Failed += counts.Failed
	sum.Waiting += counts.Waiting
	sum.Offline += counts.Offline
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
