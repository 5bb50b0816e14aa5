package rollouts

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Follow watches an Application until done returns true or an error. If the Application does not exist, done receives
// watch.Deleted and nil.
func Follow(ctx context.Context, hubClient client.WithWatch, key client.ObjectKey, done func(watch.EventType, *corev1alpha1.Application) (bool, error)) error {
	options := func(o metav1.ListOptions) *client.ListOptions {
		return &client.ListOptions{Namespace: key.Namespace, FieldSelector: fields.OneTermEqualSelector("metadata.name", key.Name), Raw: &o}
	}
	source := &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list := &corev1alpha1.ApplicationList{}
			return list, hubClient.List(ctx, list, options(o))
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			return hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, options(o))
		},
	}
	// The watch may start from the API server's cache, which can predate a recent edit.
	live := &corev1alpha1.Application{}
	if err := hubClient.Get(ctx, key, live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading Application %s: %w", key, err)
	}
	gone := func(store cache.Store) (bool, error) {
		if len(store.List()) > 0 {
			return false, nil
		}
		return done(watch.Deleted, nil)
	}
	_, err := watchtools.UntilWithSync(ctx, source, &corev1alpha1.Application{}, gone, func(event watch.Event) (bool, error) {
		app, ok := event.Object.(*corev1alpha1.Application)
		if !ok {
			return false, fmt.Errorf("watching Application %s: unexpected %T", key, event.Object)
		}
		if app.UID == live.UID && app.Generation < live.Generation {
			return false, nil
		}
		return done(event.Type, app)
	})
	return err
}

// Outcome is how a rollout ended.
type Outcome string

// Outcomes. The zero value means that the rollout is in progress.
const (
	Healthy Outcome = "Healthy"
	Failed  Outcome = "Failed"
	// Offline means that only unreachable clusters are pending.
	Offline Outcome = "Offline"
)

// Await follows a rollout to its end, and calls report with each new message.
func Await(ctx context.Context, hubClient client.WithWatch, key client.ObjectKey, report func(string)) (Outcome, error) {
	last, reported := "", lru.New(100) // the cause of a step that retries alternates between a few messages
	return Watch(ctx, hubClient, key, func(state State) {
		for _, detail := range state.Details {
			if _, known := reported.Get(detail); !known {
				reported.Add(detail, true)
				report(detail)
			}
		}
		if message := terminal.Clean(state.Message); message != last {
			report(message)
			last = message
		}
	})
}

// State is one observation of a rollout.
type State struct {
	// Outcome is empty while the rollout continues.
	Outcome Outcome
	// Message describes the rollout in full.
	Message string
	// IsRoutine is true if the rollout is healthy or progressing normally, so the counts suffice.
	IsRoutine bool
	// Healthy of Clusters have the latest spec. Both are zero until the hub has processed it.
	Healthy, Clusters int32
	// Details are the causes that clusters report, and warnings.
	Details []string
}

// Watch passes each state of a rollout to observe, until it ends.
func Watch(ctx context.Context, hubClient client.WithWatch, key client.ObjectKey, observe func(State)) (Outcome, error) {
	var state State
	err := Follow(ctx, hubClient, key, func(event watch.EventType, app *corev1alpha1.Application) (bool, error) {
		if event == watch.Deleted {
			return false, fmt.Errorf("there is no Application %s", key)
		}
		state = stateOf(app)
		observe(state)
		return state.Outcome != "", nil
	})
	return state.Outcome, err
}

func stateOf(app *corev1alpha1.Application) State {
	state := State{Details: append(causesOf(app), removalOf(app)...)}
	state.Outcome, state.Message = outcomeOf(app)
	rolledOut := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut)
	switch {
	case app.Spec.Retirement != nil, state.Outcome == Failed, state.Outcome == Offline:
	case app.Status.ObservedGeneration != app.Generation || rolledOut == nil:
		state.IsRoutine = true
	case app.Status.Rollout != nil:
		state.IsRoutine = slices.Contains([]string{condition.ReasonReady, condition.ReasonProgressing, condition.ReasonWaiting}, rolledOut.Reason)
		state.Healthy, state.Clusters = app.Status.Rollout.Healthy, app.Status.Counts.Clusters
	}
	return state
}

// causesOf returns a line for each distinct cause that clusters report for the current generation, and for each wait for an action.
func causesOf(app *corev1alpha1.Application) []string {
	if app.Status.AcceptedGeneration != app.Generation {
		return nil
	}
	var lines []string
	seen := map[[2]string]bool{}
	for _, feedback := range app.Status.UnhealthyComponents {
		if key := [2]string{feedback.Component, feedback.Cause}; feedback.Cause != "" && !seen[key] {
			seen[key] = true
			lines = append(lines, terminal.Clean(fmt.Sprintf("%s on %s: %s", feedback.Component, feedback.Cluster, feedback.Cause)))
		}
	}
	for _, waiting := range app.Status.AwaitingAction {
		lines = append(lines, terminal.Clean(action.Describe(waiting)))
	}
	return lines
}

// removalOf returns a line about the clusters that are about to lose the Application, if there are any.
func removalOf(app *corev1alpha1.Application) []string {
	removing := meta.FindStatusCondition(app.Status.Conditions, condition.Removing)
	if removing == nil || removing.ObservedGeneration != app.Generation {
		return nil
	}
	return []string{terminal.Clean("Warning: " + removing.Message)}
}

// outcomeOf returns the outcome of an Application's rollout, and a message.
func outcomeOf(app *corev1alpha1.Application) (Outcome, string) {
	accepted := meta.FindStatusCondition(app.Status.Conditions, condition.Accepted)
	rolledOut := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut)
	removing := meta.FindStatusCondition(app.Status.Conditions, condition.Removing)
	switch {
	case app.Spec.Retirement != nil && app.Status.ObservedGeneration == app.Generation:
		return retirementOutcome(app, removing)
	case app.DeletionTimestamp != nil:
		return Failed, "the Application is being deleted"
	case app.Status.ObservedGeneration != app.Generation || accepted == nil:
		return "", "waits for the hub to process the newest spec"
	case accepted.Status != metav1.ConditionTrue:
		return Failed, "the spec is refused: " + accepted.Message
	case rolledOut == nil:
		return "", "waits for the hub to begin"
	case needsConfirmation(removing) && rolledOut.Status != metav1.ConditionFalse:
		return Failed, rolledOut.Message + "; the removal from other clusters needs confirmation"
	case rolledOut.Status == metav1.ConditionTrue:
		return Healthy, rolledOut.Message
	}
	switch reasonClass := class.Of(rolledOut.Reason); {
	case rolledOut.Reason == condition.ReasonNoClusters:
		message := rolledOut.Message
		if placed := meta.FindStatusCondition(app.Status.Conditions, condition.Placed); placed != nil && placed.Status != metav1.ConditionTrue {
			message = placed.Message
		}
		if app.Spec.Placement.PlacementRef != nil { // a new Placement takes a moment to decide
			return "", message
		}
		return Failed, message
	case reasonClass.NeedsAttention():
		return Failed, rolledOut.Message
	case reasonClass == class.Offline:
		return Offline, rolledOut.Message
	}
	return "", rolledOut.Message
}

func needsConfirmation(removing *metav1.Condition) bool {
	return removing != nil && removing.Reason == condition.ReasonConfirmationRequired
}

// retirementOutcome is outcomeOf for an Application that is leaving all of its clusters.
func retirementOutcome(app *corev1alpha1.Application, removing *metav1.Condition) (Outcome, string) {
	switch counts := app.Status.Counts; {
	case needsConfirmation(removing):
		return Failed, "the Application is no longer released, and its removal needs confirmation"
	case counts.Leaving > 0:
		return "", "the Application is no longer released, and is still on " + condition.Count(int(counts.Leaving), "cluster")
	case counts.Retained > 0:
		return Offline, "the Application is no longer released, and is still on clusters that are unavailable"
	}
	return Healthy, "the Application is no longer released, and is on no cluster"
}
