package order

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// confirmAgain is how long until clusters that did not confirm their health are asked again. Mostly an answer comes before.
const confirmAgain = 5 * time.Second

// carryOut lets Spaces take the change, each one step at a time: a revision is made, proposed, and approved. Each step is a write whose event leads
// to the next. Before anything is published, the clusters that the decision rests on confirm that they are healthy. It returns when to look again.
func (r *Reconciler) carryOut(ctx context.Context, facts gate.Facts, made *gate.Decision) (time.Duration, error) {
	r.noteGate(facts, made)
	failures := []error{r.deleteStale(ctx, facts)}
	if made.Rollback != nil {
		return 0, errors.Join(append(failures, r.startRollback(ctx, made))...)
	}
	if made.Phase == changev1alpha1.PhaseComplete {
		missing, err := r.unconfirmed(ctx, facts, made)
		if err == nil && missing == "" {
			return 0, errors.Join(failures...)
		}
		made.Phase, made.Reason, made.Message = changev1alpha1.PhaseWaiting, condition.ReasonGateClosed, cmp.Or(missing, "the health of the last stage cannot be confirmed")
		return confirmAgain, errors.Join(append(failures, err)...)
	}
	var proposed, approved []*packagev1alpha1.PackageRevision
	var missing []*changev1alpha1.Space
	for _, name := range made.Promote {
		space, draft := facts.Spaces[name], facts.Drafts[name]
		switch {
		case draft == nil || !gate.IsCurrent(facts, space, draft):
			missing = append(missing, space)
		case gate.LacksClearance(space, draft): // it is approved again, with its clearance, once it is ready
			failures = append(failures, r.change(ctx, draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
				spec.Lifecycle, spec.Approval = packagev1alpha1.Proposed, nil
			}))
		case draft.Status.ObservedGeneration != draft.Generation || !meta.IsStatusConditionTrue(draft.Status.Conditions, condition.Ready):
		case draft.Status.Lifecycle == packagev1alpha1.Draft:
			proposed = append(proposed, draft)
		case draft.Status.Lifecycle == packagev1alpha1.Proposed:
			approved = append(approved, draft)
		}
	}
	by := cmp.Or(facts.Order.Spec.PromotedBy, facts.Order.Spec.Author)
	failures = append(failures,
		rollout.InParallel(len(missing), func(i int) error { return r.create(ctx, facts, missing[i]) }),
		rollout.InParallel(len(proposed), func(i int) error {
			return r.change(ctx, proposed[i], func(spec *packagev1alpha1.PackageRevisionSpec) {
				spec.Lifecycle, spec.ProposedBy = packagev1alpha1.Proposed, by
			})
		}))
	if len(approved) == 0 || gate.AwaitsComparison(facts) { // the base's status changes when that is done
		return 0, errors.Join(failures...)
	}
	unconfirmed, err := r.unconfirmed(ctx, facts, made)
	if err == nil && unconfirmed == "" {
		err = r.recordPromotion(ctx, facts, made, approved)
	}
	if err != nil || unconfirmed != "" {
		made.Message = cmp.Or(unconfirmed, made.Message)
		return confirmAgain, errors.Join(append(failures, err)...)
	}
	return 0, errors.Join(append(failures, rollout.InParallel(len(approved), func(i int) error {
		return r.change(ctx, approved[i], func(spec *packagev1alpha1.PackageRevisionSpec) {
			spec.Lifecycle, spec.Approval = packagev1alpha1.Published, &packagev1alpha1.Approval{
				By: by, Resources: approved[i].Status.Resources, Spaces: made.ClearanceOf(facts, approved[i]),
			}
		})
	}))...)
}

// startRollback creates the order that rolls a failed stage back. Without that, the failed order must not end.
func (r *Reconciler) startRollback(ctx context.Context, made *gate.Decision) error {
	err := r.hubClient.Create(ctx, made.Rollback)
	if apierrors.IsAlreadyExists(err) { // the cache is behind. If the order is a user's, the next decision has another name
		found := &changev1alpha1.ChangeOrder{}
		if r.hubReader.Get(ctx, client.ObjectKeyFromObject(made.Rollback), found) == nil && found.Spec.Automatic && found.Spec.Reverts == made.Rollback.Spec.Reverts {
			return nil
		}
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("creating ChangeOrder %s to roll back stage %s: %w", made.Rollback.Name, made.Rollback.Spec.PromoteTo, err)
	made.Phase, made.Reason, made.Message = changev1alpha1.PhaseWaiting, condition.ReasonFailed, err.Error()
	return err
}

// create makes the revision by which a Space takes the change.
func (r *Reconciler) create(ctx context.Context, facts gate.Facts, space *changev1alpha1.Space) error {
	made, err := gate.Upgrade(facts, space)
	if err == nil {
		err = r.hubClient.Create(ctx, made)
	}
	if err != nil && !apierrors.IsAlreadyExists(err) { // otherwise the cache has not heard of it yet
		return fmt.Errorf("bringing the change to Space %s: %w", space.Name, err)
	}
	return nil
}

func (r *Reconciler) change(ctx context.Context, draft *packagev1alpha1.PackageRevision, change func(*packagev1alpha1.PackageRevisionSpec)) error {
	next := draft.DeepCopy()
	change(&next.Spec)
	err := r.hubClient.Patch(ctx, next, client.MergeFromWithOptions(draft, client.MergeFromWithOptimisticLock{}))
	if err != nil && !apierrors.IsConflict(err) { // the event of who was faster comes
		return fmt.Errorf("publishing PackageRevision %s: %w", draft.Name, err)
	}
	return nil
}

// deleteStale deletes revisions that would be made otherwise now.
func (r *Reconciler) deleteStale(ctx context.Context, facts gate.Facts) error {
	var failed error
	for name, draft := range facts.Drafts {
		if space := facts.Spaces[name]; space != nil && !gate.IsCurrent(facts, space, draft) {
			failed = errors.Join(failed, r.delete(ctx, draft))
		}
	}
	return failed
}
