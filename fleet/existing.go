package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/manifests"
)

// ExistingOptions locates the clusters. OCM must run on all of them, and the spokes must have joined under these names.
type ExistingOptions struct {
	// Dir is the log directory.
	Dir string
	// HubKubeconfig and SpokeKubeconfigs are admin kubeconfig files. Spokes use the form name=file.
	HubKubeconfig    string
	SpokeKubeconfigs []string
	// Agents stops and starts OCM's agents. Only fault injection needs it.
	Agents AgentControl
	// Progress is called for each step. It may be nil.
	Progress Progress
}

// AgentControl stops or starts the work or registration agent of a spoke.
type AgentControl func(ctx context.Context, action, agent, spoke string) error

// ControlledBy returns an AgentControl that runs a program with the action, agent and spoke as arguments.
func ControlledBy(program string) AgentControl {
	return func(ctx context.Context, action, agent, spoke string) error {
		command := exec.CommandContext(ctx, program, action, agent, spoke)
		command.Stdout, command.Stderr = os.Stderr, os.Stderr
		return command.Run()
	}
}

// uninstallTimeout bounds the removal of the addon from all clusters.
const uninstallTimeout = 5 * time.Minute

// Existing is a fleet of externally managed clusters that run upstream OCM. Wheelwright is installed as usual, except
// that its pods run as host processes, so it needs neither nodes nor an image.
type Existing struct {
	Wheelwright
	options  ExistingOptions
	done     chan struct{}
	stopOnce sync.Once
}

// UseExisting installs Wheelwright on an existing fleet and waits until it is ready. Stop uninstalls it.
func UseExisting(ctx context.Context, binaries string, options ExistingOptions) (f *Existing, err error) {
	f = &Existing{options: options, done: make(chan struct{})}
	f.binaries, f.dir = binaries, options.Dir
	if f.hub, err = ClusterOf(hubName, options.HubKubeconfig); err != nil {
		return nil, err
	}
	for _, spoke := range options.SpokeKubeconfigs {
		name, file, ok := strings.Cut(spoke, "=")
		if !ok {
			return nil, fmt.Errorf("a spoke is given as name=kubeconfig, not as %q", spoke)
		}
		cluster, err := ClusterOf(name, file)
		if err != nil {
			return nil, err
		}
		f.spokes = append(f.spokes, cluster)
	}
	completed, err := Options{Dir: options.Dir, Progress: options.Progress}.complete()
	if err != nil {
		return nil, err
	}
	if err := f.install(ctx, completed); err != nil {
		return nil, errors.Join(err, f.Stop(ctx))
	}
	return f, nil
}

// ClusterOf loads a cluster from a kubeconfig file.
func ClusterOf(name, file string) (Cluster, error) {
	config, err := clientcmd.BuildConfigFromFlags("", file)
	if err != nil {
		return Cluster{}, fmt.Errorf("reading the kubeconfig of cluster %s: %w", name, err)
	}
	config.QPS, config.Burst = embedded.ClientQPS, embedded.ClientBurst
	return Cluster{Name: name, Kubeconfig: file, Config: config}, nil
}

// Hub returns the hub cluster.
func (f *Existing) Hub() Cluster { return f.hub }

// Spokes returns the spoke clusters.
func (f *Existing) Spokes() []Cluster { return slices.Clone(f.spokes) }

// Done returns a channel that only Stop closes, because the clusters are not monitored.
func (f *Existing) Done() <-chan struct{} { return f.done }

// Err always returns nil; see Done.
func (f *Existing) Err() error { return nil }

// Stop disables the addon, waits until it is gone from every cluster, and removes what was installed on the hub.
func (f *Existing) Stop(ctx context.Context) error {
	var failures []error
	f.stopOnce.Do(func() {
		defer close(f.done)
		// Disabling waits for the remaining deliveries to be removed, which could block forever.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), uninstallTimeout)
		defer cancel()
		for _, spoke := range f.spokes {
			failures = append(failures, addon.Disable(ctx, f.hub.Config, dispatch.AddonName, []string{spoke.Name}))
		}
		for _, spoke := range f.spokes {
			failures = append(failures, addon.AwaitGone(ctx, f.hub.Config, dispatch.AddonName, spoke.Name))
		}
		objects, err := loadKustomization(manifests.FS, "hub")
		failures = append(failures, f.StopPods(ctx), err, apply.Delete(ctx, f.hub.Config, objects))
	})
	return errors.Join(failures...)
}

// StopWorkAgent stops the work agent of a spoke.
func (f *Existing) StopWorkAgent(ctx context.Context, spoke string) error {
	return f.control(ctx, "stop", "work", spoke)
}

// StartWorkAgent restarts the work agent of a spoke.
func (f *Existing) StartWorkAgent(ctx context.Context, spoke string) error {
	return f.control(ctx, "start", "work", spoke)
}

// CutOff disconnects a spoke from the hub until Reconnect is called, by stopping its OCM agents.
func (f *Existing) CutOff(ctx context.Context, spoke string) error {
	return errors.Join(f.control(ctx, "stop", "work", spoke), f.control(ctx, "stop", "registration", spoke))
}

// Reconnect reverses CutOff.
func (f *Existing) Reconnect(ctx context.Context, spoke string) error {
	return errors.Join(f.control(ctx, "start", "registration", spoke), f.control(ctx, "start", "work", spoke))
}

func (f *Existing) control(ctx context.Context, action, agent, spoke string) error {
	if f.options.Agents == nil {
		return fmt.Errorf("cannot %s the %s agent of %s: no agent control is configured", action, agent, spoke)
	}
	if err := f.options.Agents(ctx, action, agent, spoke); err != nil {
		return fmt.Errorf("cannot %s the %s agent of %s: %w", action, agent, spoke, err)
	}
	return nil
}
