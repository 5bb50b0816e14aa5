package overview

import (
	"cmp"
	"fmt"
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// promotion explains why a variant's row lacks the latest base revision. It returns the zero Status if the row is up to
// date.
func (x *index) promotion(row Row, latest int64) Status {
	space := x.spaces[key(row.Namespace, row.Space)]
	released := space.ReleasedVersion()
	if released == nil || released.BaseRevision == 0 || released.BaseRevision >= latest || space.Spec.Upstream == "" || row.State == Deleting {
		return Status{}
	}
	if space.Status.PendingRevision > 0 { // already promoted; the Space's own status has the cause
		return Status{}
	}
	row.Revision = released.BaseRevision // its clusters may have rolled back
	base, order := x.spaces[key(row.Namespace, row.Name)], orderFor(row, latest, x.orders[key(row.Namespace, row.Name)])
	if order == nil {
		return withoutOrder(base.Status.AutomaticOrders, space.Status.Release, latest)
	}
	ready := find(order.Status.Conditions, condition.Ready)
	status, stage := fromCondition(Blocked, ready), stageIn(order, row.Space)
	held := slices.IndexFunc(order.Status.Held, func(held changev1alpha1.HeldSpace) bool { return held.Space == row.Space })
	switch phase := order.Status.Phase; {
	case phase == changev1alpha1.PhaseAborted, phase == changev1alpha1.PhaseRefused:
	case held >= 0:
		status.Reason, status.Message = order.Status.Held[held].Reason, order.Status.Held[held].Message
		if stage.Failed == 0 {
			status.State = Waiting
		}
	case stage.Name != order.Status.Next:
		return notPromoted(latest)
	case phase == changev1alpha1.PhasePromoting:
		status.State = Progressing
	default:
		status.State = Waiting
	}
	status.Message = fmt.Sprintf("revision %d, ChangeOrder %s: %s", order.Status.RevisionNumber, order.Name, status.Message)
	return status
}

// withoutOrder explains why no order promotes the latest revision. automatic may be nil.
func withoutOrder(automatic *changev1alpha1.AutomaticOrdersStatus, release *changev1alpha1.Release, latest int64) Status {
	switch hasMessage := automatic != nil && automatic.Message != ""; {
	case hasMessage && automatic.Pending == "" && slices.Contains(automatic.FailedContents, automatic.Contents):
		return Status{Blocked, condition.ReasonRolledBack, automatic.Message}
	case hasMessage:
		return Status{Waiting, condition.ReasonWaiting, automatic.Message}
	case release.RolledBack: // the row already reports the rollback
		return Status{}
	}
	return notPromoted(latest)
}

func notPromoted(latest int64) Status {
	return infof("revision %d is not promoted to this stage", latest)
}

// orderFor returns the open order that promotes the row's next revision, or else the aborted order for the latest
// revision, or nil.
func orderFor(row Row, latest int64, orders []*changev1alpha1.ChangeOrder) *changev1alpha1.ChangeOrder {
	var open, aborted []*changev1alpha1.ChangeOrder
	for _, order := range orders {
		isRelevant := stageIn(order, row.Space).Name != "" || order.Status.Phase == changev1alpha1.PhaseRefused
		switch number := order.Status.RevisionNumber; {
		case order.Spec.Reverts != "" || number <= row.Revision || !isRelevant:
		case !order.Status.Phase.HasEnded():
			open = append(open, order)
		case order.Status.Phase == changev1alpha1.PhaseAborted && number == latest:
			aborted = append(aborted, order)
		}
	}
	byAge := func(a, b *changev1alpha1.ChangeOrder) int {
		return cmp.Or(cmp.Compare(a.Status.RevisionNumber, b.Status.RevisionNumber), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}
	switch {
	case len(open) > 0:
		return slices.MinFunc(open, byAge)
	case len(aborted) > 0:
		return slices.MaxFunc(aborted, byAge)
	}
	return nil
}

// stageIn returns the stage of an order that has a Space, or the zero value.
func stageIn(order *changev1alpha1.ChangeOrder, space string) changev1alpha1.StageStatus {
	for _, stage := range order.Status.Stages {
		if (slices.Contains(stage.Spaces, space) || slices.Contains(stage.Joined, space)) && !slices.Contains(stage.Left, space) {
			return stage
		}
	}
	return changev1alpha1.StageStatus{}
}
