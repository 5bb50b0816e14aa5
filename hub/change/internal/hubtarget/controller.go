package hubtarget

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/internal/versions"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// retryRefused is the requeue delay for problems whose fix triggers no watch event, such as a missing permission.
const retryRefused = 30 * time.Second

type reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	connect   func(hubset.Account) (client.Client, error)
	states    map[client.ObjectKey]*spaceState
	now       func() time.Time
}

// refusal is an error that a commit, an edit of the Space or a permission has to fix.
type refusal struct{ error }

// facts holds the observed state of a Space.
type facts struct {
	space *changev1alpha1.Space
	state *spaceState
	// wanted is the revision with the newest commit, or nil if the source is not ready.
	wanted *changev1alpha1.Release
	marked map[changev1alpha1.HubObject]*metav1.PartialObjectMetadata
}

// syncResult is the result of one reconcile.
type syncResult struct {
	// release is the revision that the hub has now, and build is its content. Both are nil if nothing was applied.
	release *changev1alpha1.Release
	build   *hubset.Set
	// refusal is the reason why the wanted revision was not applied.
	refusal error
	progress
	removal removal
}

// Reconcile applies the newest commit of a Space, repairs drift, prunes, and writes the status.
func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	space := &changev1alpha1.Space{}
	if err := r.hubReader.Get(ctx, request.NamespacedName, space); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	} else if err != nil || !space.TargetsHub() || !space.DeletionTimestamp.IsZero() {
		delete(r.states, request.NamespacedName)
		return ctrl.Result{}, nil
	}
	if isSourcePending(space) {
		return ctrl.Result{}, nil // the next SourceReady update triggers a reconcile
	}
	next := space.DeepCopy()
	result, failure := r.reconcile(ctx, space)
	if refused := (refusal{}); errors.As(failure, &refused) {
		result, failure = syncResult{refusal: refused}, nil
	}
	setStatus(next, result, failure)
	if err := errors.Join(failure, r.recordVersion(ctx, next), r.writeStatus(ctx, space, next)); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if result.refusal != nil || len(result.refused)+len(result.foreign)+len(result.waiting) > 0 {
		return ctrl.Result{RequeueAfter: retryRefused}, nil
	}
	return ctrl.Result{}, nil
}

// isSourcePending reports whether the source controller has yet to process the current spec. If the Space applies its
// own manifest, drift repair could otherwise revert an edit of spec.git before it takes effect.
func isSourcePending(space *changev1alpha1.Space) bool {
	source := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady)
	return space.Spec.Git != nil && (source == nil || source.ObservedGeneration != space.Generation || source.Reason == condition.ReasonProgressing)
}

func (r *reconciler) reconcile(ctx context.Context, space *changev1alpha1.Space) (result syncResult, err error) {
	// 1. Observe.
	f, err := r.gather(ctx, space)
	if err != nil {
		return result, err
	}
	defer func() { f.state.trim(f.wanted, f.state.release) }()

	// 2. Advance to the wanted revision if the API server accepts all of it. Otherwise keep repairing the current one.
	if current := f.state.release; f.wanted != nil && (current == nil || current.UID != f.wanted.UID) {
		if err := r.admit(ctx, f); errors.As(err, new(refusal)) {
			result.refusal = err
		} else if err != nil {
			return result, err
		} else {
			f.state.release = f.wanted
		}
	}
	if f.state.release == nil {
		return result, nil
	}

	// 3. Apply it.
	result.release = f.state.release
	if result.build, err = r.build(ctx, f, result.release); err != nil {
		return result, err
	}
	if result.progress, err = r.apply(ctx, f, result.build, false); err != nil {
		return result, err
	}

	// 4. Prune. Only the newest commit may delete: a later one that is invalid or unread may have the objects again.
	lineage, err := lineageOf(ctx, r.hubReader, space)
	if err != nil {
		return result, err
	}
	result.removal = planRemoval(lineage, result.release.Revision, result.build, f.marked)
	if f.wanted != nil && result.refusal == nil && len(result.refused) == 0 {
		result.refused, err = prune(ctx, f.state.actor, result.removal.due)
	}
	return result, err
}

func (r *reconciler) gather(ctx context.Context, space *changev1alpha1.Space) (f *facts, err error) {
	if space.Spec.Git == nil || space.Spec.ServiceAccountName == "" { // the admission policy is not installed
		return nil, refusal{errors.New("target.hub needs spec.git and spec.serviceAccountName")}
	}
	if err := checkImpersonation(ctx, r.hubClient, space); err != nil {
		return nil, err
	}
	f = &facts{space: space}
	if f.state, err = r.stateFor(space); err != nil {
		return nil, err
	}
	if f.wanted, err = r.wantedRelease(ctx, space); err != nil {
		return nil, err
	}
	f.marked, err = listMarked(ctx, r.hubReader, client.ObjectKeyFromObject(space))
	return f, err
}

func (r *reconciler) stateFor(space *changev1alpha1.Space) (*spaceState, error) {
	key, account := client.ObjectKeyFromObject(space), hubset.AccountOf(space)
	if cached := r.states[key]; cached != nil && cached.space == space.UID && cached.account == account {
		return cached, nil
	}
	accountClient, err := r.connect(account)
	if err != nil {
		return nil, err
	}
	r.states[key] = &spaceState{
		space: space.UID, account: account, actor: actor{accountClient: accountClient, user: account.User(), now: r.now}, release: space.Status.Release.DeepCopy(),
		builds: map[types.UID]*hubset.Set{}, objects: map[changev1alpha1.HubObject]*record{},
	}
	return r.states[key], nil
}

// wantedRelease returns the revision that the hub itself published for the Space's newest commit. Any other revision
// may come from a user who cannot act as the account: it may have been published before the Space existed, by another
// Space, or as a tag of a git Repository.
func (r *reconciler) wantedRelease(ctx context.Context, space *changev1alpha1.Space) (*changev1alpha1.Release, error) {
	if !meta.IsStatusConditionTrue(space.Status.Conditions, condition.SourceReady) || space.Status.Git == nil {
		return nil, nil
	}
	revision := &packagev1alpha1.PackageRevision{}
	if err := r.hubReader.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: space.Status.Git.PackageRevision}, revision); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("reading PackageRevision %s: %w", space.Status.Git.PackageRevision, err)) // the source publishes it again
	}
	if revision.Spec.Commit == nil || revision.Status.PublishTimestamp == nil { // it was deleted, and a user has taken its name
		return nil, nil
	}
	return &changev1alpha1.Release{
		Revision: revision.Status.Revision, PackageRevision: revision.Name, UID: revision.UID, Contents: revision.Status.Resources, Time: metav1.NewTime(r.now()).Rfc3339Copy(),
	}, nil
}

// admit returns a refusal unless a dry run of the wanted revision succeeds.
func (r *reconciler) admit(ctx context.Context, f *facts) error {
	build, err := r.build(ctx, f, f.wanted)
	if err != nil {
		return err
	}
	trial, err := r.apply(ctx, f, build, true)
	if err == nil && len(trial.refused) > 0 {
		return refusal{errors.New(hubset.Summary(trial.refused))}
	}
	return err
}

func (r *reconciler) build(ctx context.Context, f *facts, release *changev1alpha1.Release) (*hubset.Set, error) {
	if cached := f.state.builds[release.UID]; cached != nil {
		return cached, nil
	}
	stored, err := contentstore.Read(ctx, r.hubReader, client.ObjectKey{Namespace: f.space.Namespace, Name: release.Contents})
	if errors.As(err, new(contentstore.CorruptError)) {
		return nil, refusal{err}
	} else if err != nil {
		return nil, err
	}
	build, err := hubset.Of(ctx, stored.Files, f.state.account)
	if err != nil && !function.IsTemporary(err) && ctx.Err() == nil {
		return nil, refusal{err}
	} else if err != nil {
		return nil, err
	}
	f.state.builds[release.UID] = build
	return build, nil
}

// recordVersion records the commit of the release. The cache has its revision, since the source has seen it published there.
func (r *reconciler) recordVersion(ctx context.Context, space *changev1alpha1.Space) error {
	if space.Status.Release == nil || space.ReleasedVersion() != nil {
		return nil
	}
	version := versions.New(space.Status.Release)
	if err := versions.Trace(ctx, r.hubClient, space, &version); err != nil {
		return err
	}
	space.Status.Versions = []changev1alpha1.ReleaseVersion{version}
	return nil
}

func (r *reconciler) writeStatus(ctx context.Context, before, next *changev1alpha1.Space) error {
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return nil
	}
	err := r.hubClient.Status().Patch(ctx, next, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of Space %s: %w", client.ObjectKeyFromObject(next), err)
	}
	return nil
}
