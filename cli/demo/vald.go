package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"text/tabwriter"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/valdoperator"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// valdDemo holds the state of the Vald demo.
type valdDemo struct {
	steps     *terminal.Steps
	fleet     fleet.Fleet
	hubClient client.WithWatch
	vor       *valdv1.ValdOperatorRelease
}

// RunVald deploys examples/vald to a fleet, changes it and deletes it. The clusters run a stand-in for Vald's operator.
func RunVald(ctx context.Context, f fleet.Fleet, steps *terminal.Steps) error {
	hubClient, err := live.Connect(f.Hub().Config)
	if err != nil {
		return fmt.Errorf("cannot reach the hub: %w", err)
	}
	d := &valdDemo{steps: steps, fleet: f, hubClient: hubClient, vor: &valdv1.ValdOperatorRelease{}}
	if err := yaml.UnmarshalStrict(examples.Vald, d.vor); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	operators, err := d.startOperators(ctx)
	if err == nil {
		err = d.run(ctx)
	}
	cancel()
	return errors.Join(err, operators.Wait())
}

// startOperators prepares each cluster for ValdReleases. The operators run until ctx ends.
func (d *valdDemo) startOperators(ctx context.Context) (*errgroup.Group, error) {
	operators := &errgroup.Group{}
	for _, spoke := range d.fleet.Spokes() {
		err := d.steps.Run("a stand-in for Vald's operator on "+spoke.Name, func() error { return valdoperator.Install(ctx, spoke.Config) })
		if err != nil {
			return operators, err
		}
		operators.Go(func() error { return valdoperator.Run(ctx, spoke.Config) })
	}
	return operators, nil
}

func (d *valdDemo) run(ctx context.Context) error {
	d.steps.Printf("\nApplying examples/vald to the hub: a search that runs hot on prod-eu, and stands by on dev-eu.\n")
	if err := apply.Stream(ctx, d.fleet.Hub().Config, bytes.NewReader(examples.ValdNamespace)); err != nil {
		return err
	}
	if err := d.hubClient.Create(ctx, d.vor); err != nil {
		return fmt.Errorf("creating ValdOperatorRelease search: %w", err)
	}
	if err := d.awaitCompleted(ctx, "deploying Vald to both clusters"); err != nil {
		return err
	}
	d.steps.Printf("\nOne more node for the standby, from 4 to 5. prod-eu has no part in that.\n")
	before := d.vor.DeepCopy()
	pool := d.vor.Spec.Infrastructure[1].NodePools[valdv1.GeneralPool]
	pool.Replicas = 5
	d.vor.Spec.Infrastructure[1].NodePools[valdv1.GeneralPool] = pool
	if err := d.hubClient.Patch(ctx, d.vor, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("changing ValdOperatorRelease search: %w", err)
	}
	if err := d.awaitCompleted(ctx, "delivering the change"); err != nil {
		return err
	}
	d.steps.Printf("\nDeleting it.\n")
	return d.remove(ctx)
}

// awaitCompleted waits until the current generation is complete, and prints the workloads.
func (d *valdDemo) awaitCompleted(ctx context.Context, title string) error {
	err := d.follow(ctx, title, func(watch.EventType) bool {
		done := meta.FindStatusCondition(d.vor.Status.Conditions, condition.Completed)
		return done != nil && done.Status == metav1.ConditionTrue && done.ObservedGeneration == d.vor.Generation
	})
	if err != nil {
		return err
	}
	return d.show(ctx)
}

func (d *valdDemo) remove(ctx context.Context) error {
	if err := d.hubClient.Delete(ctx, d.vor); err != nil {
		return fmt.Errorf("deleting ValdOperatorRelease search: %w", err)
	}
	return d.follow(ctx, "taking Vald down on both clusters", func(typ watch.EventType) bool { return typ == watch.Deleted })
}

// follow watches the ValdOperatorRelease and reports its phase until isDone returns true.
func (d *valdDemo) follow(ctx context.Context, title string, isDone func(watch.EventType) bool) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	events, err := d.hubClient.Watch(ctx, &valdv1.ValdOperatorReleaseList{}, client.InNamespace(d.vor.Namespace))
	if err != nil {
		return fmt.Errorf("watching ValdOperatorRelease search: %w", err)
	}
	defer events.Stop()
	update, done := d.steps.Follow(title)
	for event := range events.ResultChan() {
		current, ok := event.Object.(*valdv1.ValdOperatorRelease)
		if !ok {
			continue
		}
		current.DeepCopyInto(d.vor)
		if phase := meta.FindStatusCondition(current.Status.Conditions, current.Status.Phase); phase != nil {
			update(phase.Type + ": " + phase.Message)
		}
		if isDone(event.Type) {
			done(nil)
			return nil
		}
	}
	err = fmt.Errorf("the watch of ValdOperatorRelease search ended early: %w; its status is %+v", context.Cause(ctx), d.vor.Status)
	done(err)
	return err
}

// show prints the ready replicas, read directly from each cluster.
func (d *valdDemo) show(ctx context.Context) error {
	var out bytes.Buffer
	table := tabwriter.NewWriter(&out, 2, 0, 3, ' ', 0)
	fmt.Fprintln(table, "CLUSTER\tAGENTS\tGATEWAYS")
	for _, spoke := range slices.Backward(d.fleet.Spokes()) {
		spokeClient, err := live.Connect(spoke.Config)
		if err != nil {
			return fmt.Errorf("cannot reach %s: %w", spoke.Name, err)
		}
		agents, gateways := &appsv1.StatefulSet{}, &appsv1.Deployment{}
		err = errors.Join(
			spokeClient.Get(ctx, types.NamespacedName{Namespace: d.vor.Namespace, Name: "vald-agent"}, agents),
			spokeClient.Get(ctx, types.NamespacedName{Namespace: d.vor.Namespace, Name: "vald-lb-gateway"}, gateways),
		)
		if err != nil {
			return fmt.Errorf("reading the Vald workloads on %s: %w", spoke.Name, err)
		}
		fmt.Fprintf(table, "%s\t%d\t%d\n", spoke.Name, agents.Status.ReadyReplicas, gateways.Status.ReadyReplicas)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	d.steps.Printf("\n%s", out.String())
	return nil
}
