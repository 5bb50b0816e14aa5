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

// Command is what to type to do something with an order.
func Command(of *v1alpha1.ChangeOrder, verb string) string {
	return fmt.Sprintf("%s changeorder %s %s -n %s%s", terminal.Program, verb, of.Name, of.Namespace, terminal.Context)
}

// NextStage is the stage after the last one that an order may enter, or "". The Spaces that have the change from the beginning need no leave.
func NextStage(of *v1alpha1.ChangeOrder) string {
	stages := of.Status.Stages
	last := slices.IndexFunc(stages, func(stage v1alpha1.StageStatus) bool { return stage.Name == of.Spec.PromoteTo })
	for i, stage := range stages {
		if i > last && (stage.Taken < stage.Members || stage.Members == 0) {
			return stage.Name
		}
	}
	return ""
}

// Promote lets an order enter a stage. By default that is the one that it comes to next: asked again, it lets the order go no further.
func Promote(of *v1alpha1.ChangeOrder, user, to string) error {
	place := func(name string) int {
		return slices.IndexFunc(of.Status.Stages, func(stage v1alpha1.StageStatus) bool { return stage.Name == name })
	}
	if to == "" {
		if to = of.Status.Next; to == "" && of.Spec.PromoteTo == "" { // the hub has planned it, and not looked further
			to = NextStage(of)
		}
		if to == "" {
			return fmt.Errorf("ChangeOrder %s enters no stage now: %s", of.Name, Message(of))
		}
		if place(of.Spec.PromoteTo) >= place(to) {
			return fmt.Errorf("ChangeOrder %s may enter stage %s already: name a later one with --to", of.Name, to)
		}
	}
	if place(to) < 0 {
		return fmt.Errorf("ChangeOrder %s has no stage %s: %s lists them", of.Name, to, Command(of, "plan"))
	}
	of.Spec.PromoteTo, of.Spec.PromotedBy = to, user
	return nil
}

// Decide adds a decision of a person.
func Decide(of *v1alpha1.ChangeOrder, user string, one v1alpha1.Decision) {
	one.Number, one.By = 1, user
	for _, other := range of.Spec.Decisions {
		one.Number = max(one.Number, other.Number+1)
	}
	of.Spec.Decisions = append(of.Spec.Decisions, one)
}

// Steer is Change for the decisions of a person. It refuses an approval by a proposer of the change, which the hub would ignore. The API
// server refuses only that of the order's own author.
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
		hasRejected := slices.ContainsFunc(before.Spec.Decisions, func(one v1alpha1.Decision) bool {
			return one.Type == v1alpha1.DecisionReject && one.By == added.By && one.Stage == added.Stage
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

// Rollback is an order that takes back what another one has brought.
func Rollback(original *v1alpha1.ChangeOrder, name, user string, fast bool) *v1alpha1.ChangeOrder {
	spec := original.Spec
	made := &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: original.Namespace, Name: cmp.Or(name, original.Name+"-back")}}
	made.Spec = v1alpha1.ChangeOrderSpec{
		Description: "takes back " + original.Name, Space: spec.Space, Workflow: spec.Workflow, InScopeSpaces: spec.InScopeSpaces,
		Reverts: original.Name, Fast: fast, Author: user, PromotedBy: user, PromoteTo: original.Status.Stages[0].Name,
	}
	return made
}

// HeldRevision is the revision by which a Space fails to take the change of an order.
func (h Hub) HeldRevision(ctx context.Context, order, space string) (*packagev1alpha1.PackageRevision, error) {
	of, err := h.Order(ctx, order)
	if err != nil {
		return nil, err
	}
	for _, held := range of.Status.Held {
		if held.Space == space && held.PackageRevision != "" {
			return h.Get(ctx, held.PackageRevision)
		}
	}
	return nil, fmt.Errorf("Space %s has no conflict with ChangeOrder %s: %s", space, order, Message(of))
}
