// Package gitea tests webhooks and commit statuses on a fleet, with a real Gitea on loopback. It needs gitea on the PATH, or its path in
// the variable GITEA. Start with TestWebhooksAndCommitStatuses.
package gitea

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
)

// waitTimeout bounds each wait.
const waitTimeout = 2 * time.Minute

var shared struct {
	dir, binaries, gitea string
	// giteaDir is outside dir, which the user that runs Gitea may be unable to enter.
	giteaDir string
	fleet    *fleet.Embedded
}

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "gitea", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	if shared.gitea, err = exec.LookPath(cmp.Or(os.Getenv("GITEA"), "gitea")); err != nil {
		return 1, fmt.Errorf("%w: run micromamba create -p DIR -c conda-forge gitea, and set GITEA=DIR/bin/gitea", err)
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	shared.dir, shared.binaries = dir, binaries
	if shared.giteaDir, err = os.MkdirTemp(filepath.Dir(dir), "wheelwright-gitea-data-"); err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(shared.giteaDir)) }()
	shared.fleet, err = fleet.Up(ctx, assets, binaries, fleet.Options{Dir: filepath.Join(dir, "fleet"), Spokes: fleet.DefaultSpokes(), HubFlags: []string{"--insecure-git"}})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, shared.fleet.Err(), shared.fleet.Stop(ctx)) }()
	return tests()
}
