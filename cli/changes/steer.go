package changes

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Command returns the command line that applies verb to an order.
func Command(order *v1alpha1.ChangeOrder, verb string) string {
	return fmt.Sprintf("%s changeorder %s %s -n %s%s", terminal.Program, verb, order.Name, order.Namespace, terminal.Context)
}

// NextStage returns the first stage beyond spec.promoteTo, or "". It skips stages whose Spaces already have the change.
func NextStage(order *v1alpha1.ChangeOrder) string {
	stages := order.Status.Stages
	last := slices.IndexFunc(stages, func(stage v1alpha1.StageStatus) bool { return stage.Name == order.Spec.PromoteTo })
	for i, stage := range stages {
		if i > last && (stage.Taken < stage.Members || stage.Members == 0) {
			return stage.Name
		}
	}
	return ""
}

// Promote allows an order to enter a stage, by default the next one. Repeating the call does not promote it further.
func Promote(order *v1alpha1.ChangeOrder, user, to string) error {
	stageIndex := func(name string) int {
		return slices.IndexFunc(order.Status.Stages, func(stage v1alpha1.StageStatus) bool { return stage.Name == name })
	}
	if to == "" {
		if to = order.Status.Next; to == "" && order.Spec.PromoteTo == "" { // planned, but status.next is not set yet
			to = NextStage(order)
		}
		if to == "" {
			return fmt.Errorf("ChangeOrder %s enters no stage now: %s", order.Name, Message(order))
		}
		if stageIndex(order.Spec.PromoteTo) >= stageIndex(to) {
			return fmt.Errorf("ChangeOrder %s may enter stage %s already: name a later one with --to", order.Name, to)
		}
	}
	if stageIndex(to) < 0 {
		return fmt.Errorf("ChangeOrder %s has no stage %s: %s lists them", order.Name, to, Command(order, "plan"))
	}
	order.Spec.PromoteTo, order.Spec.PromotedBy = to, user
	return nil
}

// Decide appends a user's decision.
func Decide(order *v1alpha1.ChangeOrder, user string, decision v1alpha1.Decision) {
	decision.Number, decision.By = 1, user
	for _, other := range order.Spec.Decisions {
		decision.Number = max(decision.Number, other.Number+1)
	}
	order.Spec.Decisions = append(order.Spec.Decisions, decision)
}

// Steer is Change for user decisions. It rejects an approval by a proposer of the change, which the hub would ignore.
// The API server rejects only approvals by the order's author.
func (h Hub) Steer(ctx context.Context, name string, change func(*v1alpha1.ChangeOrder) error) (*v1alpha1.ChangeOrder, error) {
	return h.Change(ctx, name, func(order *v1alpha1.ChangeOrder) error {
		before := order.DeepCopy()
		if err := change(order); err != nil {
			return err
		}
		return h.checkApprovals(ctx, before, order)
	})
}

func (h Hub) checkApprovals(ctx context.Context, before, next *v1alpha1.ChangeOrder) error {
	for _, added := range next.Spec.Decisions {
		hasRejected := slices.ContainsFunc(before.Spec.Decisions, func(decision v1alpha1.Decision) bool {
			return decision.Type == v1alpha1.DecisionReject && decision.By == added.By && decision.Stage == added.Stage
		})
		if added.Type != v1alpha1.DecisionApprove || added.By == next.Spec.Author || hasRejected || slices.Contains(before.Spec.Decisions, added) {
			continue
		}
		facts, err := h.Facts(ctx, before)
		if apierrors.IsForbidden(err) {
			return nil
		} else if err != nil {
			return err
		}
		if slices.Contains(gate.Authors(facts, added.Stage), added.By) {
			return fmt.Errorf("%s proposed a change that this order carries, and cannot approve it: ask another approver", added.By)
		}
	}
	return nil
}

// Rollback returns an order that reverts original.
func Rollback(original *v1alpha1.ChangeOrder, name, user string, fast bool) *v1alpha1.ChangeOrder {
	spec := original.Spec
	rollback := &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: original.Namespace, Name: cmp.Or(name, original.Name+"-back")}}
	rollback.Spec = v1alpha1.ChangeOrderSpec{
		Description: "rolls back " + original.Name, Space: spec.Space, Workflow: spec.Workflow, InScopeSpaces: spec.InScopeSpaces,
		Reverts: original.Name, Fast: fast, Author: user, PromotedBy: user, PromoteTo: original.Status.Stages[0].Name,
	}
	return rollback
}

// HeldRevision returns the revision that blocks a Space from taking the order's change.
func (h Hub) HeldRevision(ctx context.Context, order, space string) (*packagev1alpha1.PackageRevision, error) {
	changeOrder, err := h.Order(ctx, order)
	if err != nil {
		return nil, err
	}
	for _, held := range changeOrder.Status.Held {
		if held.Space == space && held.PackageRevision != "" {
			return h.Get(ctx, held.PackageRevision)
		}
	}
	return nil, fmt.Errorf("Space %s has no conflict with ChangeOrder %s: %s", space, order, Message(changeOrder))
}
