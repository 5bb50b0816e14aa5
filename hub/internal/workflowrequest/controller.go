package workflowrequest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

const (
	// retention is how long a request is kept after it has ended.
	retention = 24 * time.Hour
	// sendRetry is the requeue delay after a failed write of a work.
	sendRetry = 5 * time.Second
	// reasonRequest is the reason of the Event for an accepted request.
	reasonRequest = "WorkflowRequest"
)

type reconciler struct {
	hubClient  client.Client
	hubReader  client.Reader // reads live
	dispatcher *ocm.Dispatcher
	recorder   record.EventRecorder
}

// Setup adds the controller. keyChanges has an event whenever works must be signed again.
func Setup(mgr ctrl.Manager, dispatcher *ocm.Dispatcher, keyChanges <-chan event.GenericEvent, workers int) error {
	r := &reconciler{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), dispatcher: dispatcher, recorder: mgr.GetEventRecorderFor("wheelwright-hub")}
	enqueueOpen := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, _ client.Object) []reconcile.Request { return r.openRequests(ctx, nil) })
	err := ctrl.NewControllerManagedBy(mgr).
		Named("workflowrequest").
		For(&corev1alpha1.WorkflowRequest{}).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.requestsForWork)).
		Watches(&clusterv1.ManagedCluster{}, enqueueOpen, builder.WithPredicates(owner.ClusterChanged())).
		Watches(&addonv1alpha1.ManagedClusterAddOn{}, enqueueOpen, builder.WithPredicates(owner.AddonChanged())).
		WatchesRawSource(source.Channel(keyChanges, enqueueOpen)).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the WorkflowRequest controller: %w", err)
	}
	return nil
}

// openRequests returns the requests that have not ended: those for one Application, or all if app is nil.
func (r *reconciler) openRequests(ctx context.Context, app *types.NamespacedName) []reconcile.Request {
	var options []client.ListOption
	if app != nil {
		options = append(options, client.InNamespace(app.Namespace))
	}
	return requests.ForList(ctx, r.hubClient, &corev1alpha1.WorkflowRequestList{}, func(request *corev1alpha1.WorkflowRequest) bool {
		return request.Status.CompletionTime == nil && (app == nil || request.Spec.Application == app.Name)
	}, options...)
}

func (r *reconciler) requestsForWork(ctx context.Context, work client.Object) []reconcile.Request {
	if request, ok := ocm.RequestOf(work); ok {
		return []reconcile.Request{{NamespacedName: request}}
	}
	if apps := owner.OfWork("Application", work); len(apps) > 0 {
		return r.openRequests(ctx, &apps[0].NamespacedName)
	}
	return nil
}

// Reconcile writes works only for the status that is stored. The event of each status write triggers the next reconcile.
func (r *reconciler) Reconcile(ctx context.Context, key reconcile.Request) (reconcile.Result, error) {
	request := &corev1alpha1.WorkflowRequest{}
	if err := r.hubClient.Get(ctx, key.NamespacedName, request); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	} else if err != nil || !request.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, r.withdrawEnded(ctx, key.NamespacedName, &corev1alpha1.WorkflowRequest{})
	}
	if err := r.withdrawEnded(ctx, key.NamespacedName, request); err != nil {
		return reconcile.Result{}, err
	}
	now := time.Now()
	switch ended := request.Status.CompletionTime; {
	case ended != nil && now.Before(ended.Add(retention)):
		return owner.Requeue(0, ended.Add(retention), now), nil
	case ended != nil:
		return reconcile.Result{}, client.IgnoreNotFound(r.hubClient.Delete(ctx, request, client.Preconditions{UID: &request.UID}))
	case request.Status.ObservedGeneration != request.Generation:
		return owner.RequeueOnConflict(r.accept(ctx, request, now))
	}
	targets, retry := r.syncTargets(ctx, request, now)
	if err := r.writeStatus(ctx, request, statusWith(request, targets, now)); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return owner.Requeue(retry, action.Expiry(request), time.Now()), nil
}

// accept chooses the targets of a new request, or refuses it.
func (r *reconciler) accept(ctx context.Context, request *corev1alpha1.WorkflowRequest, now time.Time) error {
	app := &corev1alpha1.Application{}
	// The cache may not show yet that the Application has become protected.
	if err := r.hubReader.Get(ctx, client.ObjectKey{Namespace: request.Namespace, Name: request.Spec.Application}, app); apierrors.IsNotFound(err) {
		app = nil
	} else if err != nil {
		return fmt.Errorf("reading Application %s: %w", request.Spec.Application, err)
	}
	var targets []corev1alpha1.WorkflowRequestTarget
	refusal := check(request, app, now)
	if refusal == nil {
		works, err := r.dispatcher.Owned(ctx, dispatch.Owner{Kind: "Application", Namespace: app.Namespace, Name: app.Name, UID: app.UID})
		if err != nil {
			return err
		}
		targets, refusal = chooseTargets(request.Spec, works)
	}
	if refusal != nil {
		err := r.writeStatus(ctx, request, statusOf(request, condition.ReasonRequestRefused, refusal.Error(), now))
		if err == nil {
			r.recorder.Eventf(request, corev1.EventTypeWarning, condition.ReasonRequestRefused, "%s: %v", describe(request), refusal)
		}
		return err
	}
	status := statusWith(request, targets, now)
	if status.CompletionTime == nil && app.Annotations[changev1alpha1.GatedStagesAnnotation] != "" && request.Spec.Action != corev1alpha1.ActionRetry {
		if err := change.RecordRequest(ctx, r.hubClient, app, request, describe(request)); err != nil {
			return err
		}
	}
	err := r.writeStatus(ctx, request, status)
	if err == nil {
		r.recorder.Event(app, corev1.EventTypeNormal, reasonRequest, describe(request))
	}
	return err
}

// syncTargets sends the request to each open target, and returns the targets updated with the answers. A failure on one
// cluster is recorded in its target, and blocks neither the others nor the expiry.
func (r *reconciler) syncTargets(ctx context.Context, request *corev1alpha1.WorkflowRequest, now time.Time) (targets []corev1alpha1.WorkflowRequestTarget, retry time.Duration) {
	targets = slices.Clone(request.Status.Targets)
	for i, target := range targets {
		if target.Result.IsFinal() {
			continue
		}
		if !now.Before(action.Expiry(request)) {
			if targets[i] = expire(target); request.Spec.Action == corev1alpha1.ActionPauseDriftRepair {
				targets[i] = expirePause(target)
			}
			continue
		}
		next, err := r.syncTarget(ctx, request, target)
		if err != nil {
			next.Message, retry = diagnosis.Bound("the hub keeps trying to send it: "+err.Error()), sendRetry
		}
		targets[i] = next
	}
	return targets, retry
}

func (r *reconciler) syncTarget(ctx context.Context, request *corev1alpha1.WorkflowRequest, target corev1alpha1.WorkflowRequestTarget) (corev1alpha1.WorkflowRequestTarget, error) {
	spec := request.Spec
	work, err := r.dispatcher.StateOf(ctx, target.Cluster, dispatch.WorkName("Component", request.Namespace, target.Component))
	if err != nil {
		return target, err
	}
	if spec.Action == corev1alpha1.ActionPauseDriftRepair && (work.Revision == "" || work.Deleting) { // it must not cover the next Component of this name
		return corev1alpha1.WorkflowRequestTarget{Cluster: target.Cluster, Component: target.Component, Result: corev1alpha1.RequestNotApplicable, Message: "the Component is deleted"}, nil
	}
	// Otherwise a cluster that reconnects could get the request before the change that replaces its subject.
	if target.Revision != "" && (work.Revision != target.Revision || work.Deleting) {
		return finish(target, corev1alpha1.RequestRefused, "the hub has changed or deleted the Component since the request was made"), nil
	}
	reply, err := r.dispatcher.Request(ctx, client.ObjectKeyFromObject(request), target.Cluster,
		corev1alpha1.ObservedComponent{Namespace: request.Namespace, Name: target.Component, Revision: target.Revision},
		corev1alpha1.ObservedRequest{
			ID: string(request.UID), Action: spec.Action, Step: spec.Step, User: spec.RequestedBy, State: target.State,
			OnlyWaiting: len(spec.Clusters) == 0 && (spec.Action == corev1alpha1.ActionRestart || spec.Action == corev1alpha1.ActionTerminate),
			Created:     request.CreationTimestamp.Unix(), Expires: action.Expiry(request).Unix(),
		})
	if err != nil {
		return target, err
	}
	if spec.Action == corev1alpha1.ActionPauseDriftRepair {
		return applyPauseReply(target, reply), nil
	}
	return applyReply(target, reply), nil
}

// withdrawEnded deletes the works of a request, except those of its open targets.
func (r *reconciler) withdrawEnded(ctx context.Context, key types.NamespacedName, request *corev1alpha1.WorkflowRequest) error {
	works, err := r.dispatcher.RequestQueries(ctx, key)
	for _, target := range request.Status.Targets {
		if !target.Result.IsFinal() {
			delete(works, ocm.RequestQuery{ID: string(request.UID), Cluster: target.Cluster, Component: target.Component})
		}
	}
	for _, work := range works {
		err = errors.Join(err, r.dispatcher.Withdraw(ctx, work))
	}
	return err
}

func (r *reconciler) writeStatus(ctx context.Context, request *corev1alpha1.WorkflowRequest, status corev1alpha1.WorkflowRequestStatus) error {
	if equality.Semantic.DeepEqual(request.Status, status) {
		return nil
	}
	before := request.DeepCopy()
	request.Status = status
	if err := r.hubClient.Status().Patch(ctx, request, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of WorkflowRequest %s/%s: %w", request.Namespace, request.Name, err)
	}
	return nil
}
