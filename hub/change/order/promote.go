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

// confirmRetry is the requeue delay while clusters have not confirmed their health. Usually an answer triggers a
// reconcile first.
const confirmRetry = 5 * time.Second

// execute advances each promoted Space by one step: it creates, proposes or approves a revision. The watch event of
// each write triggers the next step. Nothing is published until the evidence clusters confirm their health. It returns
// the requeue delay.
func (r *Reconciler) execute(ctx context.Context, facts gate.Facts, decision *gate.Decision) (time.Duration, error) {
	r.trackGate(facts, decision)
	failures := []error{r.deleteStale(ctx, facts)}
	if decision.Rollback != nil {
		return 0, errors.Join(append(failures, r.startRollback(ctx, decision))...)
	}
	if decision.Phase == changev1alpha1.PhaseComplete {
		missing, err := r.unconfirmed(ctx, facts, decision)
		if err == nil && missing == "" {
			return 0, errors.Join(failures...)
		}
		decision.Phase, decision.Reason, decision.Message = changev1alpha1.PhaseWaiting, condition.ReasonGateClosed, cmp.Or(missing, "the health of the last stage cannot be confirmed")
		return confirmRetry, errors.Join(append(failures, err)...)
	}
	var proposed, approved []*packagev1alpha1.PackageRevision
	var missing []*changev1alpha1.Space
	for _, name := range decision.Promote {
		space, draft := facts.Spaces[name], facts.Drafts[name]
		switch {
		case draft == nil || !gate.IsCurrent(facts, space, draft):
			missing = append(missing, space)
		case gate.LacksClearance(space, draft): // it is approved again, with its clearance, once it is ready
			failures = append(failures, r.patchSpec(ctx, draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
				spec.Lifecycle, spec.Approval = packagev1alpha1.Proposed, nil
			}))
		case draft.Status.ObservedGeneration != draft.Generation || !meta.IsStatusConditionTrue(draft.Status.Conditions, condition.Ready):
		case draft.Status.Lifecycle == packagev1alpha1.Draft:
			proposed = append(proposed, draft)
		case draft.Status.Lifecycle == packagev1alpha1.Proposed:
			approved = append(approved, draft)
		}
	}
	user := cmp.Or(facts.Order.Spec.PromotedBy, facts.Order.Spec.Author)
	failures = append(failures,
		rollout.InParallel(len(missing), func(i int) error { return r.createUpgrade(ctx, facts, missing[i]) }),
		rollout.InParallel(len(proposed), func(i int) error {
			return r.patchSpec(ctx, proposed[i], func(spec *packagev1alpha1.PackageRevisionSpec) {
				spec.Lifecycle, spec.ProposedBy = packagev1alpha1.Proposed, user
			})
		}))
	if len(approved) == 0 || gate.AwaitsComparison(facts) { // the comparison updates the base's status, which triggers a reconcile
		return 0, errors.Join(failures...)
	}
	unconfirmed, err := r.unconfirmed(ctx, facts, decision)
	if err == nil && unconfirmed == "" {
		err = r.recordPromotion(ctx, facts, decision, approved)
	}
	if err != nil || unconfirmed != "" {
		decision.Message = cmp.Or(unconfirmed, decision.Message)
		return confirmRetry, errors.Join(append(failures, err)...)
	}
	return 0, errors.Join(append(failures, rollout.InParallel(len(approved), func(i int) error {
		return r.patchSpec(ctx, approved[i], func(spec *packagev1alpha1.PackageRevisionSpec) {
			spec.Lifecycle, spec.Approval = packagev1alpha1.Published, &packagev1alpha1.Approval{
				By: user, Resources: approved[i].Status.Resources, Spaces: decision.ClearanceOf(facts, approved[i]),
			}
		})
	}))...)
}

// startRollback creates the order that rolls back a failed stage. The failed order must not end before that order
// exists.
func (r *Reconciler) startRollback(ctx context.Context, decision *gate.Decision) error {
	err := r.hubClient.Create(ctx, decision.Rollback)
	if apierrors.IsAlreadyExists(err) { // stale cache; if a user's order has the name, the next decision picks another
		found := &changev1alpha1.ChangeOrder{}
		if r.hubReader.Get(ctx, client.ObjectKeyFromObject(decision.Rollback), found) == nil && found.Spec.Automatic && found.Spec.Reverts == decision.Rollback.Spec.Reverts {
			return nil
		}
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("creating ChangeOrder %s to roll back stage %s: %w", decision.Rollback.Name, decision.Rollback.Spec.PromoteTo, err)
	decision.Phase, decision.Reason, decision.Message = changev1alpha1.PhaseWaiting, condition.ReasonFailed, err.Error()
	return err
}

// createUpgrade creates the revision that promotes the change to a Space.
func (r *Reconciler) createUpgrade(ctx context.Context, facts gate.Facts, space *changev1alpha1.Space) error {
	revision, err := gate.Upgrade(facts, space)
	if err == nil {
		err = r.hubClient.Create(ctx, revision)
	}
	if err != nil && !apierrors.IsAlreadyExists(err) { // AlreadyExists means that the cache is stale
		return fmt.Errorf("promoting the change to Space %s: %w", space.Name, err)
	}
	return nil
}

func (r *Reconciler) patchSpec(ctx context.Context, draft *packagev1alpha1.PackageRevision, change func(*packagev1alpha1.PackageRevisionSpec)) error {
	next := draft.DeepCopy()
	change(&next.Spec)
	err := r.hubClient.Patch(ctx, next, client.MergeFromWithOptions(draft, client.MergeFromWithOptimisticLock{}))
	if err != nil && !apierrors.IsConflict(err) { // the conflicting write triggers a reconcile
		return fmt.Errorf("publishing PackageRevision %s: %w", draft.Name, err)
	}
	return nil
}

// deleteStale deletes drafts whose inputs have changed.
func (r *Reconciler) deleteStale(ctx context.Context, facts gate.Facts) error {
	var errs error
	for name, draft := range facts.Drafts {
		if space := facts.Spaces[name]; space != nil && !gate.IsCurrent(facts, space, draft) {
			errs = errors.Join(errs, r.delete(ctx, draft))
		}
	}
	return errs
}
