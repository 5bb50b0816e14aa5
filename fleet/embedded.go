package fleet

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"golang.org/x/sync/errgroup"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
)

// Embedded is a fleet of real Kubernetes control planes that run as processes on loopback. fleet/ocm emulates OCM, and
// kwok emulates nodes. Wheelwright's pods run as host processes, from the shipped Deployments and ServiceAccounts.
type Embedded struct {
	Wheelwright
	options Options
	hub     *embedded.ControlPlane
	spokes  map[string]*embedded.ControlPlane
	links   map[string]*link // by spoke

	// runCtx is canceled, with the cause, when the fleet stops. group tracks all of the fleet's goroutines.
	runCtx context.Context
	cancel context.CancelCauseFunc
	group  sync.WaitGroup

	agentsMutex sync.Mutex // guards workAgents
	workAgents  map[string]*workAgent
}

var errStopped = errors.New("the fleet was stopped")

// Up starts an embedded fleet and waits until it is ready. If it fails or ctx is canceled, no process is left behind.
// The binaries must already be built; see package build.
func Up(ctx context.Context, assets build.Assets, binaries string, options Options) (f *Embedded, err error) {
	options, err = options.complete()
	if err != nil {
		return nil, err
	}
	f = &Embedded{
		options: options, spokes: map[string]*embedded.ControlPlane{},
		links: map[string]*link{}, workAgents: map[string]*workAgent{},
	}
	for _, spoke := range options.Spokes {
		f.links[spoke.Name] = newLink()
	}
	f.runCtx, f.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Stop(context.WithoutCancel(ctx)))
		}
	}()
	// Abort the startup if any part exits.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(f.runCtx, func() { cancel(context.Cause(f.runCtx)) })()

	if err := f.startControlPlanes(ctx, assets); err != nil {
		return f, err
	}
	if err := f.installOCM(ctx, assets); err != nil {
		return f, err
	}
	if options.WithoutWheelwright {
		return f, nil
	}
	f.Wheelwright.hub, f.Wheelwright.spokes = f.Hub(), f.Spokes()
	f.Wheelwright.binaries, f.Wheelwright.dir = binaries, options.Dir
	return f, f.install(ctx, options)
}

func (f *Embedded) startControlPlanes(ctx context.Context, assets build.Assets) error {
	names := []string{hubName}
	for _, spoke := range f.options.Spokes {
		names = append(names, spoke.Name)
	}
	planes := make([]*embedded.ControlPlane, len(names))
	group, groupCtx := errgroup.WithContext(ctx)
	for i, name := range names {
		group.Go(func() error {
			return f.options.step("control plane "+name, func() error {
				port := 0
				if i == 0 {
					port = f.options.HubPort
				}
				var err error
				planes[i], err = embedded.Start(groupCtx, embedded.Options{
					Name: name, Dir: filepath.Join(f.options.Dir, name), Assets: assets, APIServerPort: port,
				})
				return err
			})
		})
	}
	err := group.Wait()
	f.hub = planes[0]
	for i, spoke := range f.options.Spokes {
		if planes[i+1] != nil {
			f.spokes[spoke.Name] = planes[i+1]
		}
	}
	if err != nil {
		return err
	}
	for _, plane := range planes {
		f.watch(plane)
	}
	return f.writeKubeconfig()
}

// watch stops the fleet if a control plane exits unexpectedly.
func (f *Embedded) watch(plane *embedded.ControlPlane) {
	f.group.Go(func() {
		select {
		case <-plane.Done():
			if err := plane.Err(); err != nil {
				f.cancel(fmt.Errorf("control plane %s: %w", plane.Name(), err))
			}
		case <-f.runCtx.Done():
		}
	})
}

// Hub returns the hub cluster.
func (f *Embedded) Hub() Cluster { return clusterOf(f.hub) }

// Spokes returns the spoke clusters.
func (f *Embedded) Spokes() []Cluster {
	var clusters []Cluster
	for _, spoke := range f.options.Spokes {
		clusters = append(clusters, clusterOf(f.spokes[spoke.Name]))
	}
	return clusters
}

// ControlPlane returns the named control plane for fault injection, or nil if it does not exist.
func (f *Embedded) ControlPlane(name string) *embedded.ControlPlane {
	if name == hubName {
		return f.hub
	}
	return f.spokes[name]
}

// CutOff disconnects a spoke from the hub until Reconnect is called.
func (f *Embedded) CutOff(_ context.Context, spoke string) error {
	f.links[spoke].cut()
	return nil
}

// Reconnect reverses CutOff.
func (f *Embedded) Reconnect(_ context.Context, spoke string) error {
	f.links[spoke].restore()
	return nil
}

func clusterOf(plane *embedded.ControlPlane) Cluster {
	return Cluster{Name: plane.Name(), Kubeconfig: plane.Kubeconfig(), Config: plane.RESTConfig()}
}

// Done returns a channel that is closed when the fleet stops.
func (f *Embedded) Done() <-chan struct{} { return f.runCtx.Done() }

// Err returns the failure that stopped the fleet. It is nil while the fleet runs, and after Stop.
func (f *Embedded) Err() error {
	if cause := context.Cause(f.runCtx); cause != nil && !errors.Is(cause, errStopped) {
		return cause
	}
	return nil
}

// Stop shuts down the fleet, clients before servers, and waits for all processes to exit.
func (f *Embedded) Stop(ctx context.Context) error {
	f.cancel(errStopped)
	failures := []error{f.StopPods(ctx)}
	f.group.Wait()
	for _, plane := range append(f.spokePlanes(), f.hub) {
		if plane != nil {
			failures = append(failures, plane.Stop(ctx))
		}
	}
	return errors.Join(failures...)
}

func (f *Embedded) spokePlanes() []*embedded.ControlPlane {
	var planes []*embedded.ControlPlane
	for _, spoke := range f.options.Spokes {
		planes = append(planes, f.spokes[spoke.Name])
	}
	return planes
}
