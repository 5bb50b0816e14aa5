// Package hub injects faults into real hub manager processes on a control plane with simulated clusters: the leader is
// killed or frozen mid-operation, and clusters become unreachable. No operation may be lost, repeated or blocked. Start
// with leader_test.go.
package hub

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/test/simulated"
)

const (
	// clusters is the size of the fleet. The last unreachable clusters never report.
	clusters    = 200
	unreachable = clusters / 20
	// namespace of all Applications.
	namespace = "fault"
)

// suite holds the state that all tests share.
type suite struct {
	// ctx bounds the lifetime of started processes, even if the suite is interrupted.
	ctx    context.Context
	dir    string
	binary string
	config *rest.Config
	client client.WithWatch
}

var shared suite

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "fault", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	shared.ctx, shared.dir = ctx, dir
	shared.binary = filepath.Join(binaries, "hub")
	running, err := fleet.Up(ctx, assets, binaries, fleet.Options{Dir: dir})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, running.Stop(ctx)) }()
	shared.config = rest.CopyConfig(running.Hub().Config)
	shared.config.QPS = -1
	return withClusters(ctx, func() (int, error) {
		// The tests start their own managers.
		if err := running.Pods(running.Hub().Name).Pause(ctx); err != nil {
			return 1, err
		}
		return tests()
	})
}

// withClusters joins the clusters, simulates their agents, and runs the tests when all of them have the addon.
func withClusters(ctx context.Context, tests func() (int, error)) (int, error) {
	var err error
	if shared.client, err = simulated.NewClient(shared.config); err != nil {
		return 1, err
	}
	if err := simulated.PrepareHub(ctx, shared.client, namespace); err != nil {
		return 1, err
	}
	names := simulated.Names(clusters)
	agents, err := simulated.NewAgents(shared.config, names[clusters-unreachable:]...)
	if err != nil {
		return 1, err
	}
	if err := simulated.Join(ctx, shared.client, names); err != nil {
		return 1, err
	}
	if err := simulated.EnableAddon(ctx, shared.client, names); err != nil {
		return 1, err
	}
	agentsCtx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- agents.Run(agentsCtx) }()
	code := 1
	if err = awaitAddons(ctx); err == nil {
		code, err = tests()
	}
	cancel()
	return code, errors.Join(err, <-done)
}

// awaitAddons waits until the agent is installed on all reachable clusters, so that its works do not affect the tests.
func awaitAddons(ctx context.Context) error {
	installed := 0
	err := wait.PollUntilContextTimeout(ctx, time.Second, waitTimeout, true, func(ctx context.Context) (bool, error) {
		addons := &addonv1alpha1.ManagedClusterAddOnList{}
		if err := shared.client.List(ctx, addons); err != nil {
			return false, err
		}
		installed = 0
		for i := range addons.Items {
			if meta.IsStatusConditionTrue(addons.Items[i].Status.Conditions, addonv1alpha1.ManagedClusterAddOnManifestApplied) {
				installed++
			}
		}
		return installed == clusters-unreachable, nil
	})
	if err != nil {
		return fmt.Errorf("%d clusters of %d have the agent: %w", installed, clusters-unreachable, err)
	}
	return nil
}
