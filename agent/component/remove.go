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

// remove takes a Component that is being deleted off the cluster. It is called again at each event until nothing is left:
//
//	a. status.health is cleared, since nothing that it could say is true any longer
//	b. the steps of workflow.delete run that stand before dispatch-delete
//	c. dispatch-delete: what the tracker holds is deleted, in the reverse order of applying
//	d. when all of that is really gone, the tracker is
//	e. the steps behind dispatch-delete run
//	f. and then the finalizer goes
//
// Where there is no workflow that could be run, c and d are all of it, and the tracker is all that they need: a definition that
// is broken or gone is in nobody's way.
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
		// The event of this write brings the Component back, for the rest.
		return reconcile.Result{}, r.writeStatus(ctx, component, statusOfRemoval(pass, "All objects that it owns are being deleted."))
	}
	waits, err := r.removeAll(ctx, pass)
	pass.retained = r.deliverer.Board.TakeReports(object.OwnerFor(component))
	r.publish(component, noticesOf(pass))
	if errors.Is(err, errSuperseded) {
		return reconcile.Result{}, err
	}
	if err != nil {
		status := statusOfRemoval(pass, fmt.Sprintf("The objects that it owns cannot be deleted: %v.", pass.redactError(err)))
		return reconcile.Result{}, errors.Join(err, r.writeStatus(ctx, component, status))
	}
	if waits != "" {
		return reconcile.Result{RequeueAfter: pass.recheckAfter()}, r.writeStatus(ctx, component, statusOfRemoval(pass, waits))
	}
	before := component.DeepCopy()
	controllerutil.RemoveFinalizer(component, corev1alpha1.ComponentFinalizer)
	if err := r.patchMetadata(ctx, before, component); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	r.written.NoteGone(component.UID) // the event of its end has the rest forgotten
	return reconcile.Result{}, nil
}

// removeAll makes one pass over what is to be done before the finalizer goes, and says what it waits for, or "".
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
	pass.delivery.NamespaceGoes = pass.namespaceGoes
	if hasWorkflow {
		return r.removeByWorkflow(ctx, pass)
	}
	r.leaveWorkflow(ctx, pass)
	return pass.removeOwned(ctx)
}

// removeOwned removes what the tracker holds, and says what is left of it, or "".
func (p *pass) removeOwned(ctx context.Context) (string, error) {
	left, err := p.delivery.Remove(ctx)
	if err != nil || len(left) == 0 {
		return "", err
	}
	return fmt.Sprintf("Waiting for the objects that it owns to be deleted: %v.", left), nil
}

// statusOfRemoval says nothing of health, and what is waited for.
func statusOfRemoval(pass *pass, message string) corev1alpha1.ComponentStatus {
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
		ofWorkflow := removalCondition(pass)
		conditions, status.DeletionStage = append(conditions, ofWorkflow), corev1alpha1.DeletionWorkflow
		if ofWorkflow.Status == metav1.ConditionFalse || ofWorkflow.Reason == condition.ReasonConfirmationRequired {
			conditions[0].Reason = ofWorkflow.Reason
			deleting.status, deleting.reason = condition.Stalled, ofWorkflow.Reason
		}
	}
	if pass.awaitsHandover {
		status.DeletionStage = corev1alpha1.DeletionHandover
	}
	status.SkippedConditions = slices.Clone(pass.component.Status.SkippedConditions)
	for _, one := range conditions {
		setCondition(&status, pass, one)
		status.SkippedConditions = slices.DeleteFunc(status.SkippedConditions, func(typ string) bool { return typ == one.Type })
	}
	deleting.set(&status, pass)
	blocked := ""
	if pass.isBlocked {
		blocked = condition.ReasonDeletionBlocked
	}
	status.AwaitedActions = hubrequest.Awaited(pass.component, status, blocked, pass.began)
	return status
}
