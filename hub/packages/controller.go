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

// Reconcile runs the next step of one revision and writes its status. The status write commits the step: contents that
// the status does not reference are ignored, so an interrupted step leaves no partial result.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	revision := &v1alpha1.PackageRevision{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, revision); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if revision = r.written.Of(revision); !revision.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.finalize(ctx, revision)
	}
	next := revision.DeepCopy()
	failure := r.runStep(ctx, next, nextStep(revision))
	if ctx.Err() != nil {
		return ctrl.Result{}, ctx.Err()
	}
	if reason := refusalOf(revision, failure); reason != "" { // the spec change triggers the next reconcile
		return owner.RequeueOnConflict(approval.Withdraw(ctx, r.hubClient, revision, condition.Message(reason)))
	}
	setConditions(next, failure)
	if err := r.updateRelations(ctx, next); err != nil {
		return ctrl.Result{}, err
	}
	if err := r.write(ctx, revision, next); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return ctrl.Result{RequeueAfter: r.requeueAfter(next)}, r.removeOld(ctx, revision, next)
}

// runStep runs one step and records its result in the status.
func (r *Reconciler) runStep(ctx context.Context, revision *v1alpha1.PackageRevision, next step) error {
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
		unusable, err := r.engine.CheckAgain(ctx, revision) // the package's consumers may have changed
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
	var result *engine.Outcome
	status, spec, cause := &revision.Status, revision.Spec, causeOf(revision.Spec.Tasks)
	switch next {
	case stepCreate:
		if err := r.checkNew(ctx, repository, revision); err != nil {
			return err
		}
		result, err = r.engine.CreatePackageRevision(ctx, repository, revision)
	case stepTasks:
		result, err = r.engine.UpdatePackageRevision(ctx, repository, revision)
	default:
		cause = "push"
		result, err = r.engine.UpdatePackageResources(ctx, revision)
	}
	recordReport(status, result, err)
	if err != nil {
		return err
	}
	recordContents(status, result, cause, r.now())
	recordMergeWarnings(status, result.Render)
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
