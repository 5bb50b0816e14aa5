// Package released builds a released commit from this repository's history, and caches its sources and binaries. Start
// with Checkout.
package released

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/goflags"
)

// Latest is the commit of the latest release.
const Latest = "2547ebe"

// Baseline is the release that the goals and figures of docs/performance.md refer to.
const Baseline = "0bb26ff"

// keepUnused is how long an unused release stays in the cache. Each takes about 400 MB.
const keepUnused = 30 * 24 * time.Hour

// Checkout returns a folder in the user's cache with the files of a commit, and its programs in bin. An empty commit means Latest.
func Checkout(ctx context.Context, repository, commit string) (string, error) {
	hash, err := resolve(ctx, repository, cmp.Or(commit, Latest))
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "wheelwright", "releases")
	dir := filepath.Join(cache, hash)
	if now := time.Now(); os.Chtimes(dir, now, now) == nil {
		return dir, nil
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	removeUnused(cache)
	staging, err := os.MkdirTemp(cache, "unfinished-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(staging)
	fmt.Fprintf(os.Stderr, "Building release %.7s: this takes minutes if its dependencies are not compiled yet. It is then cached in %s.\n", hash, cache)
	if err := build(ctx, repository, hash, staging); err != nil {
		return "", fmt.Errorf("building release %.7s: %w", hash, err)
	}
	if err := os.Rename(staging, dir); err != nil && !os.IsExist(err) { // another process may have finished first
		return "", err
	}
	return dir, nil
}

func resolve(ctx context.Context, repository, commit string) (string, error) {
	shallow, err := Output(ctx, repository, "git", "rev-parse", "--is-shallow-repository")
	if err != nil {
		return "", fmt.Errorf("release %s is built from the git history: run this in a clone of the repository: %w", commit, err)
	}
	hash, err := Output(ctx, repository, "git", "rev-parse", "--verify", "--end-of-options", commit+"^{commit}")
	switch {
	case err == nil:
		return hash, nil
	case shallow == "true":
		return "", fmt.Errorf("commit %s is not in this shallow clone: run git fetch --unshallow", commit)
	}
	return "", fmt.Errorf("commit %s is not in this repository: set FROM to a commit or tag, such as %s", commit, Latest)
}

func build(ctx context.Context, repository, hash, dir string) error {
	archive := filepath.Join(dir, "source.tar")
	defer os.Remove(archive)
	if _, err := Output(ctx, repository, "git", "archive", "--output", archive, hash); err != nil {
		return err
	}
	if _, err := Output(ctx, dir, "tar", "-xf", archive); err != nil {
		return err
	}
	_, err := Go(ctx, dir, "build", "-o", "bin/", "./cmd/...")
	return err
}

// removeUnused evicts old releases. It ignores errors, which only waste disk space.
func removeUnused(cache string) {
	entries, _ := os.ReadDir(cache)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > keepUnused {
			_ = os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}

// Go runs go build or go list in dir as Output does. It uses this checkout's flags for every release, so that they share the build cache.
func Go(ctx context.Context, dir, subcommand string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, "go", slices.Concat([]string{subcommand, "-buildvcs=false"}, goflags.Args(), args)...)
	command.Env = append(os.Environ(), goflags.Env()...)
	return output(command, dir)
}

// Output runs a program in dir and returns its trimmed standard output. An error includes its standard error.
func Output(ctx context.Context, dir, program string, args ...string) (string, error) {
	return output(exec.CommandContext(ctx, program, args...), dir)
}

func output(command *exec.Cmd, dir string) (string, error) {
	var stderr bytes.Buffer
	command.Dir, command.Stderr = dir, &stderr
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%.200s: %w\n%s%s", command, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
