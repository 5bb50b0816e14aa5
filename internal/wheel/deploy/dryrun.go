package deploy

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// DryRun returns the Space as Run would leave it, and writes nothing.
func (d *Deployment) DryRun(ctx context.Context) (*v1alpha1.Space, error) {
	dry := *d
	dry.isDryRun = true
	dry.Hub.Client, dry.Report = dryRunClient{client.NewDryRunClient(d.Hub.Client), d.Hub.Client}, func(string) {}
	space, err := dry.prepare(ctx)
	if err != nil {
		return nil, err
	}
	latest, err := dry.latest(ctx, space.desired.Spec.Package)
	if err == nil && latest != nil {
		err = errors.Join(d.checkReleaseName(latest), d.keepRendered(ctx, latest))
	}
	return space.desired, err
}

type dryRunClient struct {
	client.Client
	watcher client.WithWatch
}

func (c dryRunClient) Watch(ctx context.Context, list client.ObjectList, options ...client.ListOption) (watch.Interface, error) {
	return c.watcher.Watch(ctx, list, options...)
}

// Download returns the archive of a chart, with the user's Helm configuration.
func (c RemoteChart) Download(ctx context.Context) ([]byte, error) { return c.download(ctx) }
