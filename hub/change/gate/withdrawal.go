package gate

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/hub/change/internal/undo"
	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// comparedRevisions is how many revisions before an order's, and how many after it, are searched for a revert.
	comparedRevisions = 10
	// maxWithdrawals is after how many withdrawn orders in a row only the revert of a whole revision withdraws another one. Otherwise commits
	// that each undo a detail of the previous one would starve the last stage.
	maxWithdrawals = 3
)

// ReadFiles returns the files of a published revision, or nil if they are lost.
type ReadFiles func(*packagev1alpha1.PackageRevision) (content.Files, error)

// CompareNewest determines whether the newest revision of a base undoes the change of its running automatic order. The result belongs in the
// base's status, where Decide reads it. It is nil if the base has no revision.
func CompareNewest(facts Facts, base *changev1alpha1.Space, read ReadFiles) (*changev1alpha1.RevisionComparison, error) {
	newest := facts.Latest(base)
	if newest == nil {
		return nil, nil
	}
	comparison := &changev1alpha1.RevisionComparison{PackageRevisionUID: newest.UID}
	running := slices.IndexFunc(facts.Orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Spec.Space == base.Name && !order.Status.Phase.HasEnded() && isBehind(order, newest)
	})
	if running < 0 {
		return comparison, nil
	}
	facts.Order = facts.Orders[running]
	comparison.OrderUID = facts.Order.UID
	if known := comparisonOf(facts); known != nil && known.PackageRevisionUID == newest.UID {
		return known.DeepCopy(), nil
	}
	history, err := readHistory(facts, base, read)
	if err != nil {
		return nil, err
	}
	if found := undo.Find(history); found.File != "" {
		comparison.Undone = condition.Message(fmt.Sprintf("revision %d undoes its change to %s", newest.Status.Revision, found.File))
		comparison.Withdrawn = found.IsWhole || withdrawalsBefore(facts) < maxWithdrawals
	}
	return comparison, nil
}

// isBehind reports whether an order is an automatic one that carries an earlier revision.
func isBehind(order *changev1alpha1.ChangeOrder, newest *packagev1alpha1.PackageRevision) bool {
	return order.Spec.Automatic && order.Spec.Reverts == "" && order.Status.Workflow != nil && order.Status.RevisionNumber < newest.Status.Revision
}

// comparisonOf returns the last comparison of the order with a newer revision, or nil.
func comparisonOf(f Facts) *changev1alpha1.RevisionComparison {
	if last := lastComparison(f); last != nil && last.OrderUID == f.Order.UID {
		return last
	}
	return nil
}

func lastComparison(f Facts) *changev1alpha1.RevisionComparison {
	if base := f.Spaces[f.Order.Spec.Space]; base != nil && base.Spec.AutomaticOrders != nil && base.Status.AutomaticOrders != nil {
		return base.Status.AutomaticOrders.Comparison
	}
	return nil
}

// AwaitsComparison reports whether the base has a revision that may undo the order's change, and has not been compared with it yet. The order
// must publish nothing meanwhile. This does not close its gate: the clusters' answers would then be void after each commit.
func AwaitsComparison(f Facts) bool {
	last := lastComparison(f)
	if last == nil {
		return false
	}
	newest := f.Latest(f.Spaces[f.Order.Spec.Space])
	return newest != nil && isBehind(f.Order, newest) && (last.OrderUID != f.Order.UID || last.PackageRevisionUID != newest.UID)
}

// readHistory reads the revisions of the base that are close to the order's, the newest ones, and those that the order replaces.
func readHistory(f Facts, base *changev1alpha1.Space, read ReadFiles) (history undo.History, err error) {
	all, replaced := f.published(base), replacedBy(f)
	carried := slices.IndexFunc(all, func(revision *packagev1alpha1.PackageRevision) bool {
		return revision.UID == f.Order.Status.PackageRevisionUID
	})
	if carried < 0 { // the order ends for that reason
		return history, nil
	}
	for i, revision := range all {
		isReplaced := slices.Contains(replaced, revision)
		if isFar := i < carried-comparedRevisions || i > carried && i < len(all)-comparedRevisions; isFar && !isReplaced {
			continue
		}
		files, err := read(revision)
		switch {
		case err != nil:
			return undo.History{}, err
		case files == nil && i == carried:
			return undo.History{}, nil
		case files == nil:
			continue
		case i < carried:
			history.Earlier = append(history.Earlier, files)
		case i == carried:
			history.Carried = files
		default:
			history.Later = append(history.Later, files)
		}
		if isReplaced {
			history.Replaced = append(history.Replaced, files)
		}
	}
	if len(history.Replaced) == 0 { // everything may be new
		history.Replaced = []content.Files{{}}
	}
	return history, nil
}

// replacedBy returns the revisions of the base that the order has yet to replace in its Spaces, or has replaced in the last stage.
func replacedBy(f Facts) []*packagev1alpha1.PackageRevision {
	var pending, last []*packagev1alpha1.PackageRevision
	for _, stage := range f.Order.Status.Stages {
		var previous []*packagev1alpha1.PackageRevision
		for _, name := range slices.Concat(stage.Spaces, stage.Joined) {
			space := f.Spaces[name]
			if space == nil || name == f.Order.Spec.Space || !isIn(stage, name) {
				continue
			}
			origin := originInBase(f, space, lastWithout(f, f.Order, space))
			if previous = append(previous, origin); !hasChange(f, f.Order, space) {
				pending = append(pending, origin)
			}
		}
		if previous != nil {
			last = previous
		}
	}
	return append(pending, last...)
}

// originInBase returns the revision of the order's base that a revision of a variant derives from, or nil.
func originInBase(f Facts, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) *packagev1alpha1.PackageRevision {
	for range len(f.Spaces) { // upstreams can form a cycle
		if space = f.Spaces[space.Spec.Upstream]; space == nil || revision == nil {
			break
		}
		if revision = f.named(space, revision.Status.Upstream); space.Name == f.Order.Spec.Space {
			return revision
		}
	}
	return nil
}

// withdrawalsBefore counts the automatic orders of the base that were withdrawn since one last ended in another way.
func withdrawalsBefore(f Facts) (count int) {
	earlier := slices.DeleteFunc(slices.Clone(f.Orders), func(order *changev1alpha1.ChangeOrder) bool {
		return order.Spec.Space != f.Order.Spec.Space || !order.Spec.Automatic || order.Spec.Reverts != "" || !order.Status.Phase.HasEnded()
	})
	slices.SortFunc(earlier, func(a, b *changev1alpha1.ChangeOrder) int {
		return int(b.Status.RevisionNumber - a.Status.RevisionNumber)
	})
	for count < len(earlier) && isWithdrawn(earlier[count]) {
		count++
	}
	return count
}

func isWithdrawn(order *changev1alpha1.ChangeOrder) bool {
	ready := meta.FindStatusCondition(order.Status.Conditions, condition.Ready)
	return order.Status.Phase == changev1alpha1.PhaseAborted && ready != nil && ready.Reason == condition.ReasonWithdrawn
}

// endIfWithdrawn aborts an order whose change is undone, which also keeps it from the clusters that do not have it yet. A paused order ends
// when it is resumed.
func (e *evaluation) endIfWithdrawn() {
	switch comparison := comparisonOf(e.Facts); {
	case comparison == nil || comparison.Undone == "" || e.decision.Phase.HasEnded():
	case !comparison.Withdrawn:
		e.decision.Warnings = append(e.decision.Warnings, fmt.Sprintf(
			"%s, but it continues, since the %d orders before it were withdrawn: abort it to stop it", comparison.Undone, maxWithdrawals))
	case e.Order.Spec.Paused:
		e.decision.Warnings = append(e.decision.Warnings, comparison.Undone+", so it ends when it is resumed")
	default:
		e.decision.Promote = nil
		e.end(changev1alpha1.PhaseAborted, condition.ReasonWithdrawn, comparison.Undone+", and takes its place")
	}
}
