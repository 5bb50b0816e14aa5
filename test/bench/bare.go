package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
)

// onBareHub takes a measurement on a control plane that has the CRDs of a hub, and none of its controllers.
func onBareHub(measure func(context.Context, *rest.Config) ([]record, error)) func(context.Context) ([]record, error) {
	return func(ctx context.Context) (results []record, err error) {
		assets, err := build.ControlPlane(ctx, os.Stderr)
		if err != nil {
			return nil, err
		}
		dir, err := os.MkdirTemp("", "wheelwright-bench-")
		if err != nil {
			return nil, err
		}
		plane, err := embedded.Start(ctx, embedded.Options{Name: "hub", Dir: filepath.Join(dir, "hub"), Assets: assets, NoScheduler: true, NoNodes: true})
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, plane.Stop(context.WithoutCancel(ctx)), os.RemoveAll(dir)) }()
		root, err := build.Root()
		if err != nil {
			return nil, err
		}
		crds := envtest.CRDInstallOptions{Paths: []string{assets.HubCRDs(), filepath.Join(root, "manifests", "crds")}, ErrorIfPathMissing: true}
		if _, err := envtest.InstallCRDs(plane.RESTConfig(), crds); err != nil {
			return nil, err
		}
		return measure(ctx, plane.RESTConfig())
	}
}
