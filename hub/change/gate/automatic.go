package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/workflow"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// keptOrders is how many automatic orders of a Space stay after they have ended. Their records always stay.
	keptOrders = 20
	// keptFailures is how many failed contents a Space remembers.
	keptFailures = 20
)

// Automation is the next action on the automatic orders of a Space.
type Automation struct {
	// Create is the next order, or nil.
	Create *changev1alpha1.ChangeOrder
	Delete []*changev1alpha1.ChangeOrder
	Status changev1alpha1.AutomaticOrdersStatus
}

// Automate decides whether the newest revision of a base gets an order now. contents is the hash of that revision's files.
//
// One automatic order runs at a time, and a healthy one is interrupted only by a revert: a revision published meanwhile waits as
// Status.Pending. A blocked order ends when it sees a pending revision.
func Automate(facts Facts, base *changev1alpha1.Space, contents string) Automation {
	result := Automation{Status: *cmp.Or(base.Status.AutomaticOrders, &changev1alpha1.AutomaticOrdersStatus{}).DeepCopy()}
	status, newest := &result.Status, facts.Latest(base)
	status.Pending, status.Uncloned, status.Message = "", "", checkDeclared(base)
	if newest == nil {
		return result
	}
	desired := automaticOrder(facts, base, newest)
	var orders []*changev1alpha1.ChangeOrder
	orders, result.Delete = listOrders(facts, desired)
	recordResult(status, orders)
	for _, order := range orders {
		if order.Spec.Reverts == "" && order.Status.PackageRevisionUID == newest.UID {
			status.Order, status.PackageRevisionUID, status.Contents = order.Name, newest.UID, contents
		}
	}
	last := recordResult(status, orders)
	isLacking, uncloned := readVariants(facts, base, newest)
	status.Uncloned = uncloned
	running, isMissed := slices.IndexFunc(orders, isRunning), hasMissedVariant(facts, last)
	switch {
	case slices.Contains(status.FailedContents, contents):
		status.Message = fmt.Sprintf("the contents of revision %d were aborted or rolled back, and are not tried again: publish a fix, or create an order by hand", newest.Status.Revision)
	case !isLacking, status.PackageRevisionUID == newest.UID && !isDisplaced(facts, last) && !isMissed:
	case status.Contents == contents && !isMissed && (last == nil || last.Status.Phase != changev1alpha1.PhaseSuperseded && !isWithdrawn(last)):
		status.Message = fmt.Sprintf("revision %d has the same contents as that of ChangeOrder %s", newest.Status.Revision, status.Order)
	case uncloned != "":
		status.Message = fmt.Sprintf("revision %d waits until Space %s is cloned", newest.Status.Revision, uncloned)
	case running >= 0:
		status.Pending, status.Message = newest.Name, fmt.Sprintf("revision %d waits for ChangeOrder %s", newest.Status.Revision, orders[running].Name)
	default:
		status.Pending, result.Create = newest.Name, desired
	}
	return result
}

// checkDeclared validates the base's own workflow, so that problems show before the first order is refused.
func checkDeclared(base *changev1alpha1.Space) string {
	if base.Spec.Workflow == nil || base.Spec.AutomaticOrders.Workflow != nil {
		return ""
	}
	declared := changev1alpha1.PinnedWorkflow{WorkflowSpec: workflow.Declared(base)}
	problems := workflow.Check(declared.WorkflowSpec)
	if to := base.Spec.AutomaticOrders.PromoteTo; !hasStage(declared, to) {
		problems = append(problems, "it has no stage "+to+", which promoteTo names")
	}
	if len(problems) == 0 {
		return ""
	}
	return condition.Message("spec.workflow is invalid: " + strings.Join(problems, "; "))
}

func automaticOrder(facts Facts, base *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) *changev1alpha1.ChangeOrder {
	settings := base.Spec.AutomaticOrders
	first := fmt.Sprintf("%s-%d", shorten(base.Name, 33), revision.Status.Revision)
	order := &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: base.Namespace, Name: first}, Spec: changev1alpha1.ChangeOrderSpec{
		Space: base.Name, PackageRevision: revision.Name, Workflow: *cmp.Or(settings.Workflow, &changev1alpha1.WorkflowReference{Space: base.Name}),
		Automatic: true, Author: settings.Author, PromotedBy: settings.Author, PromoteTo: settings.PromoteTo,
	}}
	if commit := revision.Spec.Commit; commit != nil {
		order.Spec.Description = fmt.Sprintf("%.7s %.500s", commit.ID, commit.Subject)
	}
	for attempt := 2; facts.order(order.Name) != nil; attempt++ {
		order.Name = fmt.Sprintf("%s-%d", first, attempt)
	}
	return order
}

// listOrders returns the base's orders, oldest first, and the automatic ones to delete: old orders, and refused orders
// with an outdated spec. The last completed order is kept, because new variants and a rollback of the last stage need
// it.
func listOrders(facts Facts, desired *changev1alpha1.ChangeOrder) (orders, obsolete []*changev1alpha1.ChangeOrder) {
	all := slices.DeleteFunc(slices.Clone(facts.Orders), func(order *changev1alpha1.ChangeOrder) bool { return order.Spec.Space != desired.Spec.Space })
	slices.SortFunc(all, func(a, b *changev1alpha1.ChangeOrder) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(b.Name, a.Name))
	})
	completed := slices.IndexFunc(all, func(order *changev1alpha1.ChangeOrder) bool {
		isComplete := order.Status.Phase == changev1alpha1.PhaseComplete || order.Status.Phase == changev1alpha1.PhaseUnverified
		return isComplete && order.Spec.Reverts == "" && !slices.ContainsFunc(all, func(other *changev1alpha1.ChangeOrder) bool { return other.Spec.Reverts == order.Name })
	})
	ended := 0
	for i, order := range all {
		isRefused := order.Status.Phase == changev1alpha1.PhaseRefused && order.Status.ObservedGeneration == order.Generation
		ended += boolToInt(order.Spec.Automatic && order.Status.Phase.HasEnded())
		isOld := order.Status.Phase.HasEnded() && ended > keptOrders && i != completed
		isStale := isRefused && order.Spec.Reverts == "" && !equality.Semantic.DeepEqual(order.Spec, desired.Spec)
		if order.Spec.Automatic && order.DeletionTimestamp.IsZero() && (isOld || isStale) {
			obsolete = append(obsolete, order)
		}
		orders = append(orders, order)
	}
	slices.Reverse(orders)
	return orders, obsolete
}

// isRunning reports whether the next automatic order must wait for an order. Manual orders hold only the Spaces that
// they have entered.
func isRunning(order *changev1alpha1.ChangeOrder) bool {
	if order.Spec.Reverts != "" {
		return !order.Status.Phase.HasEnded() && order.Status.Phase != changev1alpha1.PhaseRefused
	}
	return !order.Status.Phase.HasEnded() && order.Spec.Automatic
}

// recordResult updates FailedContents from the result of the status's order. It returns that order, or nil if it was
// deleted.
func recordResult(status *changev1alpha1.AutomaticOrdersStatus, orders []*changev1alpha1.ChangeOrder) *changev1alpha1.ChangeOrder {
	i := slices.IndexFunc(orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Name == status.Order && order.Status.PackageRevisionUID == status.PackageRevisionUID
	})
	if i < 0 {
		return nil
	}
	last := orders[i]
	isReverted := slices.ContainsFunc(orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Spec.Reverts == last.Name && order.Status.PackageRevisionUID == status.PackageRevisionUID
	})
	switch phase := last.Status.Phase; {
	case phase == changev1alpha1.PhaseAborted && !isWithdrawn(last) || isReverted:
		if failed := status.FailedContents; !slices.Contains(failed, status.Contents) {
			status.FailedContents = append(failed[max(len(failed)+1-keptFailures, 0):], status.Contents)
		}
	case phase == changev1alpha1.PhaseComplete || phase == changev1alpha1.PhaseUnverified:
		status.FailedContents = nil
	}
	return last
}

// isDisplaced reports whether an order has ended only because an earlier change was rolled back, or because of a revert. If its revision is
// the newest again, that revert was deleted.
func isDisplaced(facts Facts, order *changev1alpha1.ChangeOrder) bool {
	if order == nil || order.Status.Phase != changev1alpha1.PhaseSuperseded {
		return order != nil && isWithdrawn(order)
	}
	facts.Order = order
	rollback := revertedBy(facts)
	return rollback != nil && rollback.Status.RevisionNumber < order.Status.RevisionNumber
}

// readVariants reports whether a variant lacks a revision of the base, and names one that the hub has yet to clone.
func readVariants(facts Facts, base *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) (isLacking bool, uncloned string) {
	p, carrying := &planner{Facts: facts}, &changev1alpha1.ChangeOrder{}
	carrying.Spec.Space, carrying.Status.PackageRevision, carrying.Status.RevisionNumber = base.Name, revision.Name, revision.Status.Revision
	for _, name := range sortedKeys(facts.Spaces) {
		switch space := facts.Spaces[name]; {
		case !p.descendsFrom(space, base.Name):
		case facts.Latest(space) != nil:
			isLacking = isLacking || !hasChange(facts, carrying, space) || space != base && !IsCleared(space, facts.Latest(space))
		case space.Spec.CloneUpstream:
			uncloned = cmp.Or(uncloned, name)
		}
	}
	return isLacking, cmp.Or(uncloned, uncreated(facts, base))
}
