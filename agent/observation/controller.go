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

// Checker verifies that an object comes from the hub.
type Checker interface {
	Check(claim trust.Claim) (*sign.Statement, error)
}

// concurrency keeps heartbeats from waiting behind a query about a large release.
const concurrency = 4

// shortRecheck is the requeue delay for an answer that is about to change without a watch event.
const shortRecheck = time.Second

// limitRecheck is the retry delay for a Helm record that exceeded the worker's limits, possibly due to load on the
// node.
const limitRecheck = 5 * time.Minute

// Reconciler answers Observations.
type Reconciler struct {
	spokeClient client.Client
	spokeReader client.Reader // reads live
	mapper      meta.RESTMapper
	checker     Checker // nil disables verification
	written     resourceversion.Written
	watches     *watches
	releases    *releases
	inspector   *health.Inspector
}

// Setup adds the controller to mgr. processes decode Helm release records. keys receives an event whenever the trusted
// keys change.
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
			return reconciler.watches.requestsFor(versions.Component, changed)
		})).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrency})
	if keys != nil {
		builder.WatchesRawSource(source.Channel(keys, handler.EnqueueRequestsFromMapFunc(reconciler.requestsForAll)))
	}
	var err error
	if reconciler.watches.controller, err = builder.Build(reconciler); err != nil {
		return fmt.Errorf("setting up the Observation controller: %w", err)
	}
	return nil
}

func (r *Reconciler) requestsForAll(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList[*corev1alpha1.Observation](ctx, r.spokeClient, &corev1alpha1.ObservationList{}, nil)
}

// Reconcile verifies and answers one Observation.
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
	query, err := r.verify(observation)
	refusal := (*trust.Refusal)(nil)
	if errors.As(err, &refusal) {
		return reconcile.Result{}, r.writeStatus(ctx, observation, refusedStatus(observation, refusal))
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	result, err := r.answer(ctx, observation, query)
	if errors.Is(err, worker.ErrBusy) {
		return reconcile.Result{RequeueAfter: shortRecheck}, nil
	}
	if err != nil { // the previous answer may be stale
		result = queryResult{reason: condition.ReasonUnknown, message: "the query cannot be answered: " + err.Error()}
		if apierrors.IsForbidden(err) { // retried too, but only an administrator can fix it
			result.message = fmt.Sprintf("the agent lacks a permission: %v; %s", err, permission.Parse(err.Error()).AgentFix(true))
		}
		return reconcile.Result{}, errors.Join(err, r.writeStatus(ctx, observation, answeredStatus(observation, result)))
	}
	return reconcile.Result{RequeueAfter: result.recheck}, r.writeStatus(ctx, observation, answeredStatus(observation, result))
}

// answer evaluates the query of an Observation.
func (r *Reconciler) answer(ctx context.Context, obj *corev1alpha1.Observation, query *corev1alpha1.ObservationSpec) (queryResult, error) {
	observation := client.ObjectKeyFromObject(obj)
	switch query.Question {
	case corev1alpha1.QuestionRequest:
		return r.request(ctx, obj, query)
	case corev1alpha1.QuestionDeployed:
		return r.isDeployed(ctx, observation, query.Object)
	case corev1alpha1.QuestionCause:
		return r.cause(ctx, observation, query.Component)
	case corev1alpha1.QuestionUnused:
		components := &corev1alpha1.ComponentList{}
		if err := r.spokeClient.List(ctx, components, client.UnsafeDisableDeepCopy); err != nil {
			return queryResult{}, fmt.Errorf("listing the Components of this cluster: %w", err)
		}
		unused := len(components.Items) == 0
		return queryResult{answer: &unused}, nil
	}
	alive := true
	return queryResult{answer: &alive}, nil
}

// verify returns the signed query. A replayed older query is harmless: it has its own revision, so its answer opens no
// gate.
func (r *Reconciler) verify(observation *corev1alpha1.Observation) (*corev1alpha1.ObservationSpec, error) {
	if r.checker == nil {
		return &observation.Spec, nil
	}
	statement, err := r.checker.Check(trust.Claim{
		Kind: "Observation", Object: observation, Revision: observation.Spec.Revision, Signed: observation.Spec.Signed,
	})
	if err != nil {
		return nil, err
	}
	query := &corev1alpha1.ObservationSpec{}
	return query, statement.DecodeSpec(query)
}

// answeredStatus returns the status with the answer, or with the reason why there is none.
func answeredStatus(observation *corev1alpha1.Observation, result queryResult) corev1alpha1.ObservationStatus {
	status := *observation.Status.DeepCopy()
	status.ObservedGeneration, status.Health, status.Causes = observation.Generation, nil, nil
	meta.SetStatusCondition(&status.Conditions, metav1.Condition{
		Type: condition.Verified, Status: metav1.ConditionTrue, Reason: condition.ReasonFromHub, Message: "The hub sent it.",
		ObservedGeneration: observation.Generation,
	})
	if result.cause != "" {
		status.Causes = []corev1alpha1.RevisionCause{{Revision: observation.Spec.Revision, Message: result.cause, CannotApply: result.cannotApply}}
		status.Causes[0].AwaitedAction = result.awaitedAction
	}
	if result.request.Result != "" { // otherwise keep the earlier answer, whose revision identifies its query
		status.Requests = []corev1alpha1.RequestAnswer{result.request}
	}
	value := metav1.ConditionUnknown
	if result.answer != nil {
		status.Health = []corev1alpha1.RevisionHealth{{Revision: observation.Spec.Revision, IsHealthy: *result.answer}}
		value = metav1.ConditionFalse
		if *result.answer {
			value = metav1.ConditionTrue
		}
	}
	if result.reason != "" {
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: condition.Healthy, Status: value, Reason: result.reason, Message: condition.Message(sentence(result.message)),
			ObservedGeneration: observation.Generation,
		})
	}
	return status
}

// refusedStatus returns the status of an Observation that failed verification.
func refusedStatus(observation *corev1alpha1.Observation, refusal *trust.Refusal) corev1alpha1.ObservationStatus {
	status := *observation.Status.DeepCopy()
	status.ObservedGeneration, status.Health, status.Causes = observation.Generation, nil, nil
	meta.RemoveStatusCondition(&status.Conditions, condition.Healthy)
	meta.SetStatusCondition(&status.Conditions, metav1.Condition{
		Type: condition.Verified, Status: metav1.ConditionFalse, Reason: refusal.Reason,
		Message: condition.Message("Refused: " + refusal.Message + "."), ObservedGeneration: observation.Generation,
	})
	return status
}

// sentence capitalizes text and appends a period.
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
		return nil // the concurrent write or deletion triggers another reconcile
	}
	if err != nil {
		return fmt.Errorf("answering Observation %s/%s: %w", observation.Namespace, observation.Name, err)
	}
	r.written.Note(observation)
	return nil
}
