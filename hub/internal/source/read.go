package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxLine bounds the author and the subject of a commit, in bytes.
const maxLine = 256

// read builds a commit into the files of a package, and caches the result. An invalid commit is recorded in the result,
// not returned as an error.
func (r *Reconciler) read(ctx context.Context, f *facts, tip head) (content.Files, error) {
	ctrl.LoggerFrom(ctx).Info("building commit", "commit", tip.commit)
	build := &buildResult{generation: f.space.Generation, parts: manifestset.HashParts(f.parts()), commit: packagev1alpha1.Commit{Repo: f.space.Spec.Git.Repo, ID: tip.commit}}
	var folder *manifestset.Folder
	fetcher := r.fetcher(f)
	snapshot, err := tip.remote.Snapshot(ctx, tip.commit, f.selection())
	if err == nil {
		build.inputs = snapshot.Files.Hash()
		build.setCommit(tip.commit, snapshot)
		folder, err = r.packageOf(ctx, fetcher, f, snapshot.Files)
	}
	build.dependencies = fetcher.Records()
	switch {
	case errors.As(err, new(*dependency.Error)):
		return nil, err
	case errors.As(err, new(git.ContentError)), errors.As(err, new(gitsource.InvalidError)):
		f.state.build, build.invalid = build, err
		return nil, nil
	case err != nil:
		return nil, err
	}
	build.commit.ContentHash = folder.Files.SourceHash()
	for _, line := range manifestset.Summary(folder.Notices) {
		build.skipped = append(build.skipped, diagnosis.Bound(line))
	}
	f.state.build = build
	return folder.Files, nil
}

func (b *buildResult) setCommit(commit string, snapshot *git.Snapshot) {
	b.commit.ID, b.commit.Author, b.commit.Subject, b.commit.Time = commit, oneLine(snapshot.Author), oneLine(snapshot.Subject), nil
	if year := snapshot.Time.UTC().Year(); year > 1970 && year <= 9999 { // git accepts any timestamp, but the API does not
		b.commit.Time = &metav1.Time{Time: snapshot.Time}
	}
}

// selection returns the repository paths that the package is built from.
func (f *facts) selection() git.Selection {
	return git.Selection(gitsource.Of(f.space, f.spaces).Selection())
}

// packageOf builds the Space's package from the files of its selection.
func (r *Reconciler) packageOf(ctx context.Context, fetcher *dependency.Fetcher, f *facts, repository content.Files) (*manifestset.Folder, error) {
	dir, err := r.remotes.TempDir()
	if err != nil {
		return nil, fmt.Errorf("checking out the commit: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	folder, err := gitsource.Of(f.space, f.spaces).Build(ctx, dir, fetcher, repository, newest(f.revisions, isFromCommit))
	if err != nil && !errors.As(err, new(*dependency.Error)) && (function.IsTemporary(err) || ctx.Err() != nil) {
		return nil, errBusy
	}
	return folder, err
}

// oneLine makes text from a commit safe to store and to print. An ellipsis marks where it was truncated.
func oneLine(text string) string {
	const ellipsis = "…"
	if len(text) > maxLine {
		text = strings.ToValidUTF8(text[:maxLine-len(ellipsis)], "") + ellipsis
	}
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
	return strings.TrimSpace(text)
}
