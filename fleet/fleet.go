package fleet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/fleet/ocm/work"
)

// hubName is the hub's name in kubeconfigs.
const hubName = "hub"

// Cluster holds admin access to one cluster of a fleet.
type Cluster struct {
	Name string
	// Kubeconfig is the path of a kubeconfig file.
	Kubeconfig string
	Config     *rest.Config
}

// Fleet is a running fleet.
type Fleet interface {
	Hub() Cluster
	// Spokes returns the spokes in the order of the options.
	Spokes() []Cluster
	// Done is closed when the fleet has failed or was stopped.
	Done() <-chan struct{}
	// Err returns the failure that stopped the fleet, if any.
	Err() error
	// Stop shuts down the fleet and waits until it is gone. If ctx is already canceled, it skips optional work, such as
	// collecting logs.
	Stop(ctx context.Context) error
}

// Spoke describes a cluster that joins the fleet.
type Spoke struct {
	Name   string
	Labels map[string]string
}

// Options configures a fleet.
type Options struct {
	// Dir holds the kubeconfigs, logs and data.
	Dir string
	// HubPort is the port of the hub's API server; 0 picks a free one.
	HubPort int
	// Spokes to join; names are unique.
	Spokes []Spoke
	// Feedback selects whether the work agents watch, as in newer OCM releases, or poll.
	Feedback work.FeedbackMode
	// PollInterval is the minimum time between two polls of one object; 0 is OCM's default of 10 s.
	PollInterval time.Duration
	// HubFlags are extra flags for the hub manager.
	HubFlags []string
	// Manifests replaces the embedded manifests, to run another version's programs.
	Manifests fs.FS
	// WithoutWheelwright skips the hub manager and the agents, for tests that run their own.
	WithoutWheelwright bool
	// Progress is called for each step. It may be nil.
	Progress Progress
}

// Progress is called when a step begins, and the returned function when it ends. Steps may overlap.
type Progress func(step string) (done func(error))

// Step is one named phase of a fleet's startup.
type Step struct {
	Name string
	Run  func(context.Context) error
}

// Run runs the steps in sequence until one fails, and reports each.
func (p Progress) Run(ctx context.Context, steps ...Step) error {
	for _, step := range steps {
		done := p(step.Name)
		err := step.Run(ctx)
		done(err)
		if err != nil {
			return fmt.Errorf("bringing up %s: %w", step.Name, err)
		}
	}
	return nil
}

// DefaultSpokes returns the two clusters of the demo.
func DefaultSpokes() []Spoke {
	return []Spoke{
		{Name: "dev-eu", Labels: map[string]string{"env": "dev", "region": "eu"}},
		{Name: "prod-eu", Labels: map[string]string{"env": "prod", "region": "eu"}},
	}
}

// complete applies defaults and validates the options.
func (o Options) complete() (Options, error) {
	if o.Progress == nil {
		o.Progress = func(string) func(error) { return func(error) {} }
	}
	names := []string{hubName}
	for _, spoke := range o.Spokes {
		if slices.Contains(names, spoke.Name) || spoke.Name == "" {
			return o, fmt.Errorf("each cluster of a fleet needs a name of its own, %q is not", spoke.Name)
		}
		names = append(names, spoke.Name)
	}
	if o.Dir == "" {
		return o, errors.New("a fleet needs a folder for its files")
	}
	return o, nil
}

// step runs one step and reports its progress.
func (o Options) step(name string, run func() error) error {
	done := o.Progress(name)
	err := run()
	done(err)
	return err
}
