package operations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Orders returns the ChangeOrders of the target's base, sorted by revision and then creation time, newest first.
func (t *Target) Orders(ctx context.Context, hubClient client.Reader) ([]changev1alpha1.ChangeOrder, error) {
	base := gate.BaseOf(t.Space(), t.neighbors)
	if base == nil {
		return nil, nil
	}
	return ordersOf(ctx, hubClient, base)
}

func ordersOf(ctx context.Context, hubClient client.Reader, base *changev1alpha1.Space) ([]changev1alpha1.ChangeOrder, error) {
	list := &changev1alpha1.ChangeOrderList{}
	if err := hubClient.List(ctx, list, client.InNamespace(base.Namespace)); err != nil {
		return nil, fmt.Errorf("listing the ChangeOrders of Space %s: %w", base.Name, err)
	}
	orders := slices.DeleteFunc(list.Items, func(order changev1alpha1.ChangeOrder) bool { return order.Spec.Space != base.Name })
	slices.SortFunc(orders, func(a, b changev1alpha1.ChangeOrder) int {
		return cmp.Or(cmp.Compare(b.Status.RevisionNumber, a.Status.RevisionNumber), b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(b.Name, a.Name))
	})
	return orders, nil
}

// planRollback plans an order that reverts the last one whose change the target still has. An order in progress is aborted first.
func (o Operator) planRollback(ctx context.Context, target *Target, options UndoOptions) (*UndoPlan, error) {
	space, base := target.Space(), gate.BaseOf(target.Space(), target.neighbors)
	if base == nil {
		return nil, fmt.Errorf("the base of Space %s is missing: see its spec.upstream", space.Name)
	}
	hub := o.hubFor(base.Namespace)
	user, err := hub.User(ctx)
	if err != nil {
		return nil, err
	}
	orders, err := ordersOf(ctx, o.Client, base)
	if err != nil {
		return nil, err
	}
	revisions, err := Revisions(ctx, o.Client, base)
	if err != nil {
		return nil, err
	}
	for i := range orders {
		if order := &orders[i]; order.Spec.Reverts != "" && !order.Status.Phase.HasEnded() && order.Status.Phase != changev1alpha1.PhaseRefused {
			return nil, fmt.Errorf("ChangeOrder %s is rolling back %s already: %s", order.Name, order.Spec.Reverts, changes.Message(order))
		}
	}
	for i := range orders {
		original := &orders[i]
		if original.Spec.Reverts != "" || len(original.Status.Stages) == 0 || space != base && !hasReached(original, space) {
			continue
		}
		if len(revisions) == 0 || original.Status.RevisionNumber <= revisions[0].Status.Revision {
			break
		}
		rollback := changes.Rollback(original, freeName(orders, original.Name, "-back"), user, options.Fast)
		rollback.Spec.Description = withReason(rollback.Spec.Description, options.Reason)
		if space != base {
			rollback.Spec.InScopeSpaces = []string{space.Name}
		}
		planned, err := hub.Plan(ctx, rollback)
		if err != nil {
			return nil, fmt.Errorf("ChangeOrder %s cannot be rolled back: %w", original.Name, err)
		}
		stages := stagesToChange(planned, space, base)
		if len(stages) == 0 && (space != base || original.Status.Phase.HasEnded()) {
			continue // it was rolled back before
		}
		return o.rollbackPlan(space, base, original, rollback, stages, revisions, orders, options.Reason), nil
	}
	return nil, fmt.Errorf("no ChangeOrder is left that has changed Space %s and can be rolled back: to promote an earlier revision, run %s --to-revision NUMBER",
		space.Name, command("rollout undo", base))
}

func (o Operator) rollbackPlan(
	space, base *changev1alpha1.Space, original, rollback *changev1alpha1.ChangeOrder, stages []string,
	revisions []packagev1alpha1.PackageRevision, orders []changev1alpha1.ChangeOrder, reason string,
) *UndoPlan {
	var effects []string
	isOpen := !original.Status.Phase.HasEnded()
	if isOpen {
		effects = append(effects, fmt.Sprintf("ChangeOrder %s is aborted.", original.Name))
	}
	if len(stages) > 0 {
		effects = append(effects, fmt.Sprintf("ChangeOrder %s rolls back %s (revision %d) in %s, through their gates.",
			rollback.Name, original.Name, original.Status.RevisionNumber, strings.Join(stages, ", then ")))
	}
	advice := gitAdvice(base, upTo(revisions, original.Status.RevisionNumber), revisionBefore(original, orders))
	reintroducing := reintroducingRevision(base, original, revisions, orders)
	run := func(ctx context.Context) error {
		if isOpen {
			if err := o.abort(ctx, original, rollback, reason); err != nil {
				return err
			}
		}
		var err error
		if len(stages) > 0 {
			err = o.submit(ctx, base, rollback)
		}
		if err != nil && !errors.As(err, new(*PendingError)) {
			return err
		}
		for _, line := range advice {
			o.reportf("%s", line)
		}
		if reintroducing != 0 {
			err = errors.Join(err, pendingf("revision %d is newer and may still have the change, which its order would deliver again: revert the change in git", reintroducing))
		}
		return err
	}
	return &UndoPlan{Effect: strings.Join(append(effects, advice...), " "), ID: fmt.Sprint(space.UID, "/", original.UID, "/", strings.Join(stages, ",")), run: run}
}

// hasReached reports whether an order has begun the stage of a Space.
func hasReached(order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) bool {
	return slices.ContainsFunc(order.Status.Stages, func(stage changev1alpha1.StageStatus) bool {
		return stage.Begun != nil && (slices.Contains(stage.Spaces, space.Name) || slices.Contains(stage.Joined, space.Name))
	})
}

// stagesToChange returns the stages that a planned rollback would change. It returns nil if space is a variant that is
// not affected.
func stagesToChange(planned *changev1alpha1.ChangeOrder, space, base *changev1alpha1.Space) (names []string) {
	isAffected := space == base
	for _, stage := range planned.Status.Stages {
		if stage.Taken < stage.Members {
			names, isAffected = append(names, stage.Name), isAffected || slices.Contains(stage.Spaces, space.Name)
		}
	}
	if !isAffected {
		return nil
	}
	return names
}

func upTo(revisions []packagev1alpha1.PackageRevision, number int64) []packagev1alpha1.PackageRevision {
	return slices.DeleteFunc(slices.Clone(revisions), func(revision packagev1alpha1.PackageRevision) bool { return revision.Status.Revision > number })
}

// revisionBefore returns the base revision that the stages had before an order, taken from the last completed order.
func revisionBefore(original *changev1alpha1.ChangeOrder, orders []changev1alpha1.ChangeOrder) int64 {
	for i := range orders {
		order := &orders[i]
		if order.Spec.Reverts == "" && order.Status.RevisionNumber < original.Status.RevisionNumber && changes.IsComplete(order) && !isReverted(order, orders) {
			return order.Status.RevisionNumber
		}
	}
	return original.Status.RevisionNumber - 1
}

func isReverted(order *changev1alpha1.ChangeOrder, orders []changev1alpha1.ChangeOrder) bool {
	return slices.ContainsFunc(orders, func(other changev1alpha1.ChangeOrder) bool {
		return other.Spec.Reverts == order.Name && len(other.Status.Stages) > 0
	})
}

// reintroducingRevision returns a later revision that will get an automatic order after a rollback, or 0. A rollback
// does not edit git, so that revision can reintroduce the change.
func reintroducingRevision(base *changev1alpha1.Space, original *changev1alpha1.ChangeOrder, revisions []packagev1alpha1.PackageRevision, orders []changev1alpha1.ChangeOrder) int64 {
	newest := revisions[len(revisions)-1]
	if base.Spec.Git == nil || base.Spec.AutomaticOrders == nil || newest.Status.Revision <= original.Status.RevisionNumber {
		return 0
	}
	for i := range orders {
		order := &orders[i]
		if order.Spec.Reverts == "" && order.Status.PackageRevisionUID == newest.UID && (order.Status.Phase == changev1alpha1.PhaseAborted || isReverted(order, orders)) {
			return 0
		}
	}
	return newest.Status.Revision
}

// freeName returns a name for a new order.
func freeName(orders []changev1alpha1.ChangeOrder, prefix, suffix string) string {
	const maxLength = 50
	for attempt, end := 2, suffix; ; attempt, end = attempt+1, fmt.Sprintf("%s-%d", suffix, attempt) {
		name := strings.TrimRight(prefix[:min(len(prefix), maxLength-len(end))], ".-") + end
		if !slices.ContainsFunc(orders, func(order changev1alpha1.ChangeOrder) bool { return order.Name == name }) {
			return name
		}
	}
}

// abort aborts an order, unless the user may not create its rollback.
func (o Operator) abort(ctx context.Context, order, rollback *changev1alpha1.ChangeOrder, reason string) error {
	if err := o.Client.Create(ctx, rollback.DeepCopy(), client.DryRunAll); err != nil {
		return fmt.Errorf("creating ChangeOrder %s: %w", rollback.Name, err)
	}
	hub := o.hubFor(order.Namespace)
	_, err := hub.Change(ctx, order.Name, func(order *changev1alpha1.ChangeOrder) error {
		if !order.Status.Phase.HasEnded() {
			changes.Decide(order, rollback.Spec.Author, changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, Reason: withReason("undo", reason)})
		}
		return nil
	})
	if err == nil {
		o.reportf("ChangeOrder %s is aborted", order.Name)
	}
	return err
}

// planPromotion returns an order that promotes a base revision through all stages. The caller must set its revision and
// author.
func (o Operator) planPromotion(ctx context.Context, base *changev1alpha1.Space, number int64) (*changev1alpha1.ChangeOrder, error) {
	orders, err := ordersOf(ctx, o.Client, base)
	if err != nil {
		return nil, err
	}
	order := &changev1alpha1.ChangeOrder{
		ObjectMeta: metav1.ObjectMeta{Namespace: base.Namespace, Name: freeName(orders, base.Name, fmt.Sprintf("-undo-%d", number))},
		Spec:       changev1alpha1.ChangeOrderSpec{Space: base.Name},
	}
	last := slices.IndexFunc(orders, func(order changev1alpha1.ChangeOrder) bool {
		return order.Spec.Reverts == "" && len(order.Status.Stages) > 0
	})
	switch workflow := base.Spec.Workflow; {
	case workflow != nil && len(workflow.Stages) > 0:
		order.Spec.Workflow.Space, order.Spec.PromoteTo = base.Name, workflow.Stages[len(workflow.Stages)-1].Name
	case last >= 0:
		stages := orders[last].Status.Stages
		order.Spec.Workflow, order.Spec.PromoteTo = orders[last].Spec.Workflow, stages[len(stages)-1].Name
	default:
		return nil, fmt.Errorf("Space %s has neither spec.workflow nor an earlier ChangeOrder, so nothing could promote the revision: name one of its variants", base.Name)
	}
	return order, nil
}

// submit creates an order as the current user, and reports what it waits for.
func (o Operator) submit(ctx context.Context, base *changev1alpha1.Space, order *changev1alpha1.ChangeOrder) error {
	hub := o.hubFor(order.Namespace)
	user, err := hub.User(ctx)
	if err != nil {
		return err
	}
	order.Spec.Author, order.Spec.PromotedBy = user, user
	planned, err := hub.Create(ctx, order)
	if err != nil {
		return err
	}
	if planned.Status.Phase == changev1alpha1.PhaseRefused {
		return hub.Demote(ctx, planned, fmt.Errorf("the hub refuses ChangeOrder %s: %s", planned.Name, changes.Message(planned)))
	}
	o.reportf("ChangeOrder %s is created, and %s", planned.Name, map[bool]string{
		true: "rolls back " + planned.Spec.Reverts, false: fmt.Sprintf("promotes revision %d", planned.Status.RevisionNumber),
	}[planned.Spec.Reverts != ""])
	o.reportf("To follow it: %s", command("rollout status", base))
	if NeedsAttention(planned) || planned.Status.WaitingFor == changev1alpha1.WaitingForWindow {
		return pendingf("ChangeOrder %s waits: %s", planned.Name, changes.Message(planned))
	}
	if pause := base.Status.Pause; pause != nil {
		return pendingf("ChangeOrder %s waits, since %s", planned.Name, gate.DescribePause(base.Namespace, pause.Space))
	}
	return nil
}

// NeedsAttention reports whether an open order does not continue until a user acts.
func NeedsAttention(order *changev1alpha1.ChangeOrder) bool {
	status := order.Status
	ready := meta.FindStatusCondition(status.Conditions, condition.Ready)
	if ready == nil || status.ObservedGeneration < order.Generation || status.Phase.HasEnded() {
		return false
	}
	return status.Phase == changev1alpha1.PhaseRefused || status.WaitingFor == changev1alpha1.WaitingForApproval || changes.HasFailed(order) ||
		ready.Reason == condition.ReasonPaused || ready.Reason == condition.ReasonPlanRefused ||
		slices.ContainsFunc(status.Held, func(held changev1alpha1.HeldSpace) bool { return held.Reason == condition.ReasonPaused })
}
