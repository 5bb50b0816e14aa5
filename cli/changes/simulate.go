package changes

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Chances configures the clusters of a simulation.
type Chances struct {
	// Fail and Offline are the probabilities that a cluster fails with the change, or is unreachable.
	Fail, Offline float64
	// Clusters is the number of clusters per Space. 0 uses the number that its target selects.
	Clusters int
	Seed     uint64
}

const (
	// maxDuration limits the simulated time.
	maxDuration = 60 * 24 * time.Hour
	tick        = time.Minute
	// defaultClusters applies to a Space whose target selects no clusters yet.
	defaultClusters = 10
)

// Simulate runs an order against simulated clusters with the hub's decision logic, and prints the result. All approvals
// are granted, and all checks pass.
func Simulate(out io.Writer, facts gate.Facts, planned *v1alpha1.ChangeOrder, chances Chances) error {
	world := simulation.New(rand.New(rand.NewPCG(chances.Seed, 1)))
	world.Fails, world.IsOffline, world.Now = chances.Fail, chances.Offline, facts.Now
	for _, name := range slices.Sorted(maps.Keys(facts.Spaces)) {
		space := facts.Spaces[name].DeepCopy()
		world.Spaces[name] = space
		for _, revision := range facts.Revisions[space.Spec.Package] {
			world.Revisions = append(world.Revisions, *revision)
		}
		if space.Spec.Target != nil {
			clusters := cmp.Or(chances.Clusters, int(space.Status.Clusters.Desired), defaultClusters)
			world.Clusters[name] = slices.Repeat([]simulation.ClusterState{simulation.Healthy}, clusters)
		}
	}
	for _, window := range facts.Windows {
		world.Windows = append(world.Windows, *window)
	}
	order := planned.DeepCopy()
	order.Spec.PromoteTo = order.Status.Workflow.Stages[len(order.Status.Workflow.Stages)-1].Name
	world.Orders = []v1alpha1.ChangeOrder{*order}
	return run(out, world, &world.Orders[0])
}

func run(out io.Writer, world *simulation.World, order *v1alpha1.ChangeOrder) error {
	start, last := world.Now, ""
	for world.Now.Sub(start) < maxDuration {
		approve(order)
		decision, err := world.Reconcile(order)
		if err != nil {
			return err
		}
		if message := decision.Message; message != last && message != "" {
			fmt.Fprintf(out, "%8s  %s\n", world.Now.Sub(start).Round(time.Minute), terminal.Clean(message))
			last = message
		}
		if order.Status.Phase.HasEnded() {
			break
		}
		step := tick
		if wait := decision.At.Sub(world.Now); !decision.At.IsZero() && wait > tick {
			step = wait
		}
		if !decision.MeasureAt.IsZero() {
			step = min(step, decision.MeasureAt.Sub(world.Now))
		}
		if len(decision.Promote) == 0 && decision.At.IsZero() && decision.MeasureAt.IsZero() && world.IsQuiet() { // nothing changes any more
			break
		}
		world.Pass(step)
	}
	fmt.Fprintln(out)
	return View{Now: world.Now, Simulated: true}.Print(out, order)
}

// approve adds the approvals that the workflow requires.
func approve(order *v1alpha1.ChangeOrder) {
	if len(order.Spec.Decisions) > 0 {
		return
	}
	for _, stage := range order.Status.Workflow.Stages {
		for n := range stage.Approvals {
			order.Spec.Decisions = append(order.Spec.Decisions, v1alpha1.Decision{
				Number: int32(len(order.Spec.Decisions) + 1), Type: v1alpha1.DecisionApprove, Stage: stage.Name, By: fmt.Sprintf("approver-%d", n+1), Contents: order.Status.Contents,
			})
		}
	}
}
