package stages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/internal/apierror"
	"wheelwright.dev/wheelwright/hub/internal/startup"
	"wheelwright.dev/wheelwright/hub/owner"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

const (
	// defaultRepository is the only Repository that the hub creates.
	defaultRepository = "default"
	// retryProblem is the requeue delay for problems whose fix may trigger no watch event, such as a quota or a Space
	// with the same package.
	retryProblem = 30 * time.Second
)

type reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
}

// Setup adds the controller to the hub's manager.
func Setup(mgr ctrl.Manager, workers int) error {
	r := &reconciler{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader()}
	edited := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	err := ctrl.NewControllerManagedBy(mgr).
		Named("stages").
		For(&changev1alpha1.Space{}, builder.WithPredicates(edited)).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForVariant), builder.WithPredicates(edited, startup.SkipInitialList())).
		Watches(&packagev1alpha1.Repository{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRepository), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the stage controller: %w", err)
	}
	return nil
}

// requestsForVariant maps a Space to the base that owns it, and to bases whose stages need its name.
func (r *reconciler) requestsForVariant(ctx context.Context, object client.Object) []reconcile.Request {
	variant := object.(*changev1alpha1.Space)
	return requests.ForList(ctx, r.hubClient, &changev1alpha1.SpaceList{}, func(base *changev1alpha1.Space) bool {
		needsName := func(stage changev1alpha1.WorkflowStage) bool { return base.VariantName(stage.Name) == variant.Name }
		return variant.Owner() == base.Name || slices.ContainsFunc(base.TargetedStages(), needsName)
	}, client.InNamespace(variant.Namespace))
}

// requestsForRepository returns the bases that may need the default Repository once another one is gone.
func (r *reconciler) requestsForRepository(ctx context.Context, repository client.Object) []reconcile.Request {
	return requests.ForList(ctx, r.hubClient, &changev1alpha1.SpaceList{}, func(base *changev1alpha1.Space) bool {
		return len(base.TargetedStages()) > 0
	}, client.InNamespace(repository.GetNamespace()))
}

// Reconcile syncs the variants of a base with its stages.
func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	base := &changev1alpha1.Space{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, base); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	hasStages, hasFinalizer := len(base.TargetedStages()) > 0, controllerutil.ContainsFinalizer(base, changev1alpha1.VariantsFinalizer)
	switch isDeleted := !base.DeletionTimestamp.IsZero(); {
	case !hasFinalizer && (!hasStages || isDeleted):
		return ctrl.Result{}, nil
	case isDeleted:
		return owner.RequeueOnConflict(r.deleteVariants(ctx, base))
	}
	// 1. Decide. Read live before removing the finalizer, since the cache may lack newly created variants.
	reader := client.Reader(r.hubClient)
	if !hasStages {
		reader = r.hubReader
	}
	next, err := planFor(ctx, reader, base)
	if err != nil {
		return ctrl.Result{}, err
	}
	if !hasStages && len(next.owned) == 0 {
		return owner.RequeueOnConflict(r.release(ctx, base))
	}
	// 2. Act.
	if err := r.editFinalizers(ctx, base, controllerutil.AddFinalizer); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if err := errors.Join(r.createRepository(ctx, base, &next), r.write(ctx, &next)); err != nil {
		return owner.RequeueOnConflict(err)
	}
	// 3. Write the status.
	ready := next.condition(base)
	if err := r.editConditions(ctx, base, func(conditions *[]metav1.Condition) { meta.SetStatusCondition(conditions, ready) }); err != nil || len(next.problems) == 0 {
		return owner.RequeueOnConflict(err)
	}
	return ctrl.Result{RequeueAfter: retryProblem}, nil
}

func planFor(ctx context.Context, reader client.Reader, base *changev1alpha1.Space) (plan, error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := reader.List(ctx, spaces, client.InNamespace(base.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return plan{}, fmt.Errorf("listing Spaces: %w", err)
	}
	return decide(base, spaces.Items), nil
}

// write creates and updates the planned variants, and adds API server rejections to the plan's problems.
func (r *reconciler) write(ctx context.Context, next *plan) error {
	var failures []error
	for _, variant := range next.write {
		var err error
		if variant.ResourceVersion == "" {
			err = r.hubClient.Create(ctx, variant)
		} else {
			err = r.hubClient.Update(ctx, variant)
		}
		switch {
		case err == nil:
		case apierrors.IsAlreadyExists(err), apierrors.IsNotFound(err): // stale cache; a watch event follows
			next.report(condition.ReasonProgressing, "Space %s has just changed", variant.Name)
		case apierror.IsRefusal(err):
			next.report(condition.ReasonInvalidStage, "stage %s: %v", variant.Labels[changev1alpha1.StageLabel], err)
		default:
			failures = append(failures, fmt.Errorf("writing Space %s: %w", variant.Name, err))
		}
	}
	return errors.Join(failures...)
}

// createRepository creates the default Repository only in a namespace without any, since another one may require reviews.
func (r *reconciler) createRepository(ctx context.Context, base *changev1alpha1.Space, next *plan) error {
	if base.Spec.Package.Repository != defaultRepository {
		return nil
	}
	for _, reader := range []client.Reader{r.hubClient, r.hubReader} {
		repositories := &packagev1alpha1.RepositoryList{}
		if err := reader.List(ctx, repositories, client.InNamespace(base.Namespace)); err != nil || len(repositories.Items) > 0 {
			return err
		}
	}
	err := r.hubClient.Create(ctx, &packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: base.Namespace, Name: defaultRepository}})
	switch {
	case client.IgnoreAlreadyExists(err) == nil:
	case apierror.IsRefusal(err):
		next.report(condition.ReasonWaiting, "creating Repository %s: %v", defaultRepository, err)
	default:
		return fmt.Errorf("creating Repository %s: %w", defaultRepository, err)
	}
	return nil
}

// deleteVariants deletes the variants of a deleted base, and removes its finalizer once they are gone. Their deletion
// triggers a reconcile.
func (r *reconciler) deleteVariants(ctx context.Context, base *changev1alpha1.Space) error {
	last, err := planFor(ctx, r.hubReader, base)
	if err != nil {
		return err
	}
	for _, variant := range last.owned {
		if !variant.DeletionTimestamp.IsZero() {
			continue
		}
		if err = r.hubClient.Update(ctx, withEditor(variant, base)); err == nil { // the version proves that it is still owned
			err = r.hubClient.Delete(ctx, variant, client.Preconditions{UID: &variant.UID, ResourceVersion: &variant.ResourceVersion})
		}
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting Space %s: %w", variant.Name, err)
		}
	}
	if len(last.owned) > 0 {
		return nil
	}
	return client.IgnoreNotFound(r.editFinalizers(ctx, base, controllerutil.RemoveFinalizer))
}

// release removes the condition and the finalizer from a base that has no targeted stages and no variants.
func (r *reconciler) release(ctx context.Context, base *changev1alpha1.Space) error {
	if err := r.editConditions(ctx, base, func(conditions *[]metav1.Condition) { meta.RemoveStatusCondition(conditions, condition.VariantsReady) }); err != nil {
		return err
	}
	return r.editFinalizers(ctx, base, controllerutil.RemoveFinalizer)
}

func (r *reconciler) editFinalizers(ctx context.Context, base *changev1alpha1.Space, edit func(client.Object, string) bool) error {
	before := base.DeepCopy()
	if !edit(base, changev1alpha1.VariantsFinalizer) {
		return nil
	}
	if err := r.hubClient.Patch(ctx, base, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("writing the finalizers of Space %s: %w", base.Name, err)
	}
	return nil
}

func (r *reconciler) editConditions(ctx context.Context, base *changev1alpha1.Space, edit func(*[]metav1.Condition)) error {
	before := base.DeepCopy()
	if edit(&base.Status.Conditions); equality.Semantic.DeepEqual(before.Status, base.Status) {
		return nil
	}
	if err := r.hubClient.Status().Patch(ctx, base, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of Space %s: %w", base.Name, err)
	}
	return nil
}
