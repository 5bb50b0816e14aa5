package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/wheel/progress"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Status follows a Space's newest change through its source, its ChangeOrders, and the rollouts of the Space and its
// variants. It is read-only, and uses only the fields Hub, Report and Terminal.
func (d *Deployment) Status(ctx context.Context, target *operations.Target) (rollouts.Outcome, error) {
	space := target.Space()
	d.Name, d.Hub.Namespace = space.Name, space.Namespace
	outcome, err := d.follow(ctx, space, func() (rollouts.Outcome, string) { return readSourceStatus(space) })
	if err != nil || outcome != rollouts.Healthy {
		return outcome, err
	}
	if space.TargetsHub() {
		return d.awaitFleet(ctx, space)
	}
	// Find the target again: the hub may have created stage variants since.
	if target, err = (operations.Subject{Kind: operations.KindSpace, Name: space.Name}).Find(ctx, d.Hub.Client, space.Namespace); err != nil {
		return "", err
	}
	if pause := space.Status.Pause; pause != nil {
		d.Report(gate.DescribePause(space.Namespace, pause.Space))
	}
	if len(target.Spaces) > 1 || space.Spec.Upstream != "" {
		if outcome, err = d.awaitOrders(ctx, target); err != nil || outcome != rollouts.Healthy {
			return outcome, err
		}
	}
	delivers := false
	for _, member := range target.Spaces {
		if member.Spec.Target == nil {
			continue
		}
		delivers = true
		memberOutcome, err := d.awaitNewest(ctx, member)
		if err != nil {
			return "", err
		}
		if memberOutcome != rollouts.Healthy && outcome != rollouts.Failed {
			outcome = memberOutcome
		}
	}
	if !delivers {
		return "", fmt.Errorf("neither Space %s nor a variant of it has a target", space.Name)
	}
	return outcome, nil
}

// readSourceStatus returns Healthy once the newest commit is published and the variants of the stages exist.
func readSourceStatus(space *v1alpha1.Space) (rollouts.Outcome, string) {
	if space.DeletionTimestamp != nil {
		return rollouts.Failed, "it is being deleted"
	}
	for _, needed := range []struct {
		typ       string
		isPresent bool
	}{{condition.SourceReady, space.Spec.Git != nil || space.Spec.CloneUpstream}, {condition.VariantsReady, len(space.TargetedStages()) > 0}} {
		switch found := meta.FindStatusCondition(space.Status.Conditions, needed.typ); {
		case !needed.isPresent:
		case found == nil || found.ObservedGeneration != space.Generation:
			return "", ""
		case found.Status == metav1.ConditionTrue:
		case found.Reason == condition.ReasonProgressing || found.Reason == condition.ReasonWaiting:
			return "", found.Message
		default:
			return rollouts.Failed, found.Message
		}
	}
	if space.Status.ObservedGeneration != space.Generation {
		return "", ""
	}
	return rollouts.Healthy, ""
}

// awaitNewest waits for the newest revision of one Space.
func (d *Deployment) awaitNewest(ctx context.Context, space *v1alpha1.Space) (rollouts.Outcome, error) {
	if outcome, err := d.follow(ctx, space, func() (rollouts.Outcome, string) { return readSourceStatus(space) }); outcome != rollouts.Healthy {
		return outcome, err
	}
	if pause := space.Status.DriftPause; pause != nil {
		d.reportf("Space %s: %s", space.Name, action.DescribeDriftPause(pause))
	}
	latest, err := d.latest(ctx, space.Spec.Package)
	switch {
	case err != nil:
		return "", err
	case latest == nil:
		d.reportf("Space %s has no published revision", space.Name)
		return rollouts.Failed, nil
	case !gate.IsCleared(space, latest): // no remaining order can promote it
		d.reportf("Space %s: revision %d has not passed the gate of %s", space.Name, latest.Status.Revision, gate.NameStages(space.Status.Protection.Stages))
		return rollouts.Failed, nil
	}
	return d.await(ctx, space, latest)
}

// awaitOrders returns Healthy when no order has anything left to do for the target without a further promotion.
func (d *Deployment) awaitOrders(ctx context.Context, target *operations.Target) (rollouts.Outcome, error) {
	space, settled := target.Space(), map[string]bool{}
	for {
		resourceVersion, err := d.awaitAutomation(ctx, space)
		if err != nil {
			return "", err
		}
		orders, err := target.Orders(ctx, d.Hub.Client)
		if err != nil {
			return "", err
		}
		slices.Reverse(orders) // the oldest runs first
		open := slices.IndexFunc(orders, func(order v1alpha1.ChangeOrder) bool { return !order.Status.Phase.HasEnded() && !settled[order.Name] })
		switch automatic := space.Status.AutomaticOrders; {
		case open >= 0:
			if outcome, err := d.awaitOrder(ctx, &orders[open], space); outcome != rollouts.Healthy {
				return outcome, err
			}
			settled[orders[open].Name] = true
		case space.Spec.AutomaticOrders == nil || automatic == nil:
			return rollouts.Healthy, nil
		case automatic.Uncloned != "":
			if outcome, err := d.awaitClone(ctx, space, automatic.Uncloned, resourceVersion); outcome != rollouts.Healthy {
				return outcome, err
			}
		case automatic.Pending == "":
			if automatic.Message != "" {
				d.reportf("Space %s: %s", space.Name, automatic.Message)
			}
			return rollouts.Healthy, nil
		default: // the hub is about to create an order, and writes the status then
			if _, err := d.follow(ctx, space, func() (rollouts.Outcome, string) { return healthyIf(space.ResourceVersion != resourceVersion), "" }); err != nil {
				return "", err
			}
		}
	}
}

// awaitClone waits for a variant that holds up the next order, and then for the base's status to change from a resource version.
func (d *Deployment) awaitClone(ctx context.Context, base *v1alpha1.Space, name, resourceVersion string) (rollouts.Outcome, error) {
	variant := &v1alpha1.Space{}
	switch err := d.Hub.Client.Get(ctx, client.ObjectKey{Namespace: base.Namespace, Name: name}, variant); {
	case err == nil:
		if outcome, err := d.follow(ctx, variant, func() (rollouts.Outcome, string) { return readSourceStatus(variant) }); outcome != rollouts.Healthy {
			return outcome, err
		}
	case !apierrors.IsNotFound(err):
		return "", fmt.Errorf("reading Space %s: %w", name, err)
	}
	return d.follow(ctx, base, func() (rollouts.Outcome, string) { return healthyIf(base.ResourceVersion != resourceVersion), "" })
}

// awaitAutomation updates a Space until its automatic orders have taken its newest revision into account. It returns its resource version.
func (d *Deployment) awaitAutomation(ctx context.Context, space *v1alpha1.Space) (string, error) {
	latest, err := d.latest(ctx, space.Spec.Package)
	if err != nil || latest == nil || space.Spec.AutomaticOrders == nil {
		return space.ResourceVersion, err
	}
	_, err = d.follow(ctx, space, func() (rollouts.Outcome, string) {
		automatic := space.Status.AutomaticOrders
		if automatic == nil || automatic.Comparison == nil {
			return healthyIf(space.Spec.AutomaticOrders == nil), ""
		}
		if automatic.Comparison.PackageRevisionUID != latest.UID { // it is behind, or there is an even newer revision
			if newer, err := d.latest(ctx, space.Spec.Package); err == nil && newer != nil {
				latest = newer
			}
		}
		return healthyIf(automatic.Comparison.PackageRevisionUID == latest.UID), ""
	})
	return space.ResourceVersion, err
}

func healthyIf(isDone bool) rollouts.Outcome {
	if isDone {
		return rollouts.Healthy
	}
	return ""
}

func (d *Deployment) awaitOrder(ctx context.Context, order *v1alpha1.ChangeOrder, space *v1alpha1.Space) (outcome rollouts.Outcome, err error) {
	errDone, display := errors.New("done"), progress.New(d.Terminal, d.Report)
	defer display.Close()
	err = changes.Hub{Hub: d.Hub}.Follow(ctx, order.Name, func(current *v1alpha1.ChangeOrder) error {
		if current.Status.Phase != "" {
			display.Update(describeOrder(current)...)
		}
		if outcome = readOrder(current, space); outcome != "" {
			return errDone
		}
		return nil
	})
	if outcome != "" {
		return outcome, nil
	}
	return "", errors.Join(err, ctx.Err())
}

// describeOrder returns a summary, and a line for each stage.
func describeOrder(order *v1alpha1.ChangeOrder) []string {
	status := order.Status
	lines := []string{fmt.Sprintf("ChangeOrder %s: %s", order.Name, changes.Message(order))}
	isMoving := status.Phase == v1alpha1.PhasePromoting || status.WaitingFor == v1alpha1.WaitingForPrerequisites
	switch {
	case order.Spec.Reverts != "", operations.NeedsAttention(order):
	case status.Phase == v1alpha1.PhaseComplete:
		lines[0] = fmt.Sprintf("%s: revision %d has passed all stages", order.Spec.Space, status.RevisionNumber)
	case isMoving && !status.Phase.HasEnded(): // the stage lines have the details
		lines[0] = fmt.Sprintf("%s: promoting revision %d", order.Spec.Space, status.RevisionNumber)
	}
	for _, stage := range order.Status.Stages {
		state := "waiting"
		if clusters := stage.Clusters; stage.Taken > 0 && clusters.Desired > 0 {
			state = fmt.Sprintf("healthy on %d of %s", clusters.Healthy, condition.Count(int(clusters.Desired), "cluster"))
		} else if stage.Taken > 0 {
			state = "updated"
		}
		lines = append(lines, stage.Name+": "+state)
	}
	return lines
}

// readOrder returns Healthy if an order has reached its target stage, has passed the variant, or was superseded or
// withdrawn.
func readOrder(order *v1alpha1.ChangeOrder, space *v1alpha1.Space) rollouts.Outcome {
	status := order.Status
	ready := meta.FindStatusCondition(status.Conditions, condition.Ready)
	hasPassed := space.Spec.Upstream != "" && len(status.Stages) > 0 && !slices.ContainsFunc(status.Stages, func(stage v1alpha1.StageStatus) bool {
		return stage.Taken < stage.Members && slices.Contains(slices.Concat(stage.Spaces, stage.Joined), space.Name)
	})
	hasSettled, isHealthy := changes.Arrival(order)
	switch {
	case ready == nil:
		return ""
	case changes.IsComplete(order), hasPassed, isHealthy, status.Phase == v1alpha1.PhaseSuperseded:
		return rollouts.Healthy
	case status.Phase.HasEnded() && (ready.Reason == condition.ReasonWithdrawn || ready.Reason == condition.ReasonSuperseded):
		return rollouts.Healthy
	case status.Phase.HasEnded(), hasSettled, operations.NeedsAttention(order):
		return rollouts.Failed
	case order.Spec.PromoteTo == "":
		return rollouts.Healthy
	}
	return ""
}
