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

// defaultPoll is how often git repositories are looked at.
const defaultPoll = time.Minute

// busyPoll is when a repository is looked at again whose server others wait for.
const busyPoll = 5 * time.Second

// RepositoryReconciler reconciles Repositories: it counts what is in them, and finds what others have published in git.
type RepositoryReconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	git       *gitPackages
}

// Reconcile looks at one Repository. What is wrong with it is in its status, and concerns no other.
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
		remarks, err := r.find(ctx, next, revisions)
		switch {
		case errors.Is(err, git.ErrBusy): // which says nothing about this one
			return ctrl.Result{RequeueAfter: busyPoll}, nil
		case err != nil:
			ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, condition.ReasonGitFailed, condition.Message(err.Error())
		case len(remarks) > 0:
			ready.Message = condition.Message(strings.Join(remarks, "; "))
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

// find creates a PackageRevision for each tag that has none. It returns what is wrong with others, and with the branch. The revisions must have been listed
// before: one that is deleted meanwhile, with its tag, is not found again.
func (r *RepositoryReconciler) find(ctx context.Context, repository *v1alpha1.Repository, known []v1alpha1.PackageRevision) (remarks []string, err error) {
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
	if err := r.forget(ctx, tags.mended); err != nil {
		return nil, err
	}
	if len(tags.missing) > 0 { // the cache can be behind a revision that the hub is just publishing
		if known, err = list(ctx, r.hubReader, repository.Namespace, byRepository, repository.Name); err != nil {
			return nil, err
		}
		tags = compareTags(repository, references, known)
	}
	if len(tags.missing) > 0 {
		if err := remote.Fetch(ctx); err != nil { // all at once
			return nil, err
		}
	}
	for _, revision := range tags.missing {
		if err := r.hubClient.Create(ctx, revision); client.IgnoreAlreadyExists(err) != nil {
			return nil, fmt.Errorf("creating PackageRevision %s: %w", revision.Name, err)
		}
	}
	if err := remote.CheckBranch(references, repository.Spec.Git.Branch); err != nil {
		remarks = append(remarks, "nothing can be published, since "+err.Error())
	}
	return append(remarks, tags.remarks()...), nil
}

// forget deletes revisions whose files could not be used, and whose tags lead to others now. They are found anew with the next look.
func (r *RepositoryReconciler) forget(ctx context.Context, mended []*v1alpha1.PackageRevision) error {
	for _, revision := range mended {
		err := r.hubClient.Delete(ctx, revision.DeepCopy(), client.Preconditions{UID: &revision.UID, ResourceVersion: &revision.ResourceVersion})
		if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			return fmt.Errorf("deleting PackageRevision %s, whose tag was moved: %w", revision.Name, err)
		}
	}
	return nil
}
