package git

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// Resolve returns the commit of a ref, or of the default branch if ref is empty, by a listing that is not older than since. Like git, it
// prefers a tag to a branch of the same name.
func (r *Remote) Resolve(ctx context.Context, ref string, since time.Time) (commit string, isBranch bool, err error) {
	if IsCommit(ref) {
		return strings.ToLower(ref), false, nil
	}
	listing := r.ListSince(ctx, since)
	if listing.Err != nil {
		return "", false, listing.Err
	}
	names := []string{ref, "refs/" + ref, "refs/tags/" + ref, "refs/heads/" + ref}
	if ref == "" || ref == "HEAD" {
		names = []string{"refs/heads/" + listing.DefaultBranch}
	}
	for _, name := range names {
		if commit := CommitOf(listing.References, name); commit != "" {
			return commit, strings.HasPrefix(name, "refs/heads/"), nil
		}
	}
	return "", false, fmt.Errorf("the branch or tag %s is %w in %s; a commit needs its full hash", cmp.Or(ref, "HEAD"), ErrNotFound, r.url)
}

// Files returns the files of the Snapshot of one directory.
func (r *Remote) Files(ctx context.Context, commit, dir string, references func(name, data string) []string) (content.Files, error) {
	snapshot, err := r.Snapshot(ctx, commit, Selection{Paths: []string{dir}, References: references})
	if err != nil {
		return nil, err
	}
	return snapshot.Files, nil
}
