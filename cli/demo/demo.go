package demo

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// waitTimeout limits each wait, so that a stuck demo reports the step.
const waitTimeout = 2 * time.Minute

// application of the quickstart.
var application = types.NamespacedName{Namespace: "shop", Name: "shop"}

type demo struct {
	steps     *terminal.Steps
	fleet     fleet.Fleet
	hubClient client.WithWatch
}

// Run delivers, changes and deletes the quickstart Application on a running fleet.
func Run(ctx context.Context, f fleet.Fleet, steps *terminal.Steps) error {
	hubClient, err := live.Connect(f.Hub().Config)
	if err != nil {
		return fmt.Errorf("cannot reach the hub: %w", err)
	}
	d := &demo{steps: steps, fleet: f, hubClient: hubClient}
	for _, step := range []func(context.Context) error{d.deliver, d.change, d.delete} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// deliver applies the quickstart and waits until the hub reports every component healthy on every cluster.
func (d *demo) deliver(ctx context.Context) error {
	d.steps.Printf("\nApplying examples/quickstart to the hub: a definition, and an application of it for both clusters.\n")
	for _, name := range []string{"definition.yaml", "application.yaml"} {
		file, err := examples.Quickstart.Open("quickstart/" + name)
		if err != nil {
			return err
		}
		if err := apply.Stream(ctx, d.fleet.Hub().Config, file); err != nil {
			return err
		}
	}
	app, err := d.awaitReady(ctx, "delivering application shop", nil)
	if err != nil {
		return err
	}
	return d.printTable(ctx, app)
}

func (d *demo) printTable(ctx context.Context, app *corev1alpha1.Application) error {
	rows, err := readings.List(ctx, d.hubClient, app)
	if err != nil {
		return err
	}
	var table bytes.Buffer
	if err := readings.Print(&table, rows, time.Now()); err != nil {
		return err
	}
	d.steps.Printf("\n%s", table.String())
	return nil
}
