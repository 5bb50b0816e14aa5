package gate

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Accept pins an order's revision and workflow, and resolves the Spaces of its stages. The error explains why the order
// cannot run.
func Accept(facts Facts, pinned changev1alpha1.PinnedWorkflow) (*changev1alpha1.ChangeOrderStatus, error) {
	spec, status := facts.Order.Spec, facts.Order.Status.DeepCopy()
	base := facts.Spaces[spec.Space]
	if base == nil {
		return nil, fmt.Errorf("there is no Space %s in namespace %s", spec.Space, facts.Order.Namespace)
	}
	pinned.WorkflowSpec = withImpliedHealth(pinned.WorkflowSpec)
	if spec.Reverts != "" {
		original := facts.order(spec.Reverts)
		if original == nil || original.Status.PackageRevision == "" || original.Spec.Space != spec.Space || isImpostor(facts, original) {
			return nil, fmt.Errorf("there is no ChangeOrder %s of Space %s to revert", spec.Reverts, spec.Space)
		}
		if original.Spec.Reverts != "" {
			return nil, fmt.Errorf("ChangeOrder %s is itself a rollback: to restore the change, publish it in Space %s again, and create an order for it", spec.Reverts, spec.Space)
		}
		status.PackageRevision, status.PackageRevisionUID = original.Status.PackageRevision, original.Status.PackageRevisionUID
		status.RevisionNumber, status.Contents = original.Status.RevisionNumber, original.Status.Contents
		if err := checkNewest(facts, original); err != nil {
			return nil, err
		}
		if spec.Automatic && original.Status.Workflow != nil {
			pinned = stageRollback(*original.Status.Workflow, spec.PromoteTo)
		} else {
			pinned.WorkflowSpec = withBaseStage(facts, status.PackageRevision, withRollbackApprovals(facts, workflow.Reverse(pinned.WorkflowSpec, spec.Fast)))
		}
	} else {
		carried := facts.Latest(base)
		if spec.PackageRevision != "" {
			carried = facts.named(base, spec.PackageRevision)
		}
		if carried == nil {
			return nil, fmt.Errorf("package %s of Space %s has no published %s", base.Spec.Package.Name, base.Name, strings.TrimSpace("revision "+spec.PackageRevision))
		}
		status.PackageRevision, status.PackageRevisionUID = carried.Name, carried.UID
		status.RevisionNumber, status.Contents = carried.Status.Revision, carried.Status.Resources
	}
	if spec.PromoteTo != "" && !hasStage(pinned, spec.PromoteTo) {
		return nil, errors.New(unknownStage(spec.PromoteTo, pinned))
	}
	pinned.Hash = workflow.Hash(pinned.WorkflowSpec)
	status.Workflow = &pinned
	accepted := facts.Order.DeepCopy()
	accepted.Status = *status
	accepted.Status.Conditions = nil // left over from a refusal
	facts.Order = accepted
	plan, err := NewPlan(facts, pinned.WorkflowSpec)
	if err != nil {
		return nil, err
	}
	for i, stage := range pinned.Stages {
		accepted.Status.Stages = append(accepted.Status.Stages, changev1alpha1.StageStatus{Name: stage.Name, Spaces: plan.Stages[i]})
	}
	decision := Decide(facts)
	decision.Promote = nil // nothing begins or ends until the plan is visible in the status
	if decision.Phase.HasEnded() {
		decision.Phase = changev1alpha1.PhaseWaiting
	}
	next := decision.Status(facts)
	return &next, nil
}

func hasStage(pinned changev1alpha1.PinnedWorkflow, name string) bool {
	for _, stage := range pinned.Stages {
		if stage.Name == name {
			return true
		}
	}
	return false
}

func unknownStage(name string, pinned changev1alpha1.PinnedWorkflow) string {
	var names []string
	for _, stage := range pinned.Stages {
		names = append(names, stage.Name)
	}
	return fmt.Sprintf("spec.promoteTo names stage %s, which ChangeWorkflow %s does not have: choose one of %s", name, pinned.Name, strings.Join(names, ", "))
}

// Status returns the order's status after a decision.
func (d *Decision) Status(facts Facts) changev1alpha1.ChangeOrderStatus {
	order := facts.Order
	next := *order.Status.DeepCopy()
	next.ObservedGeneration, next.Phase, next.Stages, next.Next, next.Held, next.Warnings = order.Generation, d.Phase, d.Stages, d.Next, d.Held, d.Warnings
	next.NextTime, next.WaitingFor, next.Measurements = nil, d.WaitingFor, d.Measurements
	if !d.At.IsZero() && d.Phase == changev1alpha1.PhaseWaiting {
		next.NextTime = &metav1.Time{Time: d.At}
	}
	for i := range next.Stages {
		if stage := &next.Stages[i]; stage.Name == d.Next && stage.Begun == nil && len(d.Promote) > 0 {
			stage.Begun = &metav1.Time{Time: facts.Now}
		}
	}
	if d.Phase.HasEnded() && next.EndTime == nil {
		next.EndTime = &metav1.Time{Time: facts.Now}
	}
	SetReady(&next, order.Generation, d.Reason, d.Message)
	return next
}

// SetReady sets an order's Ready condition, which is true once the change is complete.
func SetReady(status *changev1alpha1.ChangeOrderStatus, generation int64, reason, message string) {
	value := metav1.ConditionFalse
	if status.Phase == changev1alpha1.PhaseComplete || status.Phase == changev1alpha1.PhaseUnverified {
		value = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&status.Conditions, metav1.Condition{
		Type: condition.Ready, Status: value, Reason: reason, Message: condition.Message(message), ObservedGeneration: generation,
	})
}
