package commitstatus

import (
	"fmt"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// verdict is the status of a commit in a stage. A repository can be public, so its text never quotes an error, a user or a commit message.
type verdict struct {
	state changev1alpha1.CommitState
	text  string
}

// unchanged keeps the previous status, which must exist.
var unchanged = verdict{}

const (
	waiting          = "waiting"
	superseded       = "superseded by a later change"
	noLongerReported = "no longer reported"
)

func pending(text string) verdict  { return verdict{changev1alpha1.CommitPending, text} }
func canceled(text string) verdict { return verdict{changev1alpha1.CommitCanceled, text} }
func failed(text string) verdict   { return verdict{changev1alpha1.CommitFailure, text} }

func (v verdict) forStage(stage string) changev1alpha1.CommitStatus {
	if stage == "" {
		return changev1alpha1.CommitStatus{State: v.state, Description: v.text}
	}
	return changev1alpha1.CommitStatus{Stage: stage, State: v.state, Description: stage + ": " + v.text}
}

// withHint appends the command that shows the details.
func withHint(text string, space *changev1alpha1.Space) string {
	return fmt.Sprintf("%s; see wheel why space %s -n %s", text, space.Name, space.Namespace)
}

// evaluate decides the status of a commit in a stage. previous is nil if there was none.
func (f *facts) evaluate(commit changev1alpha1.ReportedCommit, s stage, previous *changev1alpha1.CommitStatus) verdict {
	revision := f.revisions[commit.PackageRevision]
	if !isPublished(revision) {
		return f.evaluateSource(commit, revision, previous)
	}
	current, order := f.rolloutOf(s, revision), f.orderOf(revision)
	switch {
	case current.isReplaced && hasState(previous, changev1alpha1.CommitPending) && f.wasProven(order, s):
		return verdict{changev1alpha1.CommitSuccess, "was healthy until a later change replaced it"}
	case current.isReplaced:
		return supersede(previous)
	case f.rollsBack(order, s, current), current.isUndone && (order == nil || order.Status.Phase.HasEnded()):
		return failed("rolled back")
	case current.unhealthy != nil:
		return failed(withHint(current.counts(), current.unhealthy))
	case hasFailedCheck(order, current.running):
		return failed(current.counts() + ", but a check has failed")
	case current.isComplete() && current.healthy == len(s.members):
		return verdict{changev1alpha1.CommitSuccess, current.counts()}
	case current.isComplete() && current.healthy+current.undecided == len(s.members) && previous != nil:
		return unchanged
	case current.isComplete() && !current.isPaused:
		return pending(current.counts())
	case current.refusing != nil:
		return failed(withHint("not delivered", current.refusing))
	}
	result := f.evaluateUndelivered(revision, order, s, current)
	switch {
	case result.state == changev1alpha1.CommitCanceled && hasState(previous, changev1alpha1.CommitFailure): // the earlier failure is more informative
		return unchanged
	case result.state == changev1alpha1.CommitPending && len(current.running) > 0:
		return pending(current.counts())
	}
	return result
}

// evaluateSource handles a commit whose revision is nil or unpublished.
func (f *facts) evaluateSource(commit changev1alpha1.ReportedCommit, revision *packagev1alpha1.PackageRevision, previous *changev1alpha1.CommitStatus) verdict {
	source, git := conditionOf(f.base.Status.Conditions, condition.SourceReady), f.base.Status.Git
	var lifecycle packagev1alpha1.Lifecycle
	if revision != nil {
		lifecycle = revision.Spec.Lifecycle
	}
	isHead := git != nil && git.PackageRevision == commit.PackageRevision && (commit.PackageRevision != "" || git.Commit == commit.ID)
	switch {
	case commit.PackageRevision == "" && git != nil && git.FailedCommit == commit.ID:
		return failed(withHint("not delivered: a download has failed", f.base))
	case isHead && source.Reason == condition.ReasonInvalidSource:
		return failed(withHint("not delivered: invalid", f.base))
	case lifecycle == packagev1alpha1.Draft && revision.Spec.ProposedBy != "":
		return failed("not delivered: its package was rejected")
	case lifecycle == packagev1alpha1.Proposed && (!isHead || source.Reason == condition.ReasonApprovalRequired):
		return pending("waiting for the approval of its package")
	case isHead && commit.PackageRevision != "", lifecycle == packagev1alpha1.Published:
		return pending(waiting)
	}
	return supersede(previous)
}

// supersede handles a commit that a later one has replaced: a final status stays, and a pending one is canceled.
func supersede(previous *changev1alpha1.CommitStatus) verdict {
	if previous == nil || previous.State == changev1alpha1.CommitPending {
		return canceled(superseded)
	}
	return unchanged
}

func hasState(status *changev1alpha1.CommitStatus, state changev1alpha1.CommitState) bool {
	return status != nil && status.State == state
}
