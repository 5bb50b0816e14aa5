package source

import (
	"context"
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// reusableBuild returns the last build if it is valid for a commit, or nil if the commit must be built. In a repository
// with many applications, most commits touch none of a given application's inputs.
func (r *Reconciler) reusableBuild(ctx context.Context, f *facts, tip head, last *buildResult) (*buildResult, error) {
	if last == nil || last.generation != f.space.Generation || last.parts != manifestset.HashParts(f.parts()) {
		return nil, nil
	}
	if hasMoved, err := r.fetcher(f).HasMoved(ctx, last.dependencies); err != nil || hasMoved {
		return nil, err
	}
	if last.commit.ID == tip.commit {
		return last, nil
	}
	snapshot, err := tip.remote.Snapshot(ctx, tip.commit, f.selection())
	if errors.As(err, new(git.ContentError)) { // the build reports this error
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	next := *last
	if next.inputs == "" { // restored from the status
		earlier, err := tip.remote.Snapshot(ctx, last.commit.ID, f.selection())
		if errors.Is(err, git.ErrBusy) {
			return nil, err
		} else if err != nil { // a force push may have removed it
			return nil, nil
		}
		next.inputs = earlier.Files.Hash()
	}
	if next.inputs != snapshot.Files.Hash() {
		return nil, nil
	}
	next.setCommit(tip.commit, snapshot)
	next.isRepeated, f.state.build = true, &next
	return &next, nil
}

// isOnlyNewCommit reports whether a status differs from the stored one only in naming a commit that delivers nothing new. Writing it would
// cost a write and an Event for every Space and every commit of a repository. A fetch that a user has requested is always reported.
func isOnlyNewCommit(stored, next *changev1alpha1.Space, build *buildResult) bool {
	before, after := stored.Status.Git, next.Status.Git
	if before == nil || after == nil || build == nil || before.Commit == after.Commit || !build.isRepeated && !isReady(next) {
		return false
	}
	status := next.Status.DeepCopy()
	status.Git.Commit, status.Git.Skipped = before.Commit, before.Skipped
	ready := meta.FindStatusCondition(status.Conditions, condition.SourceReady)
	ready.Message = strings.Replace(ready.Message, head{ref: after.Ref, commit: after.Commit}.String(), head{ref: after.Ref, commit: before.Commit}.String(), 1)
	return equality.Semantic.DeepEqual(stored.Status, *status)
}
