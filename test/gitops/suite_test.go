// Package gitops tests delivery from a commit to production, and its monitoring, on a fleet with a real git server and
// Prometheus. It needs prometheus and promtool on the PATH. Start with TestFromCommitToProduction.
package gitops

import (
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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/testplane"
)

// waitTimeout bounds each wait.
const waitTimeout = 2 * time.Minute

var shared struct {
	dir   string
	wheel string
	fleet *fleet.Embedded
	// clients is keyed by cluster name: hub, dev, staging and prod.
	clients map[string]client.WithWatch
	// prometheus is the address configured in the hub. The test that needs the server starts it.
	prometheus string
}

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "gitops", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	for _, program := range []string{"prometheus", "promtool"} {
		if _, err := exec.LookPath(program); err != nil {
			return 1, fmt.Errorf("%w: on Debian, run apt-get install --no-install-recommends prometheus", err)
		}
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	ports, err := loopback.FreePorts(1)
	if err != nil {
		return 1, err
	}
	shared.dir, shared.prometheus = dir, fmt.Sprintf("127.0.0.1:%d", ports[0])
	shared.wheel = filepath.Join(binaries, "wheel")
	shared.fleet, err = fleet.Up(ctx, assets, binaries, fleet.Options{
		Dir: filepath.Join(dir, "fleet"), Spokes: demo.GitOpsSpokes(), HubFlags: []string{"--insecure-git", "--prometheus-server=main=http://" + shared.prometheus},
	})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, shared.fleet.Err(), shared.fleet.Stop(ctx)) }()
	shared.clients = map[string]client.WithWatch{}
	for _, cluster := range append(shared.fleet.Spokes(), shared.fleet.Hub()) {
		if shared.clients[cluster.Name], err = live.Connect(cluster.Config); err != nil {
			return 1, err
		}
	}
	return tests()
}
