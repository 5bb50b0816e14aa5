package testplane

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
)

// HubCRDs and SpokeCRDs select Open Cluster Management's CRDs in Run.
const (
	HubCRDs   = "hub"
	SpokeCRDs = "spoke"
)

// Run starts a control plane, installs the CRDs at the given paths, calls setup and runs the tests. It cleans up all
// processes and files and returns the exit code. It overrides options.Dir and options.Assets.
func Run(m *testing.M, options embedded.Options, setup func(*embedded.ControlPlane) error, crds ...string) int {
	return Main(m, options.Name, func(ctx context.Context, _ string, tests func() (int, error)) (code int, err error) {
		err = withControlPlane(ctx, options, crds, func(plane *embedded.ControlPlane) error {
			if err := setup(plane); err != nil {
				return err
			}
			code, err = tests()
			return err
		})
		return code, err
	})
}

// withControlPlane calls fn with a temporary control plane.
func withControlPlane(ctx context.Context, options embedded.Options, crds []string, fn func(*embedded.ControlPlane) error) (err error) {
	if options.Assets, err = build.ControlPlane(ctx, os.Stderr); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "testplane-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	options.Dir = filepath.Join(dir, options.Name)
	plane, err := embedded.Start(ctx, options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, plane.Stop(ctx)) }()
	for i, crd := range crds {
		switch crd {
		case HubCRDs:
			crds[i] = options.Assets.HubCRDs()
		case SpokeCRDs:
			crds[i] = options.Assets.SpokeCRDs()
		}
	}
	if len(crds) > 0 {
		installOptions := envtest.CRDInstallOptions{Paths: crds, ErrorIfPathMissing: true, MaxTime: time.Minute}
		if _, err := envtest.InstallCRDs(plane.RESTConfig(), installOptions); err != nil {
			return fmt.Errorf("installing the CRDs of the tests: %w", err)
		}
	}
	return fn(plane)
}
