package packages

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// defaultPoll is the default poll interval of git repositories.
const defaultPoll = time.Minute

// busyPoll is the requeue delay while the git server is busy with other requests.
const busyPoll = 5 * time.Second

// RepositoryReconciler reconciles Repositories: it counts their packages and discovers revisions that others have
// published in git.
type RepositoryReconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	git       *gitPackages
}

// Reconcile polls one Repository. Its problems are reported in its status, and do not affect other Repositories.
func (r *RepositoryReconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	repository := &v1alpha1.Repository{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, repository); err != nil || !repository.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	next := repository.DeepCopy()
	revisions, err := list(ctx, r.hubClient, repository.Namespace, byRepository, repository.Name)
	if err != nil {
		return ctrl.Result{}, err
	}
	count(&next.Status, revisions)
	ready := metav1.Condition{Type: condition.Ready, Status: metav1.ConditionTrue, Reason: condition.ReasonReady, Message: "The repository can be used.", ObservedGeneration: repository.Generation}
	wait := time.Duration(0)
	if repository.Spec.Git != nil {
		wait = defaultPoll
		if poll := repository.Spec.Git.Poll; poll != nil {
			wait = max(poll.Duration, time.Second)
		}
		warnings, err := r.discover(ctx, next, revisions)
		switch {
		case errors.Is(err, git.ErrBusy): // not a problem of this repository
			return ctrl.Result{RequeueAfter: busyPoll}, nil
		case err != nil:
			ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, condition.ReasonGitFailed, condition.Message(err.Error())
		case len(warnings) > 0:
			ready.Message = condition.Message(strings.Join(warnings, "; "))
		}
	}
	next.Status.ObservedGeneration = repository.Generation
	meta.SetStatusCondition(&next.Status.Conditions, ready)
	if !equality.Semantic.DeepEqual(repository.Status, next.Status) {
		if err := r.hubClient.Status().Patch(ctx, next, client.MergeFrom(repository)); err != nil {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}
	return ctrl.Result{RequeueAfter: wait}, nil
}

func count(status *v1alpha1.RepositoryStatus, revisions []v1alpha1.PackageRevision) {
	packages := map[string]bool{}
	status.Revisions = 0
	for i := range revisions {
		if packagerevision.IsPublished(&revisions[i]) {
			status.Revisions++
			packages[revisions[i].Spec.PackageName] = true
		}
	}
	status.Packages = int32(len(packages))
}

// discover creates a PackageRevision for each tag that has none, and returns warnings about the other tags and the
// branch. known must be listed first, so that a revision that is concurrently deleted with its tag is not imported
// again.
func (r *RepositoryReconciler) discover(ctx context.Context, repository *v1alpha1.Repository, known []v1alpha1.PackageRevision) (warnings []string, err error) {
	remote, err := r.git.remoteOf(ctx, repository)
	if err != nil {
		return nil, err
	}
	references, err := remote.References(ctx)
	if err != nil {
		return nil, err
	}
	repository.Status.Commit = references["refs/heads/"+repository.Spec.Git.Branch]
	tags := compareTags(repository, references, known)
	if err := r.deleteRetagged(ctx, tags.retagged); err != nil {
		return nil, err
	}
	if len(tags.missing) > 0 { // the cache may lack a revision that the hub is just publishing
		if known, err = list(ctx, r.hubReader, repository.Namespace, byRepository, repository.Name); err != nil {
			return nil, err
		}
		tags = compareTags(repository, references, known)
	}
	if len(tags.missing) > 0 {
		if err := remote.Fetch(ctx); err != nil { // one fetch for all tags
			return nil, err
		}
	}
	for _, revision := range tags.missing {
		if err := r.hubClient.Create(ctx, revision); client.IgnoreAlreadyExists(err) != nil {
			return nil, fmt.Errorf("creating PackageRevision %s: %w", revision.Name, err)
		}
	}
	if err := remote.CheckBranch(references, repository.Spec.Git.Branch); err != nil {
		warnings = append(warnings, "nothing can be published, since "+err.Error())
	}
	return append(warnings, tags.warnings()...), nil
}

// deleteRetagged deletes unusable revisions whose tags have moved. The next poll imports them again.
func (r *RepositoryReconciler) deleteRetagged(ctx context.Context, retagged []*v1alpha1.PackageRevision) error {
	for _, revision := range retagged {
		err := r.hubClient.Delete(ctx, revision.DeepCopy(), client.Preconditions{UID: &revision.UID, ResourceVersion: &revision.ResourceVersion})
		if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			return fmt.Errorf("deleting PackageRevision %s, whose tag was moved: %w", revision.Name, err)
		}
	}
	return nil
}
