package component

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// byRequestKey indexes Components by their key, and Observations by the keys of the Components that their request is for.
const byRequestKey = "wheelwright.request"

func requestKeys(obj client.Object) []string {
	if observation, ok := obj.(*corev1alpha1.Observation); ok {
		return hubrequest.KeysOf(observation.Spec.Request)
	}
	return []string{hubrequest.Key(obj)}
}

// requestsForObservation maps an Observation to the Components that its request targets. Key changes need no separate
// watch, because they update the status of any Observation that they make valid.
func (r *Reconciler) requestsForObservation(ctx context.Context, observation client.Object) []reconcile.Request {
	var found []reconcile.Request
	for _, key := range requestKeys(observation) {
		found = append(found, requests.ForList[*corev1alpha1.Component](ctx, r.spokeClient, &corev1alpha1.ComponentList{}, nil, client.MatchingFields{byRequestKey: key})...)
	}
	return found
}

// dueRequest returns a request that the hub has signed for the present state of a Component, or nil.
func (r *Reconciler) dueRequest(ctx context.Context, component *corev1alpha1.Component) (*corev1alpha1.ObservedRequest, error) {
	observations := &corev1alpha1.ObservationList{}
	if err := r.spokeClient.List(ctx, observations, client.MatchingFields{byRequestKey: hubrequest.Key(component)}); err != nil {
		return nil, fmt.Errorf("listing the requests from the hub: %w", err)
	}
	slices.SortFunc(observations.Items, func(a, b corev1alpha1.Observation) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for i := range observations.Items {
		observation := &observations.Items[i]
		request, err := r.identities.Request(observation) // the status of the Observation reports a refusal
		if err == nil && request != nil && observation.DeletionTimestamp.IsZero() && hubrequest.IsDue(component, *request, r.clock.Now()) {
			return request, nil
		}
	}
	return nil, nil
}

// applyHubRequest applies the request for a Component that is not being deleted. restore handles a request about a lost
// status.
func (r *Reconciler) applyHubRequest(ctx context.Context, pass *pass) *halt {
	if hubrequest.Reason(pass.component) == condition.ReasonStatusLost {
		return nil
	}
	err := r.storeHubRequest(ctx, pass)
	if err == nil {
		return nil
	}
	// Writing any other status would invalidate the state that the request is signed for.
	return &halt{superseded: true, err: err}
}

// storeHubRequest writes the effect of the request to the status before any step runs, so that a crash cannot repeat it.
func (r *Reconciler) storeHubRequest(ctx context.Context, pass *pass) error {
	request := pass.hubRequest
	if request == nil {
		return nil
	}
	effect, err := hubrequest.Apply(pass.component, *request, pass.now)
	if err != nil { // the hub signs only what the agent has offered for this state
		r.publish(pass.component, []notice{{corev1.EventTypeWarning, reasonRequest, fmt.Sprintf("The request of %s cannot be applied: %v.", request.User, err)}})
		return nil
	}
	if effect.RetriesJobs {
		tracked, err := r.deliverer.Begin(ctx, pass.component, pass.identity)
		if err == nil {
			_, err = tracked.Runs.RetryFailed(ctx)
		}
		if err != nil {
			return fmt.Errorf("restarting the failed Jobs: %w", err)
		}
	}
	if err := r.writeStatus(ctx, pass.component, effect.Status); err != nil {
		return err
	}
	pass.lifecycle.restarted = effect.Restarts
	if request.Action == corev1alpha1.ActionTerminate {
		r.operations.Cancel(pass.component.UID)
	}
	r.publishHubRequest(pass)
	return nil
}

func (r *Reconciler) publishHubRequest(pass *pass) {
	r.publish(pass.component, []notice{{corev1.EventTypeNormal, reasonRequest, hubrequest.Describe(*pass.hubRequest)}})
}

// awaitedReason returns why the Component waits for an action, if the workflow run does not show it, or "".
func (p *pass) awaitedReason() string {
	switch {
	case p.halt != nil && p.halt.reason == condition.ReasonStatusLost:
		return condition.ReasonStatusLost
	case p.awaitsHealth() && (p.delivery.HasFailedJobs() || p.hasFailedTests):
		return condition.ReasonJobFailed
	case p.rendering == nil && hubrequest.Reason(p.component) == condition.ReasonJobFailed: // this pass did not get to the Jobs
		return condition.ReasonJobFailed
	}
	return ""
}

// awaitsHealth reports whether everything is applied, so that the results of Jobs are those of the present change.
func (p *pass) awaitsHealth() bool {
	run := p.lifecycle.current()
	return p.delivery != nil && (p.verdict != nil || run != nil && slices.ContainsFunc(run.Steps, func(step workflow.StepStatus) bool {
		return step.Type == workflow.TypeWaitHealthy && step.Phase == workflow.StepRunning
	}))
}

// howTo tells the user which command requests an action. For a dispatched Component, it runs on the hub.
func (p *pass) howTo(requested corev1alpha1.WorkflowAction) string {
	if p.identity.Root != (types.NamespacedName{}) && p.cluster != "" {
		return "run " + action.Command(requested, p.identity.Root, p.cluster) + " on the hub"
	}
	if requested == corev1alpha1.ActionRetry {
		requested = corev1alpha1.ActionRestart
	}
	return fmt.Sprintf("run wheel workflow %s component %s -n %s", action.Word(requested), p.component.Name, p.component.Namespace)
}
