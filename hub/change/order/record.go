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

// maxRecorded is the maximum number of Spaces in a record.
const maxRecorded = 1000

// write adds an entry to the log of an order.
func (r *Reconciler) write(ctx context.Context, order *changev1alpha1.ChangeOrder, key string, entry changev1alpha1.ChangeRecordSpec) error {
	entry.Order, entry.OrderUID, entry.Time = order.Name, string(order.UID), metav1.NewMicroTime(r.now())
	entry.Contents = order.Status.Contents
	if order.Status.Workflow != nil {
		entry.WorkflowHash = order.Status.Workflow.Hash
	}
	entry.Spaces, entry.Evidence = entry.Spaces[:min(len(entry.Spaces), maxRecorded)], entry.Evidence[:min(len(entry.Evidence), maxRecorded)]
	if err := record.Write(ctx, r.hubClient, order, key, entry); err != nil {
		return fmt.Errorf("writing a ChangeRecord for ChangeOrder %s: %w", order.Name, err)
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

// recordPromotion records who promoted the change to which Spaces, and on what evidence.
func (r *Reconciler) recordPromotion(ctx context.Context, facts gate.Facts, decision *gate.Decision, approved []*packagev1alpha1.PackageRevision) error {
	entry := changev1alpha1.ChangeRecordSpec{
		Type: changev1alpha1.RecordPromoted, Stage: decision.Next, By: facts.Order.Spec.PromotedBy, Evidence: decision.Evidence, Message: forcedMessage(facts.Order, decision.Next),
		Measurements: decision.Measurements,
	}
	key := ""
	for _, name := range decision.Promote {
		if draft := facts.Drafts[name]; slices.Contains(approved, draft) {
			entry.Spaces = append(entry.Spaces, changev1alpha1.RecordedSpace{Name: name, Contents: draft.Status.Resources})
			key += draft.Status.Resources + "\n"
		}
	}
	return r.write(ctx, facts.Order, key, entry)
}

func forcedMessage(order *changev1alpha1.ChangeOrder, stage string) string {
	for _, userDecision := range order.Spec.Decisions {
		if userDecision.Type == changev1alpha1.DecisionForce && userDecision.Stage == stage {
			return fmt.Sprintf("forced by %s, regardless of prerequisites, soak and approvals: %s", userDecision.By, userDecision.Reason)
		}
	}
	return ""
}

// record logs user decisions, failures, and the end of the order.
func (r *Reconciler) record(ctx context.Context, before, next *changev1alpha1.ChangeOrder, decision *gate.Decision) error {
	for _, userDecision := range before.Spec.Decisions {
		if userDecision.Number <= before.Status.Decisions {
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordType(userDecision.Type), Stage: userDecision.Stage, By: userDecision.By, Message: userDecision.Reason, Evidence: decision.Evidence}
		if userDecision.Type == changev1alpha1.DecisionApprove && slices.Contains(decision.Authors[userDecision.Stage], userDecision.By) {
			entry.Message = "it does not count, since this user is an author of the change"
		}
		if err := r.write(ctx, next, fmt.Sprint(userDecision.Number), entry); err != nil {
			return err
		}
		next.Status.Decisions = max(next.Status.Decisions, userDecision.Number)
	}
	for _, held := range next.Status.Held {
		isNew := !slices.ContainsFunc(before.Status.Held, func(other changev1alpha1.HeldSpace) bool {
			return other.Space == held.Space && other.Reason == held.Reason
		})
		if !isNew || !gate.IsFailure(held.Reason) {
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{
			Type: changev1alpha1.RecordFailed, Stage: held.Stage, Message: held.Message, Spaces: []changev1alpha1.RecordedSpace{{Name: held.Space, Contents: held.PackageRevision}},
		}
		entry.Measurements = slices.DeleteFunc(slices.Clone(decision.Measurements), func(m changev1alpha1.Measurement) bool { return m.Space != held.Space })
		if err := r.write(ctx, next, held.Space+"\n"+held.Reason+"\n"+held.Message, entry); err != nil {
			return err
		}
	}
	if !next.Status.Phase.HasEnded() {
		return nil
	}
	return r.write(ctx, next, "", changev1alpha1.ChangeRecordSpec{
		Type: changev1alpha1.RecordEnded, Message: fmt.Sprintf("%s: %s", next.Status.Phase, decision.Message), Evidence: decision.Evidence, Measurements: decision.Measurements,
	})
}
