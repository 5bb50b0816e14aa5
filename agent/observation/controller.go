// Package observation answers what the hub asks about its cluster, under the same contract as a Component: a revision, and one boolean.
// A diagnostic query gets one message instead, and a request its result.
package observation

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
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/internal/component/permission"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
	"wheelwright.dev/wheelwright/shared/resourceversion"
	"wheelwright.dev/wheelwright/shared/sign"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Checker tells whether what claims to come from the hub does.
type Checker interface {
	Check(claim trust.Claim) (*sign.Statement, error)
}

// concurrency keeps a question whether anybody is there from waiting for one about a large release.
const concurrency = 4

// soon is when an answer is looked for again that is about to change without an event.
const soon = time.Second

// later is when a record is read again that took too much, since the machine may have been the cause.
const later = 5 * time.Minute

// Reconciler answers Observations.
type Reconciler struct {
	spokeClient client.Client
	spokeReader client.Reader // reads live
	mapper      meta.RESTMapper
	checker     Checker // nil where whatever is asked is answered
	written     resourceversion.Written
	watches     *watches
	releases    *releases
	inspector   *health.Inspector
}

// Setup adds the controller to mgr. Processes read records of Helm. Keys has an event for each time that other keys are trusted.
func Setup(mgr ctrl.Manager, checker Checker, processes reader.Processes, keys <-chan event.GenericEvent) error {
	reconciler := &Reconciler{
		spokeClient: mgr.GetClient(), spokeReader: mgr.GetAPIReader(), mapper: mgr.GetRESTMapper(), checker: checker,
		inspector: health.NewInspector(mgr.GetAPIReader(), mgr.GetRESTMapper()),
		watches: &watches{
			cache: mgr.GetCache(), kinds: map[schema.GroupVersionKind]bool{versions.Component: true},
			users: map[reference]map[types.NamespacedName]bool{},
		},
		releases: &releases{
			spokeReader: mgr.GetAPIReader(), workers: reader.Workers{Processes: processes}, mapper: mgr.GetRESTMapper(),
			last: map[types.NamespacedName]*release{},
		},
	}
	builder := ctrl.NewControllerManagedBy(mgr).Named("observation").For(&corev1alpha1.Observation{}).
		Watches(&corev1alpha1.Component{}, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, changed client.Object) []reconcile.Request {
			return reconciler.watches.of(versions.Component, changed)
		})).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrency})
	if keys != nil {
		builder.WatchesRawSource(source.Channel(keys, handler.EnqueueRequestsFromMapFunc(reconciler.all)))
	}
	var err error
	if reconciler.watches.controller, err = builder.Build(reconciler); err != nil {
		return fmt.Errorf("setting up the controller of Observations: %w", err)
	}
	return nil
}

func (r *Reconciler) all(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList[*corev1alpha1.Observation](ctx, r.spokeClient, &corev1alpha1.ObservationList{}, nil)
}

// Reconcile answers one Observation, where its hub asked.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	observation := &corev1alpha1.Observation{}
	err := r.spokeClient.Get(ctx, request.NamespacedName, observation)
	if apierrors.IsNotFound(err) {
		r.watches.forget(request.NamespacedName)
	}
	if err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if !observation.DeletionTimestamp.IsZero() || r.written.AheadOf(observation) {
		return reconcile.Result{}, nil
	}
	asked, err := r.check(observation)
	refusal := (*trust.Refusal)(nil)
	if errors.As(err, &refusal) {
		return reconcile.Result{}, r.writeStatus(ctx, observation, refused(observation, refusal))
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	found, err := r.answer(ctx, observation, asked)
	if errors.Is(err, worker.ErrBusy) {
		return reconcile.Result{RequeueAfter: soon}, nil
	}
	if err != nil { // the last answer may not be true any more
		found = verdict{reason: condition.ReasonUnknown, message: "the question cannot be answered: " + err.Error()}
		if apierrors.IsForbidden(err) { // it is tried again, as everything is, but only a person can change it
			found.message = fmt.Sprintf("the agent lacks a permission: %v; %s", err, permission.Parse(err.Error()).AgentFix(true))
		}
		return reconcile.Result{}, errors.Join(err, r.writeStatus(ctx, observation, answered(observation, found)))
	}
	return reconcile.Result{RequeueAfter: found.recheck}, r.writeStatus(ctx, observation, answered(observation, found))
}

// answer is the one boolean that the hub gets, if it gets any.
func (r *Reconciler) answer(ctx context.Context, question *corev1alpha1.Observation, asked *corev1alpha1.ObservationSpec) (verdict, error) {
	observation := client.ObjectKeyFromObject(question)
	switch asked.Question {
	case corev1alpha1.QuestionRequest:
		return r.request(ctx, question, asked)
	case corev1alpha1.QuestionDeployed:
		return r.isDeployed(ctx, observation, asked.Object)
	case corev1alpha1.QuestionCause:
		return r.cause(ctx, observation, asked.Component)
	case corev1alpha1.QuestionUnused:
		components := &corev1alpha1.ComponentList{}
		if err := r.spokeClient.List(ctx, components, client.UnsafeDisableDeepCopy); err != nil {
			return verdict{}, fmt.Errorf("listing the Components of this cluster: %w", err)
		}
		unused := len(components.Items) == 0
		return verdict{answer: &unused}, nil
	}
	alive := true
	return verdict{answer: &alive}, nil
}

// check gives what the hub asks, which is what it signed. It may be an older question: that has a revision of its own, and its answer
// opens nothing.
func (r *Reconciler) check(observation *corev1alpha1.Observation) (*corev1alpha1.ObservationSpec, error) {
	if r.checker == nil {
		return &observation.Spec, nil
	}
	statement, err := r.checker.Check(trust.Claim{
		Kind: "Observation", Object: observation, Revision: observation.Spec.Revision, Signed: observation.Spec.Signed,
	})
	if err != nil {
		return nil, err
	}
	asked := &corev1alpha1.ObservationSpec{}
	return asked, statement.DecodeSpec(asked)
}

// answered is the status with the answer, or with the reason why there is none.
func answered(observation *corev1alpha1.Observation, found verdict) corev1alpha1.ObservationStatus {
	status := *observation.Status.DeepCopy()
	status.ObservedGeneration, status.Health, status.Causes = observation.Generation, nil, nil
	meta.SetStatusCondition(&status.Conditions, metav1.Condition{
		Type: condition.Verified, Status: metav1.ConditionTrue, Reason: condition.ReasonFromHub, Message: "The hub sent it.",
		ObservedGeneration: observation.Generation,
	})
	if found.cause != "" {
		status.Causes = []corev1alpha1.RevisionCause{{Revision: observation.Spec.Revision, Message: found.cause, CannotApply: found.cannotApply}}
		status.Causes[0].AwaitedAction = found.awaitedAction
	}
	if found.request.Result != "" { // an earlier answer stays, since its revision says which question it is for
		status.Requests = []corev1alpha1.RequestAnswer{found.request}
	}
	value := metav1.ConditionUnknown
	if found.answer != nil {
		status.Health = []corev1alpha1.RevisionHealth{{Revision: observation.Spec.Revision, IsHealthy: *found.answer}}
		value = metav1.ConditionFalse
		if *found.answer {
			value = metav1.ConditionTrue
		}
	}
	if found.reason != "" {
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: condition.Healthy, Status: value, Reason: found.reason, Message: condition.Message(sentence(found.message)),
			ObservedGeneration: observation.Generation,
		})
	}
	return status
}

// refused is the status that says why nothing is answered.
func refused(observation *corev1alpha1.Observation, refusal *trust.Refusal) corev1alpha1.ObservationStatus {
	status := *observation.Status.DeepCopy()
	status.ObservedGeneration, status.Health, status.Causes = observation.Generation, nil, nil
	meta.RemoveStatusCondition(&status.Conditions, condition.Healthy)
	meta.SetStatusCondition(&status.Conditions, metav1.Condition{
		Type: condition.Verified, Status: metav1.ConditionFalse, Reason: refusal.Reason,
		Message: condition.Message("Refused: " + refusal.Message + "."), ObservedGeneration: observation.Generation,
	})
	return status
}

// sentence begins in upper case and ends with a full stop.
func sentence(text string) string {
	return strings.ToUpper(text[:1]) + text[1:] + "."
}

func (r *Reconciler) writeStatus(ctx context.Context, observation *corev1alpha1.Observation, status corev1alpha1.ObservationStatus) error {
	if equality.Semantic.DeepEqual(observation.Status, status) {
		return nil
	}
	before := observation.DeepCopy()
	observation.Status = status
	err := r.spokeClient.Status().Patch(ctx, observation, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil // whoever wrote or deleted it made an event
	}
	if err != nil {
		return fmt.Errorf("answering Observation %s/%s: %w", observation.Namespace, observation.Name, err)
	}
	r.written.Note(observation)
	return nil
}
