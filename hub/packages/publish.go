package packages

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// chooseNumber gives the revision the number after the highest one of its package.
func (r *Reconciler) chooseNumber(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	// They come first, so that the guard knows of all that are published among them.
	siblings, err := list(ctx, r.hubClient, revision.Namespace, byPackage, packageOf(revision))
	if err != nil {
		return err
	}
	if err := r.engine.CheckHold(ctx, revision); err != nil {
		return err
	}
	number, err := nextNumber(revision, siblings)
	if err != nil {
		return err
	}
	// Of two that were made at the same moment, one is published.
	if slices.ContainsFunc(revision.Spec.Tasks, func(task v1alpha1.Task) bool { return task.Clone != nil }) {
		if err := packagerevision.CheckNew(revision.Spec, siblings); err != nil {
			return err
		}
	}
	if err := r.checkOverlap(ctx, revision, func(other v1alpha1.PackageRevisionStatus) bool { return other.Revision > 0 }); err != nil {
		return err
	}
	revision.Status.Revision = number
	repository, err := r.repositoryOf(ctx, revision)
	if err == nil && repository.Spec.Git != nil {
		controllerutil.AddFinalizer(revision, v1alpha1.GitFinalizer)
	}
	return err
}

// nextNumber is the number after the highest one of the package. It is an error that passes while another revision is on its way: only when
// that is published can the guard tell whether this one would undo it.
func nextNumber(revision *v1alpha1.PackageRevision, siblings []v1alpha1.PackageRevision) (int64, error) {
	number, published := int64(0), highestPublished(siblings)
	for i := range siblings {
		other := &siblings[i]
		if other.UID == revision.UID { // as the cache has it still
			continue
		}
		next := due(other)
		isComing := (next == stepPublish || next == stepFreeNumber) && other.Status.Revision > published || next == stepImport && numberInGit(other) > published
		if isComing && other.DeletionTimestamp.IsZero() {
			return 0, task.Retriable(fmt.Errorf("PackageRevision %s comes before it: see what that one waits for, or delete it", other.Name))
		}
		number = max(number, other.Status.Revision)
	}
	return number + 1, nil
}

// publish publishes a revision that was approved, or takes over one that is published in git.
func (r *Reconciler) publish(ctx context.Context, revision *v1alpha1.PackageRevision, next step) error {
	repository, err := r.repositoryOf(ctx, revision)
	if err != nil {
		return err
	}
	status, outcome, isVersion := &revision.Status, (*engine.Outcome)(nil), packagerevision.Version(revision) != ""
	if next == stepImport {
		if status.Revision = numberInGit(revision); status.Revision == 0 && !isVersion || repository.Spec.Git == nil {
			return fmt.Errorf("a revision that is created as %s must be one of a git repository, with v and its number as workspaceName", v1alpha1.Published)
		}
		outcome, err = r.engine.ImportPackageRevision(ctx, repository, revision)
	} else {
		outcome, err = r.engine.PublishPackageRevision(ctx, repository, revision)
	}
	if errors.Is(err, engine.ErrNumberTaken) && isVersion {
		err = task.Retriable(fmt.Errorf("the contents %s of a deleted revision are not removed yet", publishedName(revision)))
	} else if errors.Is(err, engine.ErrNumberTaken) { // by a deleted revision, whose contents go soon, or by one that the guard has to know of first
		err = task.Retriable(fmt.Errorf("the hub has yet to read revision %d, which somebody else has published: %w", status.Revision, err))
		status.Revision = 0
	}
	if outcome != nil {
		status.SelfLock = outcome.Lock // also of files that cannot be used: see compareTags
	}
	if err != nil {
		return err
	}
	published := metav1.NewTime(r.now())
	if next == stepImport {
		published = metav1.NewTime(outcome.Time)
		if outcome.Order != "" { // nothing tells whether that was aborted since
			metav1.SetMetaDataLabel(&revision.ObjectMeta, changev1alpha1.OrderLabel, outcome.Order)
			metav1.SetMetaDataLabel(&revision.ObjectMeta, changev1alpha1.StoppedLabel, "true")
		}
	} else {
		status.PublishedBy = revision.Spec.Approval.By
	}
	status.Lifecycle, status.Resources, status.History = v1alpha1.Published, outcome.Resources, nil
	if !isVersion { // Spaces deliver what has a time
		status.PublishTimestamp = &published
	}
	return nil
}

// release lets a deleted revision go, once its tag is gone from git. Where the Repository is gone, nobody looks for the tag any more.
func (r *Reconciler) release(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	defer r.written.Forget(revision.UID)
	released := revision.DeepCopy()
	if !controllerutil.RemoveFinalizer(released, v1alpha1.GitFinalizer) {
		return nil
	}
	repository := &v1alpha1.Repository{}
	err := client.IgnoreNotFound(r.hubClient.Get(ctx, client.ObjectKey{Namespace: revision.Namespace, Name: revision.Spec.Repository}, repository))
	if err == nil && repository.DeletionTimestamp.IsZero() && repository.Spec.Git != nil {
		err = r.git.remove(ctx, repository, revision)
	}
	if cannotRemove(err) { // who cannot delete the tag finds the revision again with the next look at the repository
		err = nil
	}
	if err != nil {
		return fmt.Errorf("removing the tag of PackageRevision %s/%s: %w", revision.Namespace, revision.Name, err)
	}
	return client.IgnoreNotFound(r.hubClient.Patch(ctx, released, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{})))
}
