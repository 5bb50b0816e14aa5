// Package upgrade tests upgrading a running fleet from a release to this checkout. FROM is the release's commit, by
// default the latest. Start with TestUpgrade.
package upgrade

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/pods"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/test/internal/released"
)

// version is a folder with the sources of one version, and its programs in bin.
type version struct{ dir, image string }

func (v version) path(name string) string { return filepath.Join(v.dir, name) }

func (v version) has(name string) bool {
	_, err := os.Stat(v.path(name))
	return err == nil
}

var (
	old     = version{image: "wheelwright/wheelwright:old"}
	current = version{image: "wheelwright/wheelwright:current"}

	// fleetDir has the fleet's files, and in bin the links to the programs that pods start.
	fleetDir       string
	hub, dev, prod *cluster
)

func spokes() []*cluster { return []*cluster{dev, prod} }

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "upgrade", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	fleetDir = dir
	if current.dir, err = build.Root(); err != nil {
		return 1, err
	}
	if old.dir, err = released.Checkout(ctx, current.dir, os.Getenv("FROM")); err != nil {
		return 1, err
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	running, err := fleet.Up(ctx, assets, binaries, fleet.Options{Dir: dir, Spokes: fleet.DefaultSpokes(), WithoutWheelwright: true})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, running.Err(), running.Stop(ctx)) }()
	hub, dev, prod = &cluster{Cluster: running.Hub()}, &cluster{Cluster: running.Spokes()[0]}, &cluster{Cluster: running.Spokes()[1]}
	for _, c := range append(spokes(), hub) {
		if err = c.connect(); err != nil {
			return 1, err
		}
		c.pods, err = pods.Follow(c.Config, c.deployment().Namespace, c.deployment().Name, pods.Options{
			Binaries: map[string]string{"/hub": filepath.Join(dir, "bin/hub"), "/agent": filepath.Join(dir, "bin/agent")},
			LogDir:   filepath.Join(dir, c.Name, "logs"),
		})
		if err != nil {
			return 1, err
		}
		defer func() { err = errors.Join(err, c.pods.Stop(ctx)) }()
	}
	return tests()
}
