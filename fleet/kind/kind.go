package kind

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	kindcluster "sigs.k8s.io/kind/pkg/cluster"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
)

const (
	hubName = "hub"
	// prefix sets the fleet's containers apart from other kind clusters of this machine.
	prefix = "wheelwright-"
	// nodeReady bounds how long a cluster may take to be ready once its node runs.
	nodeReady = 5 * time.Minute
)

// Options configures a fleet.
type Options struct {
	// Dir holds kubeconfigs, image archives and collected logs.
	Dir string
	// NodeImage is the image of the nodes. If empty, kind's default is used.
	NodeImage string
	// Spokes to join; names are unique, and none is "hub".
	Spokes []fleet.Spoke
	// Images of workloads. The clusters pull those that a registry has. Others get a placeholder, which starts and does nothing.
	Images []string
	// Progress is called for each step.
	Progress fleet.Progress
}

// Fleet is a running fleet of kind clusters.
type Fleet struct {
	options  Options
	provider *kindcluster.Provider
	hub      fleet.Cluster
	spokes   []fleet.Cluster
	stopped  chan struct{}
	stopping sync.Once
}

var _ fleet.Fleet = &Fleet{}

// Up creates the fleet, replacing any left by an earlier run, and waits until it is ready. This takes minutes. A failed
// startup leaves logs, but no clusters.
func Up(ctx context.Context, options Options) (f *Fleet, err error) {
	if err := check(ctx, exec.LookPath, run); err != nil {
		return nil, err
	}
	if err := build.Image(ctx, os.Stderr, runtime.GOARCH, "dev"); err != nil {
		return nil, err
	}
	f = &Fleet{options: options, provider: kindcluster.NewProvider(kindcluster.ProviderWithDocker()), stopped: make(chan struct{})}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Stop(ctx))
		}
	}()
	return f, options.Progress.Run(ctx,
		fleet.Step{Name: "images", Run: f.buildImages},
		fleet.Step{Name: "clusters", Run: f.createClusters},
		fleet.Step{Name: "OCM", Run: f.installOCM},
		fleet.Step{Name: "hub manager", Run: f.installHub},
		fleet.Step{Name: "agents", Run: f.enableAddon},
	)
}

// createClusters runs sequentially, because concurrent creation is slower and times out on small machines.
func (f *Fleet) createClusters(ctx context.Context) error {
	for _, name := range f.names() {
		if err := f.delete(name); err != nil {
			return fmt.Errorf("deleting what is left of cluster %s: %w", name, err)
		}
		if err := f.create(ctx, name); err != nil {
			return fmt.Errorf("creating cluster %s: %w", name, err)
		}
		cluster, err := fleet.ClusterOf(name, f.kubeconfig(name))
		if err != nil {
			return err
		}
		if name == hubName {
			f.hub = cluster
		} else {
			f.spokes = append(f.spokes, cluster)
		}
		if err := f.loadImages(name); err != nil {
			return fmt.Errorf("loading images into cluster %s: %w", name, err)
		}
	}
	return nil
}

// create creates a cluster. kind does not support contexts, so on cancellation the cluster is deleted repeatedly until
// kind returns.
func (f *Fleet) create(ctx context.Context, name string) error {
	created := make(chan error, 1)
	go func() {
		created <- f.provider.Create(prefix+name, kindcluster.CreateWithNodeImage(f.options.NodeImage),
			kindcluster.CreateWithKubeconfigPath(f.kubeconfig(name)), kindcluster.CreateWithWaitForReady(nodeReady))
	}()
	select {
	case err := <-created:
		return err
	case <-ctx.Done():
	}
	for {
		deleted := f.delete(name)
		select {
		case <-created:
			return errors.Join(context.Cause(ctx), deleted)
		case <-time.After(time.Second):
		}
	}
}

func (f *Fleet) delete(name string) error { return f.provider.Delete(prefix+name, f.kubeconfig(name)) }

func (f *Fleet) kubeconfig(name string) string {
	return filepath.Join(f.options.Dir, name+".kubeconfig")
}

// names returns the names of all clusters, starting with the hub.
func (f *Fleet) names() []string {
	names := []string{hubName}
	for _, spoke := range f.options.Spokes {
		names = append(names, spoke.Name)
	}
	return names
}

// Hub returns the hub cluster.
func (f *Fleet) Hub() fleet.Cluster { return f.hub }

// Spokes returns the spoke clusters.
func (f *Fleet) Spokes() []fleet.Cluster { return f.spokes }

// Done returns a channel that only Stop closes, because the containers do not exit on their own.
func (f *Fleet) Done() <-chan struct{} { return f.stopped }

// Err always returns nil; see Done.
func (f *Fleet) Err() error { return nil }

// Stop deletes all clusters. It collects their logs first, unless ctx is canceled.
func (f *Fleet) Stop(ctx context.Context) error {
	var failures []error
	f.stopping.Do(func() {
		defer close(f.stopped)
		for _, name := range f.names() {
			if nodes, err := f.provider.ListNodes(prefix + name); err != nil || len(nodes) == 0 {
				failures = append(failures, err)
				continue
			}
			if ctx.Err() == nil {
				failures = append(failures, f.provider.CollectLogs(prefix+name, filepath.Join(f.options.Dir, "logs", name)))
			}
			failures = append(failures, f.delete(name))
		}
	})
	return errors.Join(failures...)
}
