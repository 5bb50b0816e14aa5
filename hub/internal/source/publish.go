package source

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// hubUser proposes and approves if the Space names no user.
const hubUser = "wheelwright-hub"

// newRevision returns a draft of a Space's package. Its label keeps users from changing it, so the hub can approve it without review.
func newRevision(space *changev1alpha1.Space, workspace string, first packagev1alpha1.Task) *packagev1alpha1.PackageRevision {
	pkg := space.Spec.Package
	return &packagev1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: space.Namespace, Name: pkg.Repository + "." + strings.ReplaceAll(pkg.Name, "/", ".") + "." + workspace,
			Labels: map[string]string{changev1alpha1.SourceLabel: space.Name},
		},
		Spec: packagev1alpha1.PackageRevisionSpec{
			Repository: pkg.Repository, PackageName: pkg.Name, WorkspaceName: workspace, Lifecycle: packagev1alpha1.Draft, Tasks: []packagev1alpha1.Task{first},
		},
	}
}

func isPublished(revision *packagev1alpha1.PackageRevision) bool {
	return revision.Status.PublishTimestamp != nil
}

func isFromSource(revision *packagev1alpha1.PackageRevision) bool {
	return revision.Labels[changev1alpha1.SourceLabel] != ""
}

// newest returns the published revision with the highest number among those that keep accepts, or among all if it is nil.
func newest(revisions []packagev1alpha1.PackageRevision, keep func(*packagev1alpha1.PackageRevision) bool) (found *packagev1alpha1.PackageRevision) {
	for i := range revisions {
		if candidate := &revisions[i]; isPublished(candidate) && (keep == nil || keep(candidate)) && (found == nil || candidate.Status.Revision > found.Status.Revision) {
			found = candidate
		}
	}
	return found
}

// publish advances a revision by one step: it creates, proposes or approves it. The watch event of each write triggers
// the next step. files returns the content of a new revision, and is nil if the revision's task produces it.
func (r *Reconciler) publish(ctx context.Context, f *facts, wanted *packagev1alpha1.PackageRevision, files func() (content.Files, error)) (readiness, error) {
	repository := &packagev1alpha1.Repository{}
	err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: wanted.Namespace, Name: wanted.Spec.Repository}, repository)
	if apierrors.IsNotFound(err) {
		return readinessf(condition.ReasonWaiting, "there is no Repository %s in namespace %s: create it", wanted.Spec.Repository, wanted.Namespace), nil
	} else if err != nil {
		return readiness{}, fmt.Errorf("reading Repository %s: %w", wanted.Spec.Repository, err)
	}
	i := slices.IndexFunc(f.revisions, func(candidate packagev1alpha1.PackageRevision) bool { return candidate.Name == wanted.Name })
	if i < 0 {
		return inProgress(wanted), r.create(ctx, wanted, files)
	}
	revision := &f.revisions[i]
	lifecycle, result := decide(revision, repository.Spec.ApprovalPolicy, time.Since(f.state.approved) >= retryWaiting)
	// A valid proposal of an earlier commit stays until there is a better one.
	if err := r.deleteSuperseded(ctx, f, revision.Name, revision.Spec.Lifecycle != packagev1alpha1.Draft); err != nil || lifecycle == "" {
		return result, err
	}
	if lifecycle == packagev1alpha1.Proposed {
		if awaited, err := r.awaitedDependency(ctx, f, revision.UID); awaited != "" || err != nil {
			return readinessf(condition.ReasonProgressing, "waiting for the dependency %s to read it too", awaited), err
		}
	}
	next, user := revision.DeepCopy(), cmp.Or(f.space.Spec.ProposedBy, hubUser)
	if next.Spec.Lifecycle = lifecycle; lifecycle == packagev1alpha1.Proposed {
		next.Spec.ProposedBy = user
	} else {
		next.Spec.Approval, f.state.approved = &packagev1alpha1.Approval{By: user, Resources: revision.Status.Resources}, time.Now()
	}
	if err := r.hubClient.Patch(ctx, next, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{})); client.IgnoreNotFound(err) != nil {
		return result, fmt.Errorf("publishing PackageRevision %s: %w", revision.Name, err)
	}
	return result, nil
}

func inProgress(revision *packagev1alpha1.PackageRevision) readiness {
	return readinessf(condition.ReasonProgressing, "publishing PackageRevision %s", revision.Name)
}

// decide returns the lifecycle that an unpublished revision moves to now, or "", and its readiness. mayRetry allows approving again after
// an approval was withdrawn.
func decide(revision *packagev1alpha1.PackageRevision, policy packagev1alpha1.ApprovalPolicy, mayRetry bool) (packagev1alpha1.Lifecycle, readiness) {
	ready := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
	command := func(verb string) string {
		return fmt.Sprintf("wheel pkg %s %s -n %s", verb, revision.Name, revision.Namespace)
	}
	isProposed := revision.Spec.Lifecycle == packagev1alpha1.Proposed
	switch {
	case !isFromSource(revision):
		return "", readinessf(condition.ReasonWaiting, "another user has created a PackageRevision with the name that the hub needs: %s", command("delete"))
	case ready == nil || revision.Status.ObservedGeneration != revision.Generation || ready.Reason == condition.ReasonProgressing:
		return "", inProgress(revision)
	case isProposed && approval.Reason(revision) != "" && policy != packagev1alpha1.ApprovalSecondPerson && mayRetry:
		return packagev1alpha1.Published, readiness{condition.ReasonWaiting, approval.Reason(revision)}
	case approval.Reason(revision) != "":
		return "", readiness{condition.ReasonWaiting, approval.Reason(revision)}
	case ready.Reason == condition.ReasonWaiting:
		return "", readiness{condition.ReasonWaiting, ready.Message}
	case ready.Status != metav1.ConditionTrue:
		return "", readiness{condition.ReasonInvalidSource, ready.Message}
	case revision.Spec.Lifecycle == packagev1alpha1.Draft && revision.Spec.ProposedBy != "":
		return "", readinessf(condition.ReasonApprovalRequired, "the proposal was rejected: change the source, or run %s", command("propose"))
	case revision.Spec.Lifecycle == packagev1alpha1.Draft:
		return packagev1alpha1.Proposed, inProgress(revision)
	case isProposed && policy == packagev1alpha1.ApprovalSecondPerson:
		return "", readinessf(condition.ReasonApprovalRequired, "it is proposed and waits for approval: %s", command("approve"))
	case isProposed:
		return packagev1alpha1.Published, inProgress(revision)
	}
	return "", inProgress(revision)
}

func (r *Reconciler) create(ctx context.Context, revision *packagev1alpha1.PackageRevision, files func() (content.Files, error)) error {
	err := r.hubReader.Get(ctx, client.ObjectKeyFromObject(revision), &packagev1alpha1.PackageRevision{})
	if !apierrors.IsNotFound(err) { // a nil error means that the cache is stale
		return err
	}
	if files != nil {
		if revision.Spec.Resources, err = r.store(ctx, revision, files); err != nil {
			return err
		}
	}
	if err := r.hubClient.Create(ctx, revision); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("creating PackageRevision %s: %w", revision.Name, err)
	}
	return nil
}

// store saves the files for a revision, under a name with a dot, which only the hub can write. The package controller deletes them.
func (r *Reconciler) store(ctx context.Context, revision *packagev1alpha1.PackageRevision, read func() (content.Files, error)) (string, error) {
	files, err := read()
	if err != nil {
		return "", err
	}
	name := revision.Name + ".in-" + strings.ToLower(rand.Text()[:10])
	objects, err := contentstore.Split(&packagev1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: revision.Namespace, Name: name}}, files)
	if err != nil {
		return "", err
	}
	for _, object := range objects {
		if err := r.hubClient.Create(ctx, object, contentstore.Strict); client.IgnoreAlreadyExists(err) != nil {
			return "", fmt.Errorf("storing the files of PackageRevision %s: %w", revision.Name, err)
		}
	}
	return name, nil
}

// deleteSuperseded deletes the hub's drafts of the package, and its proposals if asked to, except for one. Approved revisions stay.
func (r *Reconciler) deleteSuperseded(ctx context.Context, f *facts, except string, proposals bool) error {
	for i := range f.revisions {
		revision := &f.revisions[i]
		isOpen := revision.Spec.Lifecycle == packagev1alpha1.Draft || proposals && revision.Spec.Lifecycle == packagev1alpha1.Proposed
		if isOpen && isFromSource(revision) && revision.Name != except {
			if err := r.delete(ctx, revision); err != nil {
				return err
			}
		}
	}
	return nil
}

// delete deletes a revision unless it has changed since the cache saw it.
func (r *Reconciler) delete(ctx context.Context, revision *packagev1alpha1.PackageRevision) error {
	if !revision.DeletionTimestamp.IsZero() {
		return nil
	}
	err := r.hubClient.Delete(ctx, revision.DeepCopy(), client.Preconditions{UID: &revision.UID, ResourceVersion: &revision.ResourceVersion})
	if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("deleting PackageRevision %s: %w", revision.Name, err)
	}
	return nil
}
