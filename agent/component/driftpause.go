package component

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// byPausedComponent indexes Observations by the Component whose drift repair they claim to pause.
const byPausedComponent = "wheelwright.drift-pause"

func pausedComponent(observation client.Object) []string {
	if component, _, ok := hubrequest.PausedComponent(observation.(*corev1alpha1.Observation).Spec); ok {
		return []string{component.String()}
	}
	return nil
}

// requestsForDriftPause returns the Components that a pause may affect, including nested ones, which can be in any
// namespace.
func (r *Reconciler) requestsForDriftPause(ctx context.Context, observation client.Object) []reconcile.Request {
	root, _, ok := hubrequest.PausedComponent(observation.(*corev1alpha1.Observation).Spec)
	if !ok {
		return nil
	}
	nested := requests.ForList[*corev1alpha1.Component](ctx, r.spokeClient, &corev1alpha1.ComponentList{}, nil, client.HasLabels{corev1alpha1.ComponentUIDLabel})
	return append(nested, reconcile.Request{NamespacedName: root})
}

// readDriftPause checks whether the hub has paused drift repair. The pause expires by this cluster's clock, even if the
// hub is unreachable.
func (r *Reconciler) readDriftPause(ctx context.Context, pass *pass) *halt {
	if !pass.identity.Dispatched {
		return nil
	}
	observations := &corev1alpha1.ObservationList{}
	if err := r.spokeClient.List(ctx, observations, client.MatchingFields{byPausedComponent: pass.identity.Root.String()}); err != nil {
		return stop(condition.Verified, condition.ReasonUnknown, "The requests from the hub cannot be read: %v", err).retrying(err)
	}
	for i := range observations.Items {
		observation := &observations.Items[i]
		signed, err := r.identities.Question(observation) // the status of the Observation reports a refusal
		component, until, ok := hubrequest.PausedComponent(signed)
		if err == nil && ok && component == pass.identity.Root && until.After(pass.startTime) && observation.DeletionTimestamp.IsZero() {
			pass.keepsDrift = true
			pass.recheckIn(until.Sub(pass.startTime))
		}
	}
	return nil
}
