package order

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Reconciler reconciles ChangeOrders.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	spaces    spaceindex.Index
	// engine asks clusters whether they are healthy.
	engine *rollout.Engine
	writer *owner.Writer[*changev1alpha1.ChangeOrder]
	gates  owner.Memory[openGate]
	prober *prober
	now    func() time.Time
}

// Reconcile brings one change one step further, and writes the status of its order.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	order := &changev1alpha1.ChangeOrder{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, order); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	order = r.writer.Latest(order)
	if !order.DeletionTimestamp.IsZero() || order.Status.Phase.HasEnded() {
		r.gates.Forget(order.UID)
		r.prober.ask(order, nil)
		return owner.RequeueOnConflict(r.leave(ctx, order))
	}
	if err := r.writer.Keep(ctx, order); err != nil {
		return owner.RequeueOnConflict(err)
	}
	// 1. What there is.
	facts, err := Gather(ctx, r.hubClient, order, r.now())
	if err != nil {
		return ctrl.Result{}, err
	}
	// 2. What the order carries, and the workflow that it follows, are pinned once.
	if order.Status.Workflow == nil {
		return r.accept(ctx, facts)
	}
	// 3. What may happen now, and what of it happens.
	made := gate.Decide(facts)
	if err := r.withhold(ctx, order, made.Withheld); err != nil {
		return owner.RequeueOnConflict(err)
	}
	isMeasured := made.Measure(r.prober.ask(order, made.Probes), facts.Now)
	again, failure := r.carryOut(ctx, facts, &made)
	// 4. The log, and then the status that relies on it.
	next := order.DeepCopy()
	next.Status = made.Status(facts)
	if err := r.record(ctx, order, next, &made); err != nil {
		return ctrl.Result{}, errors.Join(failure, err)
	}
	wait, err := r.writeStatus(ctx, order, next)
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if next.Status.Phase.HasEnded() || isMeasured && wait == 0 { // what it has not published is to go, or what was measured is to count
		again = time.Millisecond
	}
	return owner.Requeue(sooner(wait, again), rollout.Earlier(made.At, made.MeasureAt), r.now()), nil
}

// sooner is the shorter of two times to wait, of which 0 is none.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// leave deletes the revisions that the order has made and that are not published, and lets the order go. Where it was stopped for good, its
// published revisions are marked, so that they stay stopped without it.
func (r *Reconciler) leave(ctx context.Context, order *changev1alpha1.ChangeOrder) error {
	if !r.writer.IsKept(order) {
		return nil
	}
	if err := r.endDeleted(ctx, order); err != nil {
		return err
	}
	staysStopped := order.Status.Phase == changev1alpha1.PhaseAborted || !order.DeletionTimestamp.IsZero() && gate.Stopped(order) != ""
	made := &packagev1alpha1.PackageRevisionList{}
	if err := r.hubClient.List(ctx, made, client.InNamespace(order.Namespace), client.MatchingLabels{changev1alpha1.OrderLabel: order.Name}); err != nil {
		return fmt.Errorf("listing the revisions of ChangeOrder %s: %w", order.Name, err)
	}
	for i := range made.Items {
		revision := &made.Items[i]
		switch {
		case !gate.HasMade(order, revision):
		case revision.Status.PublishTimestamp == nil:
			if err := r.delete(ctx, revision); err != nil {
				return err
			}
		case staysStopped && revision.Labels[changev1alpha1.StoppedLabel] == "":
			stopped := revision.DeepCopy()
			stopped.Labels[changev1alpha1.StoppedLabel] = "true"
			if err := r.hubClient.Patch(ctx, stopped, client.MergeFrom(revision)); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("noting that ChangeOrder %s was stopped at PackageRevision %s: %w", order.Name, revision.Name, err)
			}
		}
	}
	if order.DeletionTimestamp.IsZero() { // it has ended, and its deletion may have to note that it was stopped
		return nil
	}
	return r.writer.Release(ctx, order)
}

// delete deletes a revision that is not published. One that was published a moment ago is another object to the API server, and stays.
func (r *Reconciler) delete(ctx context.Context, draft *packagev1alpha1.PackageRevision) error {
	err := r.hubClient.Delete(ctx, draft.DeepCopy(), client.Preconditions{UID: &draft.UID, ResourceVersion: &draft.ResourceVersion})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting PackageRevision %s: %w", draft.Name, err)
	}
	return nil
}

// writeStatus returns how long to wait for a write that was put off.
func (r *Reconciler) writeStatus(ctx context.Context, before, next *changev1alpha1.ChangeOrder) (time.Duration, error) {
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return 0, nil
	}
	significant := before.Status.Phase != next.Status.Phase || before.Status.Next != next.Status.Next || owner.Differ(before.Status.Conditions, next.Status.Conditions) ||
		before.Status.Decisions != next.Status.Decisions || progressOf(before) != progressOf(next) || before.Status.WaitingFor != next.Status.WaitingFor
	return r.writer.WriteStatus(ctx, before, next, significant)
}

// progress is what other orders go by: how many stages have begun, how many Spaces have the change, and how many are to have it.
type progress struct{ begun, taken, members int32 }

func progressOf(order *changev1alpha1.ChangeOrder) progress {
	var all progress
	for _, stage := range order.Status.Stages {
		if stage.Begun != nil {
			all.begun++
		}
		all.taken += stage.Taken
		all.members += stage.Members
	}
	return all
}

// refuse says why an order cannot begin.
func refuse(order *changev1alpha1.ChangeOrder, why error) *changev1alpha1.ChangeOrder {
	refused := order.DeepCopy()
	refused.Status.ObservedGeneration, refused.Status.Phase = order.Generation, changev1alpha1.PhaseRefused
	gate.SetReady(&refused.Status, order.Generation, condition.ReasonPlanRefused, why.Error())
	return refused
}
