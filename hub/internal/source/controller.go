package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// retryBusy is the requeue delay while the git server or the workers are busy.
	retryBusy = 5 * time.Second
	// retryWaiting is the requeue delay for blockers that trigger no watch event here, such as a ChangeOrder or another
	// Space.
	retryWaiting = 30 * time.Second
)

// errBusy is not a problem of the source, so it leaves the status unchanged.
var errBusy = errors.New("the hub is busy")

// Reconciler reconciles the sources of Spaces.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	spaces    spaceindex.Index
	remotes   *git.Remotes
	// hosts is the allowlist for dependency downloads.
	hosts     *dependency.Hosts
	downloads *dependency.Cache
	states    stateStore
	waker     waker
}

// facts holds a Space and its related objects. All but the Space belong to the cache.
type facts struct {
	space *changev1alpha1.Space
	// spaces holds all Spaces in the namespace, by name.
	spaces map[string]*changev1alpha1.Space
	// revisions are the revisions of the Space's package.
	revisions []packagev1alpha1.PackageRevision
	state     *spaceState
}

// readiness is the reason and message of the SourceReady condition.
type readiness struct{ reason, message string }

func readinessf(reason, format string, args ...any) readiness {
	return readiness{reason, fmt.Sprintf(format, args...)}
}

// Reconcile takes the next step from the source of a Space to a published revision.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	space := &changev1alpha1.Space{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, space); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	} else if err != nil || !space.DeletionTimestamp.IsZero() {
		r.states.forget(request.NamespacedName)
		return ctrl.Result{}, nil
	}
	next := space.DeepCopy()
	if space.Spec.Git == nil {
		next.Status.Git = nil
	}
	if !hasSource(space) {
		r.states.forget(request.NamespacedName)
		meta.RemoveStatusCondition(&next.Status.Conditions, condition.SourceReady)
		return owner.RequeueOnConflict(r.writeStatus(ctx, space, next))
	}
	// 1. Observe.
	f, err := r.gather(ctx, next)
	if err != nil {
		return ctrl.Result{}, err
	}
	// 2. Take one step.
	wanted := f.state.cursor.wantedSince()
	result, wait, failure := r.advance(ctx, f)
	if failure == nil {
		r.waker.wake(f.state.cursor.markProcessed(later(wanted, f.state.listed))...)
	}
	switch {
	case errors.Is(failure, errBusy):
		return ctrl.Result{RequeueAfter: retryBusy}, nil
	case apierrors.IsConflict(failure), ctx.Err() != nil:
		return owner.RequeueOnConflict(failure)
	case failure != nil:
		result = readinessf(condition.ReasonWaiting, "retrying after an error: %v", failure)
	}
	// 3. Write the status.
	if setCondition(next, result); isOnlyNewCommit(space, next, f.state.build) {
		space.Status.DeepCopyInto(&next.Status)
	}
	if err := errors.Join(failure, r.writeStatus(ctx, space, next)); err != nil {
		return owner.RequeueOnConflict(err)
	}
	// 4. Delete old revisions.
	return ctrl.Result{RequeueAfter: wait}, r.collect(ctx, f)
}

func (r *Reconciler) gather(ctx context.Context, space *changev1alpha1.Space) (*facts, error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := r.hubClient.List(ctx, spaces, client.InNamespace(space.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing Spaces: %w", err)
	}
	f := &facts{space: space, spaces: make(map[string]*changev1alpha1.Space, len(spaces.Items)), state: r.states.get(space)}
	for i := range spaces.Items {
		f.spaces[spaces.Items[i].Name] = &spaces.Items[i]
	}
	var err error
	f.revisions, err = r.revisionsOf(ctx, space)
	return f, err
}

func (r *Reconciler) revisionsOf(ctx context.Context, space *changev1alpha1.Space) ([]packagev1alpha1.PackageRevision, error) {
	return packages.Revisions(ctx, r.hubClient, space.Namespace, space.Spec.Package.Repository, space.Spec.Package.Name)
}

// advance takes one step, and returns the source's readiness and the requeue delay.
func (r *Reconciler) advance(ctx context.Context, f *facts) (readiness, time.Duration, error) {
	if other := f.conflictingSpace(); other != "" {
		return readinessf(condition.ReasonWaiting, "Space %s already publishes package %s from its source: use another package", other, f.space.Spec.Package.Name), retryWaiting, nil
	}
	if f.space.Spec.Git != nil {
		result, err := r.follow(ctx, f)
		wait := f.state.untilPoll(Interval(f.space.Spec.Git))
		if result.reason == condition.ReasonDependencyFailed {
			wait = min(wait, 2*retryWaiting)
		}
		return result, wait, err
	}
	result, err := r.clone(ctx, f)
	if result.reason == condition.ReasonPublished {
		return result, 0, err
	}
	return result, retryWaiting, err
}

// conflictingSpace returns the oldest Space with a source for the same package, or "" if that is this Space. Two
// sources would overwrite each other.
func (f *facts) conflictingSpace() string {
	first := f.space
	for _, other := range f.spaces {
		isOlder := other.CreationTimestamp.Before(&first.CreationTimestamp) || other.CreationTimestamp.Equal(&first.CreationTimestamp) && other.Name < first.Name
		if isOlder && hasSource(other) && other.Spec.Package == f.space.Spec.Package {
			first = other
		}
	}
	if first.Name == f.space.Name {
		return ""
	}
	return first.Name
}

func setCondition(space *changev1alpha1.Space, result readiness) {
	status := metav1.ConditionFalse
	if result.reason == condition.ReasonPublished {
		status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&space.Status.Conditions, metav1.Condition{
		Type: condition.SourceReady, Status: status, Reason: result.reason, Message: condition.Message(result.message), ObservedGeneration: space.Generation,
	})
}

func isReady(space *changev1alpha1.Space) bool {
	return meta.IsStatusConditionTrue(space.Status.Conditions, condition.SourceReady)
}

func (r *Reconciler) writeStatus(ctx context.Context, before, next *changev1alpha1.Space) error {
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return nil
	}
	err := r.hubClient.Status().Patch(ctx, next, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of Space %s: %w", client.ObjectKeyFromObject(next), err)
	}
	return nil
}
