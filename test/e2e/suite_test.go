// Package e2e tests Wheelwright on a hub and two spokes, with its pods deployed from the shipped manifests. Start with
// delivery_test.go and helpers_test.go.
//
// FLEET selects the fleet: embedded (the default); upstream, which adds the real OCM binaries from the directory OCM;
// kind, which needs Docker and clusteradm and uses NODE_IMAGE; or existing, for clusters dev-eu and prod-eu that have
// joined a real OCM hub. FEEDBACK selects how embedded work agents report: watch, or poll like older OCM releases.
//
// A test calls t.Parallel if it stays within its own namespace and definitions. Tests that stop a process, cordon a
// node, change the addon, read whole clusters or saturate the machine run serially.
package e2e

import (
	"context"
	"errors"
	"os"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/go-logr/logr"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/test/invariant"
)

// suite holds the fleet that all tests share.
type suite struct {
	fleet        target
	hubClient    client.WithWatch
	spokeClients map[string]client.WithWatch
}

var shared suite

func TestMain(m *testing.M) {
	workers.Serve()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "e2e", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	steps := terminal.NewSteps(os.Stderr)
	running, err := startFleet(ctx, dir, steps.Begin)
	steps.Close()
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, running.Err(), running.Stop(ctx)) }()
	if shared, err = newSuite(running); err != nil {
		return 1, err
	}
	// Check the invariants of every status that the agents write during the tests.
	var checks []func() error
	for _, spokeClient := range shared.spokeClients {
		checks = append(checks, invariant.Watch(ctx, spokeClient))
	}
	code, err = tests()
	for _, check := range checks {
		err = errors.Join(err, check())
	}
	return code, err
}

func newSuite(running target) (suite, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, corev1alpha1.AddToScheme, valdv1.AddToScheme, changev1alpha1.AddToScheme,
		workv1.Install, addonv1alpha1.Install, clusterv1.Install, clusterv1alpha1.Install, clusterv1beta1.Install, clusterv1beta2.Install,
	} {
		if err := add(scheme); err != nil {
			return suite{}, err
		}
	}
	s := suite{fleet: running, spokeClients: map[string]client.WithWatch{}}
	var err error
	if s.hubClient, err = client.NewWithWatch(running.Hub().Config, client.Options{Scheme: scheme}); err != nil {
		return s, err
	}
	for _, spoke := range running.Spokes() {
		if s.spokeClients[spoke.Name], err = client.NewWithWatch(spoke.Config, client.Options{Scheme: scheme}); err != nil {
			return s, err
		}
	}
	return s, nil
}
