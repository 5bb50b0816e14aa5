package commitstatus

import (
	"slices"
	"time"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// recentCommits are kept even if their statuses are final and sent. maxCommits bounds the others too, while a git host is down.
	recentCommits = 5
	maxCommits    = 50
	// progressInterval is the minimum time between description updates for one state. GitHub stores every update, and
	// allows 1,000 per commit and name.
	progressInterval = 30 * time.Second
)

// decide returns the commits to report with their statuses, and the delay until a postponed description is due, or 0.
func decide(f *facts, before []changev1alpha1.ReportedCommit, now time.Time) (commits []changev1alpha1.ReportedCommit, postponed time.Duration) {
	commits = f.track(slices.Clone(before))
	for i := range commits {
		previous := commits[i].Statuses
		commits[i].Statuses = f.statuses(commits[i], i == len(commits)-1)
		for j, next := range commits[i].Statuses {
			sent := find(previous, next.Stage)
			switch {
			case sent == nil || sent.State != next.State:
			case sent.Description == next.Description:
				commits[i].Statuses[j] = *sent
			case sent.SentTime != nil && now.Sub(sent.SentTime.Time) < progressInterval:
				commits[i].Statuses[j] = *sent
				if wait := progressInterval - now.Sub(sent.SentTime.Time); postponed == 0 || wait < postponed {
					postponed = wait
				}
			}
		}
	}
	return f.prune(commits), postponed
}

func find(statuses []changev1alpha1.CommitStatus, stage string) *changev1alpha1.CommitStatus {
	if i := slices.IndexFunc(statuses, func(status changev1alpha1.CommitStatus) bool { return status.Stage == stage }); i >= 0 {
		return &statuses[i]
	}
	return nil
}

// statuses returns the current statuses of a commit, including those of stages that have since been removed.
func (f *facts) statuses(commit changev1alpha1.ReportedCommit, isNewest bool) (statuses []changev1alpha1.CommitStatus) {
	for _, s := range f.stages {
		previous := find(commit.Statuses, s.name)
		verdict := f.evaluate(commit, s, previous)
		if verdict.state == changev1alpha1.CommitPending && !githost.UpdatesPending(f.base.Spec.Git.CommitStatus.Provider) {
			verdict = pending("in progress") // details would soon be wrong
		}
		isOpen := verdict.state == changev1alpha1.CommitPending || verdict.state == changev1alpha1.CommitSuccess
		switch {
		case verdict == unchanged:
			statuses = append(statuses, *previous)
		case previous != nil || isNewest || isOpen || len(commit.Statuses) == 0: // a new stage leaves old commits alone
			statuses = append(statuses, verdict.forStage(s.name))
		}
	}
	for _, previous := range commit.Statuses {
		if f.hasStage(previous.Stage) {
			continue
		}
		if previous.State == changev1alpha1.CommitPending {
			previous = canceled(noLongerReported).forStage(previous.Stage)
		}
		statuses = append(statuses, previous)
	}
	return statuses
}

// track adds the commits that have new content or cannot be delivered. Other commits get no status, so in a repository
// with many Spaces a commit costs requests only for the Spaces that it changes.
func (f *facts) track(commits []changev1alpha1.ReportedCommit) []changev1alpha1.ReportedCommit {
	var newest int64
	for _, commit := range commits {
		if revision := f.revisions[commit.PackageRevision]; isPublished(revision) {
			newest = max(newest, revision.Status.Revision)
		}
	}
	for _, revision := range f.published[f.base.Spec.Package] { // catch revisions published and superseded between two reconciles
		if from := revision.Spec.Commit; newest > 0 && revision.Status.Revision > newest && from != nil && from.Repo == f.base.Spec.Git.Repo {
			commits = put(commits, changev1alpha1.ReportedCommit{ID: from.ID, Ref: from.Ref, PackageRevision: revision.Name})
		}
	}
	head := f.head()
	if head.ID == "" || head.PackageRevision != "" && len(commits) > 0 && commits[len(commits)-1].PackageRevision == head.PackageRevision {
		return commits
	}
	isKnown := slices.ContainsFunc(commits, func(commit changev1alpha1.ReportedCommit) bool {
		return commit.ID == head.ID || commit.PackageRevision == head.PackageRevision
	})
	if revision := f.revisions[head.PackageRevision]; !isKnown && revision != nil && revision.Spec.Commit != nil && revision.Spec.Commit.Repo == f.base.Spec.Git.Repo {
		head.ID, head.Ref = revision.Spec.Commit.ID, revision.Spec.Commit.Ref // later commits have only repeated its content
	}
	return put(commits, head)
}

// head returns the last commit that the source has read. Its ID is empty if that may be from before an edit of the repository's address.
func (f *facts) head() changev1alpha1.ReportedCommit {
	switch git, source := f.base.Status.Git, conditionOf(f.base.Status.Conditions, condition.SourceReady); {
	case git == nil || source.ObservedGeneration != f.base.Generation:
		return changev1alpha1.ReportedCommit{}
	case source.Reason == condition.ReasonGitFailed || source.Reason == condition.ReasonDependencyFailed:
		return changev1alpha1.ReportedCommit{ID: git.FailedCommit, Ref: git.Ref}
	default:
		return changev1alpha1.ReportedCommit{ID: git.Commit, Ref: git.Ref, PackageRevision: git.PackageRevision}
	}
}

// put appends a commit or moves it to the end. A known commit keeps its statuses, and the ref under which they were
// sent.
func put(commits []changev1alpha1.ReportedCommit, commit changev1alpha1.ReportedCommit) []changev1alpha1.ReportedCommit {
	if i := slices.IndexFunc(commits, func(known changev1alpha1.ReportedCommit) bool { return known.ID == commit.ID }); i >= 0 {
		commit.Ref, commit.Statuses = commits[i].Ref, commits[i].Statuses
		commits = slices.Delete(commits, i, i+1)
	}
	return append(commits, commit)
}

// prune drops the old commits whose statuses are final and sent, and that no stage runs.
func (f *facts) prune(commits []changev1alpha1.ReportedCommit) (kept []changev1alpha1.ReportedCommit) {
	inUse := map[string]bool{}
	for _, revision := range slices.Backward(f.published[f.base.Spec.Package]) {
		if revision.Spec.Commit != nil { // track would add it again
			inUse[revision.Name] = true
			break
		}
	}
	for _, s := range f.stages {
		for _, member := range s.members {
			if origin := f.original(f.origin(member, f.released(member))); origin != nil {
				inUse[origin.Name] = true
			}
		}
	}
	for i, commit := range commits {
		isOpen := slices.ContainsFunc(commit.Statuses, func(status changev1alpha1.CommitStatus) bool {
			return status.State == changev1alpha1.CommitPending || isUnsent(&status)
		})
		if isOpen || inUse[commit.PackageRevision] || i >= len(commits)-recentCommits {
			kept = append(kept, commit)
		}
	}
	// Drop from the middle: the oldest commits may be pending on the host, and the newest matter most. The rest arrived
	// during the outage, so the host has no status for them.
	if excess := len(kept) - maxCommits; excess > 0 {
		kept = slices.Delete(kept, maxCommits/2, maxCommits/2+excess)
	}
	return kept
}
