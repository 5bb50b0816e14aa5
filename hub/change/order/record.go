package order

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/internal/record"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// maxRecorded is how many Spaces one record names.
const maxRecorded = 1000

// write adds an entry to the log of an order.
func (r *Reconciler) write(ctx context.Context, order *changev1alpha1.ChangeOrder, about string, entry changev1alpha1.ChangeRecordSpec) error {
	entry.Order, entry.OrderUID, entry.Time = order.Name, string(order.UID), metav1.NewMicroTime(r.now())
	entry.Contents = order.Status.Contents
	if order.Status.Workflow != nil {
		entry.WorkflowHash = order.Status.Workflow.Hash
	}
	entry.Spaces, entry.Evidence = entry.Spaces[:min(len(entry.Spaces), maxRecorded)], entry.Evidence[:min(len(entry.Evidence), maxRecorded)]
	if err := record.Write(ctx, r.hubClient, order, about, entry); err != nil {
		return fmt.Errorf("recording what happened to ChangeOrder %s: %w", order.Name, err)
	}
	return nil
}

func (r *Reconciler) recordPlan(ctx context.Context, facts gate.Facts, order *changev1alpha1.ChangeOrder) error {
	var stages [][]string
	entry := changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordPlanned, By: order.Spec.Author, Message: order.Spec.Description}
	for _, stage := range order.Status.Stages {
		stages = append(stages, stage.Spaces)
		for _, name := range stage.Spaces {
			entry.Spaces = append(entry.Spaces, changev1alpha1.RecordedSpace{Name: name, Message: "stage " + stage.Name})
		}
	}
	bypassed := gate.Bypassed(facts, stages)
	if err := r.write(ctx, order, "", entry); err != nil || len(bypassed) == 0 {
		return err
	}
	entry = changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordBypassed, By: order.Spec.Author, Message: fmt.Sprintf(
		"the order does not follow the workflow of Space %s, and so skips the gate of %s", bypassed[0].Status.Protection.Base, gate.NameStages(gate.StagesOf(bypassed)))}
	for _, space := range bypassed {
		entry.Spaces = append(entry.Spaces, changev1alpha1.RecordedSpace{Name: space.Name})
	}
	return r.write(ctx, order, "", entry)
}

// recordPromotion tells who lets which Spaces have the change, and what that rests on.
func (r *Reconciler) recordPromotion(ctx context.Context, facts gate.Facts, made *gate.Decision, approved []*packagev1alpha1.PackageRevision) error {
	entry := changev1alpha1.ChangeRecordSpec{
		Type: changev1alpha1.RecordPromoted, Stage: made.Next, By: facts.Order.Spec.PromotedBy, Evidence: made.Evidence, Message: forced(facts.Order, made.Next),
		Measurements: made.Measurements,
	}
	about := ""
	for _, name := range made.Promote {
		if draft := facts.Drafts[name]; slices.Contains(approved, draft) {
			entry.Spaces = append(entry.Spaces, changev1alpha1.RecordedSpace{Name: name, Contents: draft.Status.Resources})
			about += draft.Status.Resources + "\n"
		}
	}
	return r.write(ctx, facts.Order, about, entry)
}

func forced(order *changev1alpha1.ChangeOrder, stage string) string {
	for _, one := range order.Spec.Decisions {
		if one.Type == changev1alpha1.DecisionForce && one.Stage == stage {
			return fmt.Sprintf("forced by %s, regardless of prerequisites, soak and approvals: %s", one.By, one.Reason)
		}
	}
	return ""
}

// record writes what people have decided, what has failed, and how the order ended.
func (r *Reconciler) record(ctx context.Context, before, next *changev1alpha1.ChangeOrder, made *gate.Decision) error {
	for _, one := range before.Spec.Decisions {
		if one.Number <= before.Status.Decisions {
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordType(one.Type), Stage: one.Stage, By: one.By, Message: one.Reason, Evidence: made.Evidence}
		if one.Type == changev1alpha1.DecisionApprove && slices.Contains(made.Authors[one.Stage], one.By) {
			entry.Message = "it does not count, since this user is an author of the change"
		}
		if err := r.write(ctx, next, fmt.Sprint(one.Number), entry); err != nil {
			return err
		}
		next.Status.Decisions = max(next.Status.Decisions, one.Number)
	}
	for _, held := range next.Status.Held {
		isNews := !slices.ContainsFunc(before.Status.Held, func(other changev1alpha1.HeldSpace) bool {
			return other.Space == held.Space && other.Reason == held.Reason
		})
		if !isNews || !gate.IsFailure(held.Reason) {
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{
			Type: changev1alpha1.RecordFailed, Stage: held.Stage, Message: held.Message, Spaces: []changev1alpha1.RecordedSpace{{Name: held.Space, Contents: held.PackageRevision}},
		}
		entry.Measurements = slices.DeleteFunc(slices.Clone(made.Measurements), func(one changev1alpha1.Measurement) bool { return one.Space != held.Space })
		if err := r.write(ctx, next, held.Space+"\n"+held.Reason+"\n"+held.Message, entry); err != nil {
			return err
		}
	}
	if !next.Status.Phase.HasEnded() {
		return nil
	}
	return r.write(ctx, next, "", changev1alpha1.ChangeRecordSpec{
		Type: changev1alpha1.RecordEnded, Message: fmt.Sprintf("%s: %s", next.Status.Phase, made.Message), Evidence: made.Evidence, Measurements: made.Measurements,
	})
}
