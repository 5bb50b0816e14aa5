package upstream

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/registration"
)

// startTimeout bounds startup, excluding builds. It is generous even for a slow machine.
const startTimeout = 10 * time.Minute

// Options configures a fleet.
type Options struct {
	// Dir holds kubeconfigs, logs and data.
	Dir string
	// Programs is a directory with the registration, placement, addon and work binaries and the manifests directory of
	// OCM 1.1 or later.
	Programs string
	// Conversion serves the conversion webhook of the addon API, on releases that have one.
	Conversion bool
	// Spokes are the clusters to register. Names must be unique and not "hub".
	Spokes []fleet.Spoke
	// Progress is notified of each step.
	Progress fleet.Progress
}

// Fleet is a running fleet.
type Fleet struct {
	*fleet.Existing
	options Options
	hub     *embedded.ControlPlane
	spokes  map[string]*embedded.ControlPlane

	mu       sync.Mutex
	programs map[string]*program
}

// Up builds the binaries, starts the fleet and waits until it is ready. On failure it stops all processes.
func Up(ctx context.Context, options Options) (f *Fleet, err error) {
	f = &Fleet{options: options, spokes: map[string]*embedded.ControlPlane{}, programs: map[string]*program{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Stop(ctx))
		}
	}()
	if err := checkRelease(options.Programs); err != nil {
		return f, err
	}
	wheelwright, err := build.Wheelwright(ctx, os.Stderr)
	if err != nil {
		return f, err
	}
	// Without a timeout, a crash-looping program would block startup forever with errors only in its log.
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("it took longer than %s", startTimeout))
	defer cancel()
	err = options.Progress.Run(ctx,
		fleet.Step{Name: "control planes", Run: f.startControlPlanes},
		fleet.Step{Name: "OCM on the hub", Run: f.startHub},
		fleet.Step{Name: "OCM on the spokes", Run: f.joinAll},
	)
	if err != nil {
		return f, err
	}
	existing := fleet.ExistingOptions{
		Dir: options.Dir, HubKubeconfig: f.hub.Kubeconfig(), Agents: f.control, Progress: options.Progress,
	}
	for _, spoke := range options.Spokes {
		existing.SpokeKubeconfigs = append(existing.SpokeKubeconfigs, spoke.Name+"="+f.spokes[spoke.Name].Kubeconfig())
	}
	f.Existing, err = fleet.UseExisting(ctx, wheelwright, existing)
	return f, err
}

// checkRelease returns an error if the directory lacks a required OCM binary or the manifests.
func checkRelease(programs string) error {
	for _, name := range []string{"registration", "placement", "addon", "work", "manifests"} {
		if _, err := os.Stat(filepath.Join(programs, name)); err != nil {
			return fmt.Errorf("%w; OCM must name a folder with the programs and the manifests of a release: docs/ocm.md shows how to make one", err)
		}
	}
	return nil
}

func (f *Fleet) startControlPlanes(ctx context.Context) error {
	assets, err := build.ControlPlane(ctx, os.Stderr)
	if err != nil {
		return err
	}
	start := func(name string) (*embedded.ControlPlane, error) {
		return embedded.Start(ctx, embedded.Options{Name: name, Dir: filepath.Join(f.options.Dir, name), Assets: assets})
	}
	if f.hub, err = start("hub"); err != nil {
		return err
	}
	for _, spoke := range f.options.Spokes {
		plane, err := start(spoke.Name)
		if err != nil {
			return err
		}
		f.spokes[spoke.Name] = plane
	}
	return nil
}

// joinAll registers all spokes with the hub concurrently.
func (f *Fleet) joinAll(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, spoke := range f.options.Spokes {
		group.Go(func() error { return f.join(ctx, spoke) })
	}
	return group.Wait()
}

func (f *Fleet) join(ctx context.Context, spoke fleet.Spoke) error {
	objects, err := spokeManifests(os.DirFS(f.options.Programs))
	if err != nil {
		return err
	}
	if err := apply.Objects(ctx, f.spokes[spoke.Name].RESTConfig(), objects); err != nil {
		return fmt.Errorf("installing OCM on %s: %w", spoke.Name, err)
	}
	labels := map[string]string{"cluster.open-cluster-management.io/clusterset": "default"} // normally defaulted by a webhook that does not run here
	maps.Copy(labels, spoke.Labels)
	if err := registration.Join(ctx, f.hub.RESTConfig(), registration.Cluster{Name: spoke.Name, Labels: labels}); err != nil {
		return err
	}
	if err := f.startRegistrationAgent(ctx, spoke.Name); err != nil {
		return err
	}
	if err := registration.AwaitAvailable(ctx, f.hub.RESTConfig(), spoke.Name); err != nil {
		return err
	}
	return f.startWorkAgent(ctx, spoke.Name)
}

// Stop uninstalls Wheelwright, unless ctx is done, and stops all processes.
func (f *Fleet) Stop(ctx context.Context) error {
	var errs []error
	switch {
	case f.Existing == nil:
	case ctx.Err() == nil:
		errs = append(errs, f.Existing.Stop(ctx))
	default:
		errs = append(errs, f.StopPods(ctx))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, running := range f.programs {
		running.stop()
	}
	for _, plane := range f.spokes {
		errs = append(errs, plane.Stop(ctx))
	}
	if f.hub != nil {
		errs = append(errs, f.hub.Stop(ctx))
	}
	return errors.Join(errs...)
}
