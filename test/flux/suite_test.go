// Package flux tests the handover from Flux's real controllers on a local fleet; see TestHandoverFromFlux. FLUX is the
// directory with their binaries and CRDs.
package flux

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/test/internal/flux"
)

// waitTimeout bounds each wait.
const waitTimeout = 2 * time.Minute

var shared struct {
	wheel                  string
	fleet                  *fleet.Embedded
	spoke                  fleet.Cluster
	hubClient, spokeClient client.Client
}

func TestMain(m *testing.M) {
	if os.Getenv("FLUX") == "" {
		fmt.Println("Skipped: run make e2e-flux FLUX=/path/to/programs")
		return
	}
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "flux", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	shared.wheel = filepath.Join(binaries, "wheel")
	shared.fleet, err = fleet.Up(ctx, assets, binaries, fleet.Options{
		Dir: filepath.Join(dir, "fleet"), Spokes: fleet.DefaultSpokes()[:1], HubFlags: []string{"--insecure-git"},
	})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, shared.fleet.Err(), shared.fleet.Stop(ctx)) }()
	shared.spoke = shared.fleet.Spokes()[0]
	controllers, err := flux.Start(ctx, flux.Options{Programs: os.Getenv("FLUX"), Dir: filepath.Join(dir, "flux"), Cluster: shared.spoke})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, controllers.Stop(ctx)) }()
	if shared.hubClient, err = live.Connect(shared.fleet.Hub().Config); err != nil {
		return 1, err
	}
	if shared.spokeClient, err = live.Connect(shared.spoke.Config); err != nil {
		return 1, err
	}
	return tests()
}
