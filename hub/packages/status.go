package packages

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// maxConflicts bounds the conflicts in a status.
	maxConflicts = 50
	// maxConflict bounds each value of a conflict in a status, in bytes.
	maxConflict = 1 << 10
	// maxFindings bounds the text of the functions' results in a status, in bytes.
	maxFindings = 8 << 10
)

// isFinal reports whether a reason persists until the spec changes.
func isFinal(reason string) bool {
	return reason != condition.ReasonWaiting && reason != condition.ReasonProgressing
}

// recordContents records new contents, and those that they replace.
func recordContents(status *v1alpha1.PackageRevisionStatus, result *engine.Outcome, cause string, now time.Time) {
	if status.Resources != result.Resources {
		status.History = slices.DeleteFunc(status.History, func(change v1alpha1.Change) bool { return change.Resources == result.Resources })
		status.History = slices.Insert(status.History, 0, v1alpha1.Change{Resources: result.Resources, Cause: cause, Time: metav1.NewTime(now)})
		status.History = status.History[:min(len(status.History), v1alpha1.MaxHistory+1)]
		status.Resources = result.Resources
	}
	status.UnmetGates, status.Invalid, status.Unusable = result.UnmetGates, condition.Message(result.Invalid), condition.Message(result.Unusable)
	status.NotDelivered = nil
	for _, line := range result.NotDelivered {
		status.NotDelivered = append(status.NotDelivered, truncate(line, maxFindings))
	}
	if result.Upstream != "" || result.Lock != nil {
		status.Upstream, status.UpstreamLock = result.Upstream, result.Lock
	}
}

// recordMergeWarnings keeps the warnings of an upgrade in a condition, because the render status of the contents does not outlast the draft.
func recordMergeWarnings(status *v1alpha1.PackageRevisionStatus, rendered *v1alpha1.RenderStatus) {
	if rendered == nil {
		return
	}
	var warnings []string
	for _, item := range rendered.Result.Items {
		if item.Image != string(v1alpha1.TaskTypeUpgrade) {
			continue
		}
		for _, result := range item.Results {
			if result.File != nil {
				result.Message = result.File.Path + ": " + result.Message
			}
			warnings = append(warnings, result.Message)
		}
	}
	if len(warnings) > 0 {
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: condition.MergeWarnings, Status: metav1.ConditionTrue, Reason: condition.MergeWarnings, Message: condition.Message(strings.Join(warnings, "; ")),
		})
	}
}

// recordReport records the conflicts and render failures of the last change.
func recordReport(status *v1alpha1.PackageRevisionStatus, result *engine.Outcome, failure error) {
	status.Conflicts, status.ConflictCount = nil, 0
	if conflict := (*task.ConflictError)(nil); errors.As(failure, &conflict) {
		status.ConflictCount = int32(len(conflict.Conflicts))
		for _, item := range conflict.Conflicts[:min(len(conflict.Conflicts), maxConflicts)] {
			for _, value := range []*string{&item.Base, &item.Ours, &item.Theirs} {
				*value = truncate(*value, maxConflict)
			}
			status.Conflicts = append(status.Conflicts, item)
		}
	}
	status.RenderStatus = nil
	if result != nil && result.Render != nil && result.Render.Error != "" {
		status.RenderStatus = failuresOf(result.Render)
	}
}

// failuresOf returns the functions that failed.
func failuresOf(rendered *v1alpha1.RenderStatus) *v1alpha1.RenderStatus {
	failures := *rendered
	failures.Result.Items = slices.DeleteFunc(slices.Clone(rendered.Result.Items), func(function v1alpha1.FunctionResult) bool { return function.ExitCode == 0 })
	return shorten(&failures, maxFindings)
}

// shorten truncates the unbounded output of functions to about limit bytes in total.
func shorten(rendered *v1alpha1.RenderStatus, limit int) *v1alpha1.RenderStatus {
	take := func(text string) string {
		text = truncate(text, limit/4)
		limit -= min(limit, len(text))
		return text
	}
	short := rendered.DeepCopy()
	short.Error = take(short.Error)
	for i := range short.Result.Items {
		function := &short.Result.Items[i]
		function.Stderr = take(function.Stderr)
		for j := range function.Results {
			const overhead = 200 // bytes for the names of object, field and file
			if limit -= overhead; limit <= 0 {
				function.Results = function.Results[:j]
				break
			}
			function.Results[j].Message = take(function.Results[j].Message)
		}
	}
	return short
}

func truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}

// setConditions sets the conditions. A revision is Ready when its spec is fully processed and it could be proposed.
func setConditions(revision *v1alpha1.PackageRevision, failure error) {
	status := &revision.Status
	status.ObservedGeneration = revision.Generation
	set := func(kind string, isTrue bool, reason, message string) {
		value := metav1.ConditionFalse
		if isTrue {
			value = metav1.ConditionTrue
		}
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: kind, Status: value, Reason: reason, Message: condition.Message(message), ObservedGeneration: revision.Generation,
		})
	}
	if rendered := status.RenderStatus; rendered != nil {
		set(condition.Rendered, false, condition.ReasonRenderFailed, rendered.Error)
	} else if status.Resources != "" {
		set(condition.Rendered, true, condition.ReasonRendered, "All functions of the package succeeded.")
	}
	if packagerevision.IsPublished(revision) {
		set(condition.Published, true, condition.ReasonPublished, "The revision is published, and its contents never change.")
	}
	reason, message := blocked(*status)
	switch {
	case failure != nil:
		set(condition.Ready, false, reasonOf(failure), failure.Error())
	case pendingStep(revision) != stepNone:
		set(condition.Ready, false, condition.ReasonProgressing, "More tasks of the spec are running.")
	case approval.Reason(revision) != "":
		set(condition.Ready, false, condition.ReasonApprovalWithdrawn, "it is not published, and its approval is withdrawn: "+approval.Reason(revision))
	case reason != "":
		set(condition.Ready, false, reason, message)
	default:
		set(condition.Ready, true, condition.ReasonReady, "The contents match the spec.")
	}
}

// blocked returns why the contents cannot be proposed, or empty strings.
func blocked(status v1alpha1.PackageRevisionStatus) (reason, message string) {
	switch {
	case status.RenderStatus != nil:
		return condition.ReasonRenderFailed, status.RenderStatus.Error
	case status.Invalid != "":
		return condition.ReasonInvalidObject, status.Invalid + `; if an object is not to be applied, annotate it with config.kubernetes.io/local-config: "true"`
	case status.Unusable != "":
		return condition.ReasonUnusable, status.Unusable
	case len(status.UnmetGates) > 0:
		return condition.ReasonGatesNotMet, "Conditions in the status of the Kptfile are not True: " + strings.Join(status.UnmetGates, ", ")
	}
	return "", ""
}

// pendingStep returns the next step, ignoring any failure in the conditions.
func pendingStep(revision *v1alpha1.PackageRevision) step {
	cleared := *revision
	cleared.Status.Conditions = nil
	return nextStep(&cleared)
}

func reasonOf(failure error) string {
	var conflict *task.ConflictError
	switch {
	case errors.As(failure, new(task.RetriableError)), function.IsTemporary(failure):
		return condition.ReasonWaiting
	case errors.As(failure, &conflict):
		return condition.ReasonConflicts
	default:
		return condition.ReasonTaskFailed
	}
}

// causeOf returns the cause for a history entry: the type of the last task.
func causeOf(tasks []v1alpha1.Task) string {
	if len(tasks) == 0 {
		return string(v1alpha1.TaskTypeInit)
	}
	return string(cmp.Or(tasks[len(tasks)-1].Type, v1alpha1.TaskTypeInit))
}
