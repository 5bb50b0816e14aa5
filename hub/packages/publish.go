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

// chooseNumber assigns the package's next revision number.
func (r *Reconciler) chooseNumber(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	// List the siblings first, so that the guard sees every one that is published.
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
	// Of two concurrent clones, only one is published.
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

// nextNumber returns the package's highest number plus one. It returns a retriable error while another revision is
// being published, because only afterwards can the guard tell whether this revision would undo it.
func nextNumber(revision *v1alpha1.PackageRevision, siblings []v1alpha1.PackageRevision) (int64, error) {
	number, published := int64(0), highestPublished(siblings)
	for i := range siblings {
		other := &siblings[i]
		if other.UID == revision.UID { // a stale copy of this revision
			continue
		}
		next := nextStep(other)
		isInFlight := (next == stepPublish || next == stepFreeNumber) && other.Status.Revision > published || next == stepImport && numberInGit(other) > published
		if isInFlight && other.DeletionTimestamp.IsZero() {
			return 0, task.Retriable(fmt.Errorf("PackageRevision %s must be published first: check its status, or delete it", other.Name))
		}
		number = max(number, other.Status.Revision)
	}
	return number + 1, nil
}

// publish publishes an approved revision, or imports one that is published in git.
func (r *Reconciler) publish(ctx context.Context, revision *v1alpha1.PackageRevision, next step) error {
	repository, err := r.repositoryOf(ctx, revision)
	if err != nil {
		return err
	}
	status, result, isVersion := &revision.Status, (*engine.Outcome)(nil), packagerevision.Version(revision) != ""
	if next == stepImport {
		if status.Revision = numberInGit(revision); status.Revision == 0 && !isVersion || repository.Spec.Git == nil {
			return fmt.Errorf("a revision that is created as %s must be one of a git repository, with v and its number as workspaceName", v1alpha1.Published)
		}
		result, err = r.engine.ImportPackageRevision(ctx, repository, revision)
	} else {
		result, err = r.engine.PublishPackageRevision(ctx, repository, revision)
	}
	if errors.Is(err, engine.ErrNumberTaken) && isVersion {
		err = task.Retriable(fmt.Errorf("the contents %s of a deleted revision are not removed yet", publishedName(revision)))
	} else if errors.Is(err, engine.ErrNumberTaken) { // by a deleted revision that awaits cleanup, or by one that the guard must see first
		err = task.Retriable(fmt.Errorf("the hub has yet to read revision %d, which was published concurrently: %w", status.Revision, err))
		status.Revision = 0
	}
	if result != nil {
		status.SelfLock = result.Lock // even if the files are unusable: see compareTags
	}
	if err != nil {
		return err
	}
	published := metav1.NewTime(r.now())
	if next == stepImport {
		published = metav1.NewTime(result.Time)
		if result.Order != "" { // the order may have been aborted since
			metav1.SetMetaDataLabel(&revision.ObjectMeta, changev1alpha1.OrderLabel, result.Order)
			metav1.SetMetaDataLabel(&revision.ObjectMeta, changev1alpha1.StoppedLabel, "true")
		}
	} else {
		status.PublishedBy = revision.Spec.Approval.By
	}
	status.Lifecycle, status.Resources, status.History = v1alpha1.Published, result.Resources, nil
	if !isVersion { // Spaces only deliver revisions with a timestamp
		status.PublishTimestamp = &published
	}
	return nil
}

// finalize deletes the git tag of a deleted revision, and removes its finalizer. If the Repository is gone, the tag
// stays, since nothing polls it.
func (r *Reconciler) finalize(ctx context.Context, revision *v1alpha1.PackageRevision) error {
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
	if cannotRemove(err) { // give up; the next poll imports the revision again
		err = nil
	}
	if err != nil {
		return fmt.Errorf("removing the tag of PackageRevision %s/%s: %w", revision.Namespace, revision.Name, err)
	}
	return client.IgnoreNotFound(r.hubClient.Patch(ctx, released, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{})))
}
