package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Interval returns the poll interval of a git source.
func Interval(spec *changev1alpha1.GitSource) time.Duration {
	if spec == nil || spec.Poll == nil {
		return time.Minute
	}
	return max(spec.Poll.Duration, time.Second)
}

// buildResult is the result of building a commit into a package, for one generation of the Space.
type buildResult struct {
	generation int64
	// parts is the hash of what the variants selected.
	parts   string
	commit  packagev1alpha1.Commit
	skipped []string
	// dependencies are the downloads that it needed.
	dependencies []dependency.Record
	// invalid is the reason why the commit is not a valid package.
	invalid error
	// inputs is the hash of the files that it was built from, if this process knows them. isRepeated is set if an earlier commit had them too.
	inputs     string
	isRepeated bool
}

// head is the commit to follow.
type head struct {
	remote      *git.Remote
	ref, commit string
}

func (h head) String() string {
	return fmt.Sprintf("commit %.7s of %s", h.commit, strings.TrimPrefix(strings.TrimPrefix(h.ref, branches), tags))
}

// follow takes the next step to publish the newest commit, and fills in status.git.
func (r *Reconciler) follow(ctx context.Context, f *facts) (readiness, error) {
	before := ptr.Deref(f.space.Status.Git, changev1alpha1.GitSourceStatus{})
	status := before.DeepCopy()
	f.space.Status.Git, status.FailedCommit = status, ""
	latest, followed := newest(f.revisions, nil), newest(f.revisions, isFromCommit)

	// 1. Find the commit, and build it unless the last build still applies.
	tip, err := r.findHead(ctx, f, followed)
	status.LastHandledFetch = f.state.handled
	var files content.Files
	var build *buildResult
	if err == nil {
		build, err = r.reusableBuild(ctx, f, tip, cmp.Or(f.state.build, buildFromStatus(f.space, followed)))
	}
	if err == nil && build == nil {
		files, err = r.read(ctx, f, tip)
		if build = f.state.build; err != nil && tip.commit != before.Commit {
			status.FailedCommit = tip.commit
		}
	}
	if err != nil {
		return failedFetch(err, tip, latest)
	}
	f.state.fetched.Store(ptr.To(f.state.listed))
	status.Ref, status.Commit, status.PackageRevision, status.Skipped = tip.ref, tip.commit, "", build.skipped
	status.Parts = build.parts
	loop, err := r.findLoop(ctx, f, tip.ref)
	if err != nil {
		return readiness{}, err
	}
	if invalid := cmp.Or(loop, build.invalid); invalid != nil {
		return readinessf(condition.ReasonInvalidSource, "%s: %v%s", tip, invalid, keptRevisionSuffix(latest)), nil
	}
	status.Dependencies = build.dependencies

	// 2. Stop if its content is published.
	wanted := revisionFor(f.space, build.commit, latest)
	wanted.Spec.Commit.Ref = tip.ref
	if isDone(wanted, latest, followed, before) {
		status.PackageRevision = followed.Name
		result := readinessf(condition.ReasonPublished, "%s is published as revision %d", tip, followed.Status.Revision)
		if followed != latest {
			result.message += fmt.Sprintf("; revision %d is not from git, and stays until a commit changes the content", latest.Status.Revision)
		}
		return result, r.deleteSuperseded(ctx, f, "", true)
	}

	// 3. Publish it.
	status.PackageRevision = wanted.Name
	result, err := r.publish(ctx, f, wanted, func() (content.Files, error) {
		if files == nil {
			var err error
			if files, err = r.read(ctx, f, tip); err != nil || f.state.build.invalid != nil {
				return nil, cmp.Or(err, f.state.build.invalid)
			}
			if f.state.build.commit.ContentHash != build.commit.ContentHash { // a dependency has moved since the first build
				return nil, errBusy
			}
		}
		return files, r.keepRendered(ctx, files, followed)
	})
	if errors.As(err, new(*dependency.Error)) {
		status.FailedCommit = tip.commit
		return failedFetch(err, tip, latest)
	}
	if result.message = fmt.Sprintf("%s: %s", tip, result.message); result.reason == condition.ReasonInvalidSource {
		result.message += keptRevisionSuffix(latest)
	}
	return result, err
}

// buildFromStatus restores the build that an earlier process published, or returns nil. A restart thus builds nothing,
// and an upgraded hub cannot build an old commit differently and publish the result.
func buildFromStatus(space *changev1alpha1.Space, followed *packagev1alpha1.PackageRevision) *buildResult {
	ready := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady)
	if !isReady(space) || followed == nil || followed.Name != space.Status.Git.PackageRevision {
		return nil
	}
	build := &buildResult{generation: ready.ObservedGeneration, parts: space.Status.Git.Parts, commit: *followed.Spec.Commit, skipped: space.Status.Git.Skipped}
	build.commit.ID, build.dependencies = space.Status.Git.Commit, space.Status.Git.Dependencies
	return build
}

// isDone reports whether the content of wanted needs no new revision. Unchanged content does not override a later
// manual revision, such as a rollback, unless the Space has only just started to follow git.
func isDone(wanted, latest, followed *packagev1alpha1.PackageRevision, before changev1alpha1.GitSourceStatus) bool {
	if followed == nil || followed.Spec.Commit.ContentHash != wanted.Spec.Commit.ContentHash {
		return false
	}
	return followed == latest || before.Commit != "" && before.PackageRevision != wanted.Name
}

func failedFetch(err error, tip head, latest *packagev1alpha1.PackageRevision) (readiness, error) {
	if errors.Is(err, git.ErrBusy) || errors.Is(err, errBusy) || errors.Is(err, worker.ErrBusy) {
		return readiness{}, errBusy
	}
	if errors.As(err, new(*dependency.Error)) {
		return readinessf(condition.ReasonDependencyFailed, "%s: %v%s", tip, err, keptRevisionSuffix(latest)), nil
	}
	return readinessf(condition.ReasonGitFailed, "%v%s", err, keptRevisionSuffix(latest)), nil
}

func keptRevisionSuffix(latest *packagev1alpha1.PackageRevision) string {
	if latest == nil {
		return ""
	}
	return fmt.Sprintf("; revision %d stays", latest.Status.Revision)
}

// findHead lists the server's references, unless any Space has done so within the interval. A change to the spec or the
// fetch annotation forces a new listing.
func (r *Reconciler) findHead(ctx context.Context, f *facts, followed *packagev1alpha1.PackageRevision) (head, error) {
	spec, requested := f.space.Spec.Git, f.space.Annotations[changev1alpha1.FetchAnnotation]
	since := time.Now()
	ready := meta.FindStatusCondition(f.space.Status.Conditions, condition.SourceReady)
	if isNew := ready == nil || ready.ObservedGeneration != f.space.Generation; !isNew && requested == f.state.handled {
		since = since.Add(-Interval(spec))
	}
	if since.Before(f.state.listed) { // changed credentials have a separate cached listing, which may be older
		since = f.state.listed
	}
	since = later(since, f.state.cursor.wantedSince())
	remote, err := packages.OpenRemote(ctx, r.hubReader, r.remotes, f.space.Namespace, spec.Repo, spec.SecretRef)
	if err != nil {
		f.state.listed, f.state.handled = time.Now(), requested
		return head{}, err
	}
	listing := remote.ListSince(ctx, since)
	if errors.Is(listing.Err, git.ErrBusy) {
		return head{}, listing.Err
	}
	f.state.listed, f.state.handled = listing.Time, requested
	if listing.Err != nil {
		return head{}, listing.Err
	}
	var last *packagev1alpha1.Commit
	if followed != nil {
		last = followed.Spec.Commit
	}
	ref, err := chooseReference(spec, listing, last)
	return head{remote: remote, ref: ref, commit: git.CommitOf(listing.References, ref)}, err
}

// revisionFor returns the revision that follows latest with the content of a commit. Its name depends on nothing else, so a restarted hub
// finds it again, and an unrelated commit does not replace a proposal that is under review.
func revisionFor(space *changev1alpha1.Space, commit packagev1alpha1.Commit, latest *packagev1alpha1.PackageRevision) *packagev1alpha1.PackageRevision {
	number, first := int64(1), packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}
	if latest != nil {
		number = latest.Status.Revision + 1
		first = packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: latest.Name}}}
	}
	revision := newRevision(space, fmt.Sprintf("git-%d-%.10s", number, commit.ContentHash), first)
	revision.Spec.Commit = &commit
	return revision
}

func isFromCommit(revision *packagev1alpha1.PackageRevision) bool { return revision.Spec.Commit != nil }
