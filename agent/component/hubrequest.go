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

func requestKeys(listed client.Object) []string {
	if observation, ok := listed.(*corev1alpha1.Observation); ok {
		return hubrequest.KeysOf(observation.Spec.Request)
	}
	return []string{hubrequest.Key(listed)}
}

// requested are the Components that the request in an Observation is for. The status of an Observation changes when new keys make it
// acceptable, so that needs no event of its own.
func (r *Reconciler) requested(ctx context.Context, observation client.Object) []reconcile.Request {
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

// applyHubRequest applies the request of a Component that is not being deleted. That for a lost status is left to restore.
func (r *Reconciler) applyHubRequest(ctx context.Context, pass *pass) *halt {
	if hubrequest.Reason(pass.component) == condition.ReasonStatusLost {
		return nil
	}
	err := r.storeHubRequest(ctx, pass)
	if err == nil {
		return nil
	}
	// Any other status would end the state that the request is signed for.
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

// awaitedReason is a reason to wait for an action that the run does not show, or "".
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

// howTo is the command for an action: that of the hub, if the Component comes from one.
func (p *pass) howTo(asked corev1alpha1.WorkflowAction) string {
	if p.identity.Root != (types.NamespacedName{}) && p.cluster != "" {
		return "run " + action.Command(asked, p.identity.Root, p.cluster) + " on the hub"
	}
	if asked == corev1alpha1.ActionRetry {
		asked = corev1alpha1.ActionRestart
	}
	return fmt.Sprintf("run wheel workflow %s component %s -n %s", action.Word(asked), p.component.Name, p.component.Namespace)
}
