package application

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/record"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/apierror"
	dependencygraph "wheelwright.dev/wheelwright/hub/internal/dependencies"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const ownerKind = "Application"

// Reconciler reconciles Applications.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	engine    *rollout.Engine
	graph     *dependencygraph.Graph
	checker   Checker
	recorder  record.EventRecorder
	writer    *owner.Writer[*corev1alpha1.Application]
	memory    owner.Memory[appCache]
	// diagnostics and secrets may be nil.
	diagnostics Diagnostics
	secrets     Secrets
	// defaultAccount is the ServiceAccount of Applications that name none, or "" for the agent's permissions.
	defaultAccount string
	protection     Protection
	healthRules    []corev1alpha1.HealthRule
	now            func() time.Time
}

func (r *Reconciler) reader() reader {
	return reader{cached: r.hubClient, live: r.hubReader, healthRules: r.healthRules}
}

// Reconcile advances the rollout of an Application and updates its status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	changed, all := r.engine.TakeChanges(request.NamespacedName)
	app := &corev1alpha1.Application{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, app); apierrors.IsNotFound(err) {
		r.engine.ForgetAnnouncement(request.NamespacedName)
		return ctrl.Result{}, r.endDiagnosis(ctx, request.NamespacedName)
	} else if err != nil {
		return ctrl.Result{}, err
	}
	app = r.writer.Latest(app)
	if !app.DeletionTimestamp.IsZero() {
		return r.reconcileDelete(ctx, app)
	}
	if err := r.writer.AddFinalizer(ctx, app); err != nil {
		return owner.RequeueOnConflict(err)
	}
	var failure error
	result := r.reconcileChanges(ctx, app, changed, all)
	incremental := result != nil
	if !incremental {
		result, failure = r.reconcile(ctx, app)
	}
	if result == nil {
		return ctrl.Result{}, failure
	}
	if errors.Is(failure, chunk.ErrMissing) {
		r.memory.Of(app.UID).build = nil // the next reconcile reports ContentMissing, and the Space stores the chunks again
	}
	accepted := app.Status.AcceptedGeneration
	status := nextStatus(app, *result)
	setRollback(&status, app, *result)
	nextQuery := r.diagnose(ctx, app, *result, &status)
	if r.secrets != nil {
		r.secrets.Report(app, &status)
	}
	failure = errors.Join(failure, r.setDriftPause(ctx, app, &status))
	after, err := r.writeStatus(ctx, app, status, incremental)
	if err == nil && app.Status.AcceptedGeneration != accepted {
		err = r.pruneHistory(ctx, app)
	}
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return r.requeue(app, after, rollout.Earlier(result.deadline, nextQuery)), nil
}

// reconcile runs a full reconcile of an Application that is not being deleted. It returns a result even if some writes
// failed, and nil if there is no status to report.
func (r *Reconciler) reconcile(ctx context.Context, app *corev1alpha1.Application) (*reconcileResult, error) {
	r.memory.Of(app.UID).last = nil // invalidate the previous result, even if this reconcile fails
	defer r.engine.WatchClusters(ownerOf(app))()
	specAccount := app.Spec.ServiceAccountName
	app, err := r.withAccount(ctx, r.protection.applyTo(app))
	if err != nil {
		return nil, err
	}
	if app.Spec.Retirement != nil {
		return r.retire(ctx, app)
	}
	// 1. Select the clusters.
	fleet, selection, err := rollout.Select(ctx, r.hubClient, app.Namespace, app.Spec.Placement)
	if err != nil {
		return nil, err
	}
	// 2. Build the desired state. A new spec is accepted as a whole or not at all.
	desired, problems, err := r.accept(ctx, app, specAccount, fleet, selection)
	if app.Status.AcceptedGeneration != app.Generation && apierror.IsRefusal(err) { // such as a quota on its revisions
		return &reconcileResult{rejected: &problem{Reason: condition.ReasonDispatchFailed, Message: err.Error()}}, err
	}
	target, rollbackState := desired, rollback{}
	if err == nil && len(problems) == 0 {
		target, rollbackState, problems, err = r.toDeliver(ctx, app, desired)
	}
	if err != nil {
		return nil, err
	}
	if len(problems) > 0 {
		r.engine.RestartSettling(app.UID)
		summary := variants.Summarize(problems)
		refused := &reconcileResult{rejected: &summary}
		if summary.Reason == condition.ReasonContentMissing {
			refused.deadline = r.now().Add(missingRecheck)
		}
		return refused, r.keepAll(ctx, app)
	}
	newer, err := r.newerDefinitions(ctx, desired.locks)
	if err != nil {
		return nil, err
	}
	return r.deliver(ctx, app, specAccount, target, fleet, selection, &reconcileResult{
		misplaced: selection.Problem, locks: desired.locks, warnings: desired.warnings, newer: newer, clusters: len(selection.Clusters), revision: desired.revision,
		rollback: rollbackState,
	})
}

// deliver is the second half of reconcile. It fills in the result.
func (r *Reconciler) deliver(
	ctx context.Context, app *corev1alpha1.Application, specAccount string, target accepted, fleet rollout.Fleet, selection rollout.Selection, result *reconcileResult,
) (*reconcileResult, error) {
	// 3. Deliver as far as the rollout strategy and dependencies allow, and read the feedback.
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return nil, err
	}
	plan := r.newPlan(app, target)
	plan.Members, plan.Fleet = selection.Members(), fleet
	if err := r.place(ctx, app, specAccount, target, &plan, works); err != nil {
		return nil, err
	}
	if err := r.addPrerequisites(ctx, app, &plan); err != nil {
		return nil, err
	}
	if plan.RollsBack = result.rollback.active != nil; plan.RollsBack {
		markUrgent(&plan, works, target.revision)
	}
	progress, failure := r.engine.Roll(ctx, plan, works)
	// 4. Prune works that are no longer desired.
	remaining, err := r.remove(ctx, app, fleet, works, progress)
	failure = errors.Join(failure, err, r.pruneRecords(ctx, app, works))
	result.progress, result.left, result.retry = progress, remaining, target.nextRetry()
	result.deadline = rollout.Earlier(nextDeadline(progress, remaining), result.retry)
	// 5. Decide on a rollback, which the next reconcile performs.
	if result.rollback.active == nil {
		if result.rollback, err = r.decideRollback(ctx, app, specAccount, plan, result); err != nil || result.rollback.begins {
			result.deadline = r.now()
			return result, errors.Join(failure, err)
		}
	}
	if failure == nil {
		r.memory.Of(app.UID).last = newLastReconcile(app, plan, result)
	}
	return result, failure
}

// reconcileDelete withdraws all works, and removes the finalizer once they are confirmed gone.
func (r *Reconciler) reconcileDelete(ctx context.Context, app *corev1alpha1.Application) (ctrl.Result, error) {
	if !r.writer.HasFinalizer(app) {
		return ctrl.Result{}, r.endDiagnosis(ctx, client.ObjectKeyFromObject(app))
	}
	fleet, err := rollout.ReadFleet(ctx, r.hubClient, app.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	if err := r.announceWanted(ctx, app, nil, nil); err != nil {
		return ctrl.Result{}, err
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return ctrl.Result{}, err
	}
	held, err := r.heldByDependents(ctx, app, works, fleet.Joined)
	if err != nil {
		return ctrl.Result{}, err
	}
	remaining, err := r.engine.TeardownExcept(ctx, ownerOf(app), fleet, dependencies(app), works, held)
	if err != nil {
		return ctrl.Result{}, err
	}
	if len(remaining) > 0 {
		cause, nextQuery := r.diagnoseDeletion(ctx, app, remaining, fleet)
		after, err := r.writeStatus(ctx, app, withDependents(deletingStatus(app, remaining, cause), held), false)
		if err != nil {
			return owner.RequeueOnConflict(err)
		}
		return owner.Requeue(after, nextQuery, r.now()), nil
	}
	if err := errors.Join(r.endDiagnosis(ctx, client.ObjectKeyFromObject(app)), r.prune(ctx, app, nil)); err != nil {
		return ctrl.Result{}, err
	}
	r.memory.Forget(app.UID)
	return owner.RequeueOnConflict(r.writer.RemoveFinalizer(ctx, app))
}

// writeStatus adds the delivery summary and writes the status. If the write is deferred, it returns the delay.
func (r *Reconciler) writeStatus(ctx context.Context, app *corev1alpha1.Application, next corev1alpha1.ApplicationStatus, incremental bool) (time.Duration, error) {
	setDeprecatedFields(&next)
	isSignificant := significant(app.Status, next)
	if incremental && !isSignificant {
		if wait := r.summaryWait(app); wait > 0 {
			return wait, nil
		}
	}
	listErr := r.setDeliveries(ctx, app, &next)
	if equality.Semantic.DeepEqual(app.Status, next) {
		return 0, listErr
	}
	before := app.DeepCopy()
	app.Status = next
	wait, err := r.writer.WriteStatus(ctx, before, app, isSignificant)
	if wait == 0 {
		r.memory.Of(app.UID).summarized = r.now() // so that the next summary is not built before it can be written
	}
	return wait, errors.Join(listErr, err)
}

// significant reports whether the state changed, rather than only the counts.
func significant(before, next corev1alpha1.ApplicationStatus) bool {
	return before.ObservedGeneration != next.ObservedGeneration || before.AcceptedGeneration != next.AcceptedGeneration ||
		owner.Differ(before.Conditions, next.Conditions) || !equality.Semantic.DeepEqual(before.DriftPause, next.DriftPause)
}

func ownerOf(app *corev1alpha1.Application) dispatch.Owner {
	return dispatch.Owner{Kind: ownerKind, Namespace: app.Namespace, Name: app.Name, UID: app.UID}
}
