package component

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// remove finalizes a deleted Component, over as many reconciles as it takes:
//
//  1. Clear status.health, which is no longer valid.
//  2. Run the steps of workflow.delete that precede dispatch-delete.
//  3. In dispatch-delete, delete the tracked objects in reverse apply order.
//  4. Once they are gone, delete the tracker.
//  5. Run the remaining steps.
//  6. Remove the finalizer.
//
// Without a usable workflow, 2 and 5 are skipped. The rest needs only the tracker, so a broken or missing definition
// does not block deletion.
func (r *Reconciler) remove(ctx context.Context, component *corev1alpha1.Component, request *corev1alpha1.ObservedRequest) (reconcile.Result, error) {
	if !controllerutil.ContainsFinalizer(component, corev1alpha1.ComponentFinalizer) {
		return reconcile.Result{}, nil
	}
	pass := newPass(component, r.clock.Now())
	pass.cluster, pass.hubRequest = r.clusterName, request
	if err := r.storeHubRequest(ctx, pass); err != nil {
		return reconcile.Result{}, err
	}
	if component.Status.Health != nil || component.Status.IsHealthy != nil {
		// The watch event of this write triggers the next stage.
		return reconcile.Result{}, r.writeStatus(ctx, component, removalStatus(pass, "All objects that it owns are being deleted."))
	}
	waitingFor, err := r.removeAll(ctx, pass)
	pass.retained = r.deliverer.Board.TakeReports(object.OwnerFor(component))
	r.publish(component, noticesOf(pass))
	if errors.Is(err, errSuperseded) {
		return reconcile.Result{}, err
	}
	if err != nil {
		status := removalStatus(pass, fmt.Sprintf("The objects that it owns cannot be deleted: %v.", pass.redactError(err)))
		return reconcile.Result{}, errors.Join(err, r.writeStatus(ctx, component, status))
	}
	if waitingFor != "" {
		return reconcile.Result{RequeueAfter: pass.recheckAfter()}, r.writeStatus(ctx, component, removalStatus(pass, waitingFor))
	}
	before := component.DeepCopy()
	controllerutil.RemoveFinalizer(component, corev1alpha1.ComponentFinalizer)
	if err := r.patchMetadata(ctx, before, component); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	r.written.NoteGone(component.UID) // the deletion event triggers the remaining cleanup
	return reconcile.Result{}, nil
}

// removeAll advances the deletion. It returns what it is waiting for, or "" if the finalizer can be removed.
func (r *Reconciler) removeAll(ctx context.Context, pass *pass) (string, error) {
	if err := r.identifyForRemoval(ctx, pass); err != nil {
		return "", err
	}
	r.beginIntent(ctx, pass)
	var err error
	if pass.succession, err = r.successionOf(ctx, pass); err != nil {
		return "", err
	}
	hasWorkflow, err := r.loadRemoval(ctx, pass)
	switch {
	case err != nil:
		return "", err
	case pass.succession.Returns && !hasBegunDeleting(pass):
		return "", nil // the next Component of this name takes over the tracker
	case pass.succession.Wait != nil && !hasBegunDeleting(pass):
		pass.recheckIn(successorRecheck)
		pass.awaitsHandover = true
		return fmt.Sprintf("Its deletion %v.", pass.succession.Wait), nil
	}
	if pass.delivery, err = r.deliverer.Begin(ctx, pass.component, pass.identity); err != nil {
		return "", err
	}
	pass.delivery.NamespaceGoes = pass.namespaceTerminating
	if hasWorkflow {
		return r.removeByWorkflow(ctx, pass)
	}
	r.abandonWorkflow(ctx, pass)
	return pass.removeOwned(ctx)
}

// removeOwned removes the tracked objects. It returns a message about those that remain, or "".
func (p *pass) removeOwned(ctx context.Context) (string, error) {
	remaining, err := p.delivery.Remove(ctx)
	if err != nil || len(remaining) == 0 {
		return "", err
	}
	return fmt.Sprintf("Waiting for the objects that it owns to be deleted: %v.", remaining), nil
}

// removalStatus returns the status of a deleted Component, which has the given message and no health.
func removalStatus(pass *pass, message string) corev1alpha1.ComponentStatus {
	status := corev1alpha1.ComponentStatus{
		ObservedGeneration: pass.component.Generation,
		Conditions:         pass.component.DeepCopy().Status.Conditions,
		DeletionStage:      corev1alpha1.DeletionObjects,
	}
	meta.RemoveStatusCondition(&status.Conditions, condition.Pruning)
	keepLifecycle(pass, &status)
	setRetained(&status, pass)
	conditions := []metav1.Condition{
		{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting, Message: message},
		{Type: condition.Healthy, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting, Message: message},
	}
	deleting := progress{status: condition.Progressing, reason: condition.ReasonDeleting, message: message}
	if pass.lifecycle.hasWorkflow && pass.lifecycle.run != nil {
		workflowCond := removalCondition(pass)
		conditions, status.DeletionStage = append(conditions, workflowCond), corev1alpha1.DeletionWorkflow
		if workflowCond.Status == metav1.ConditionFalse || workflowCond.Reason == condition.ReasonConfirmationRequired {
			conditions[0].Reason = workflowCond.Reason
			deleting.status, deleting.reason = condition.Stalled, workflowCond.Reason
		}
	}
	if pass.awaitsHandover {
		status.DeletionStage = corev1alpha1.DeletionHandover
	}
	status.SkippedConditions = slices.Clone(pass.component.Status.SkippedConditions)
	for _, cond := range conditions {
		setCondition(&status, pass, cond)
		status.SkippedConditions = slices.DeleteFunc(status.SkippedConditions, func(typ string) bool { return typ == cond.Type })
	}
	deleting.set(&status, pass)
	blocked := ""
	if pass.isBlocked {
		blocked = condition.ReasonDeletionBlocked
	}
	status.AwaitedActions = hubrequest.Awaited(pass.component, status, blocked, pass.startTime)
	return status
}
