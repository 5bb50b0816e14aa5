package packages

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// Reconciler reconciles PackageRevisions.
type Reconciler struct {
	hubClient client.Client
	engine    *engine.Engine
	git       *gitPackages
	written   resourceversion.Latest[*v1alpha1.PackageRevision]
	now       func() time.Time
}

// Reconcile takes the next step of one revision and writes its status. The status is what counts: contents that it does not name do not
// exist, so that a step that ends in between leaves nothing half-made.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	revision := &v1alpha1.PackageRevision{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, revision); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if revision = r.written.Of(revision); !revision.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.release(ctx, revision)
	}
	next := revision.DeepCopy()
	failure := r.take(ctx, next, due(revision))
	if ctx.Err() != nil {
		return ctrl.Result{}, ctx.Err()
	}
	if reason := refusalOf(revision, failure); reason != "" { // the change of the spec leads to the next reconcile
		return owner.RequeueOnConflict(approval.Withdraw(ctx, r.hubClient, revision, condition.Message(reason)))
	}
	judge(next, failure)
	if err := r.compare(ctx, next); err != nil {
		return ctrl.Result{}, err
	}
	if err := r.write(ctx, revision, next); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return ctrl.Result{RequeueAfter: r.wait(next)}, r.removeOld(ctx, revision, next)
}

// take carries out one step and notes in the status what came of it.
func (r *Reconciler) take(ctx context.Context, revision *v1alpha1.PackageRevision, next step) error {
	if err := checkHistory(revision); err != nil {
		return err
	}
	status, spec := &revision.Status, revision.Spec
	if status.Lifecycle == "" {
		status.Lifecycle = v1alpha1.Draft
	}
	switch next {
	case stepNone:
		if status.Unusable == "" {
			return nil
		}
		unusable, err := r.engine.CheckAgain(ctx, revision) // who uses it may have changed
		if err == nil {
			status.Unusable = condition.Message(unusable)
		}
		return err
	case stepCreate, stepTasks, stepResources:
		return r.changeContents(ctx, revision, next)
	case stepNumber:
		return r.chooseNumber(ctx, revision)
	case stepFreeNumber:
		return r.freeNumber(ctx, revision)
	case stepPublish, stepImport:
		return r.publish(ctx, revision, next)
	case stepLifecycle:
		if err := engine.CheckTransition(status.Lifecycle, spec.Lifecycle); err != nil {
			return err
		}
		if _, message := blocked(*status); spec.Lifecycle == v1alpha1.Proposed && message != "" {
			return fmt.Errorf("it cannot be proposed: %s", message)
		}
		status.Lifecycle = spec.Lifecycle
	}
	return nil
}

func (r *Reconciler) changeContents(ctx context.Context, revision *v1alpha1.PackageRevision, next step) error {
	repository, err := r.repositoryOf(ctx, revision)
	if err != nil {
		return err
	}
	var outcome *engine.Outcome
	status, spec, cause := &revision.Status, revision.Spec, causeOf(revision.Spec.Tasks)
	switch next {
	case stepCreate:
		if err := r.checkNew(ctx, repository, revision); err != nil {
			return err
		}
		outcome, err = r.engine.CreatePackageRevision(ctx, repository, revision)
	case stepTasks:
		outcome, err = r.engine.UpdatePackageRevision(ctx, repository, revision)
	default:
		cause = "push"
		outcome, err = r.engine.UpdatePackageResources(ctx, revision)
	}
	noteReport(status, outcome, err)
	if err != nil {
		return err
	}
	noteContents(status, outcome, cause, r.now())
	noteMergeWarnings(status, outcome.Render)
	if next == stepResources {
		status.Pushed = spec.Resources
	} else {
		status.Tasks, status.TaskHash = int32(len(spec.Tasks)), hashTasks(spec.Tasks)
	}
	return nil
}

func (r *Reconciler) repositoryOf(ctx context.Context, revision *v1alpha1.PackageRevision) (*v1alpha1.Repository, error) {
	repository := &v1alpha1.Repository{}
	err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: revision.Namespace, Name: revision.Spec.Repository}, repository)
	if apierrors.IsNotFound(err) {
		err = fmt.Errorf("there is no Repository %s in namespace %s", revision.Spec.Repository, revision.Namespace)
	}
	return repository, task.Retriable(err)
}
