package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var packagesInGit = rounds(1000, 5)

// packagesFromGit measures how long the hub takes to read a git repository with many packages. The floor is git's own clone of it.
func (b *bench) packagesFromGit(ctx context.Context) (results []record, err error) {
	dir, err := os.MkdirTemp("", "wheelwright-git-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, err := gitserver.Start(ctx, dir, "", "")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.Stop()) }()
	url, err := server.Create(ctx, "many")
	if err != nil {
		return nil, err
	}
	if err := fillGit(ctx, filepath.Join(dir, "many.git"), filepath.Join(dir, "work")); err != nil {
		return nil, err
	}
	start := time.Now()
	if out, err := exec.CommandContext(ctx, "git", "clone", "--quiet", url, filepath.Join(dir, "clone")).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("git clone: %w: %s", err, out)
	}
	floor := time.Since(start)
	start = time.Now()
	repository := &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "many"}, Spec: packagev1alpha1.RepositorySpec{
		Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: url},
	}}
	if err := b.hubClient.Create(ctx, repository); err != nil {
		return nil, err
	}
	err = wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 10*time.Minute, true, func(ctx context.Context) (bool, error) {
		err := b.hubClient.Get(ctx, client.ObjectKeyFromObject(repository), repository)
		return int(repository.Status.Revisions) == packagesInGit, err
	})
	if err != nil {
		return nil, fmt.Errorf("%d of %d packages were imported: %w", repository.Status.Revisions, packagesInGit, err)
	}
	return []record{measured("package-from-git", float64(time.Since(start).Milliseconds()), "ms").
		withFloor(float64(floor.Milliseconds()), "git clone")}, nil
}

// fillGit adds all packages in one commit, and tags each.
func fillGit(ctx context.Context, repository, work string) error {
	for n := range packagesInGit {
		folder := filepath.Join(work, fmt.Sprintf("web-%d", n))
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return err
		}
		for name, text := range packageOf(1) {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				return err
			}
		}
	}
	const commit = `set -e
git --git-dir="$1" --work-tree="$2" add --all
git --git-dir="$1" --work-tree="$2" -c user.name=bench -c user.email=bench@example.com commit --quiet --message packages
git --git-dir="$1" rev-parse HEAD`
	out, err := exec.CommandContext(ctx, "sh", "-c", commit, "sh", repository, work).CombinedOutput()
	if err != nil {
		return fmt.Errorf("committing the packages: %w: %s", err, out)
	}
	var tags strings.Builder
	for n := range packagesInGit {
		fmt.Fprintf(&tags, "create refs/tags/web-%d/v1 %s\n", n, strings.TrimSpace(string(out)))
	}
	update := exec.CommandContext(ctx, "git", "--git-dir="+repository, "update-ref", "--stdin")
	update.Stdin = strings.NewReader(tags.String())
	if out, err := update.CombinedOutput(); err != nil {
		return fmt.Errorf("tagging the packages: %w: %s", err, out)
	}
	return nil
}
