package operations

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// MaxDriftPause is the maximum lifetime of a WorkflowRequest.
const MaxDriftPause = 24 * time.Hour

// RequestKind is the kind of WorkflowRequests.
var RequestKind = kinds.Kind{GroupVersionKind: corev1alpha1.GroupVersion.WithKind("WorkflowRequest")}

// PauseWithDrift is like Pause, but also pauses drift repair for a duration on the given clusters, or on all. It
// returns once every available cluster has confirmed. The outcome is Offline if unreachable clusters remain.
func (o Operator) PauseWithDrift(ctx context.Context, subject Subject, duration time.Duration, clusters []string) (rollouts.Outcome, error) {
	if duration < time.Second || duration > MaxDriftPause {
		return "", errors.New("drift repair can be paused for 1s to 24h")
	}
	target, err := subject.FindOwner(ctx, o.Client, o.Namespace)
	if err != nil {
		return "", err
	}
	user, err := o.hubFor(o.Namespace).User(ctx)
	if err != nil {
		return "", err
	}
	requests, err := planDriftPause(target.Applications, user, duration, clusters)
	if err != nil {
		return "", fmt.Errorf("pausing the drift repair of %s: %w", subject.Name, err)
	}
	if err := o.pauseTarget(ctx, target); err != nil {
		return "", err
	}
	for _, request := range requests {
		if err := o.Client.Create(ctx, request); err != nil {
			return "", fmt.Errorf("pausing the drift repair of Application %s: %w", request.Spec.Application, err)
		}
	}
	outcome, failures := rollouts.Healthy, []error(nil)
	for _, request := range requests {
		answered, err := await(ctx, o.Client, RequestKind, request, isAnswered)
		if answered == nil || answered.Status.ObservedGeneration != answered.Generation {
			return "", err
		}
		isOffline, err := o.reportDriftPause(answered)
		if failures = append(failures, err); isOffline {
			outcome = rollouts.Offline
		}
	}
	if err := errors.Join(failures...); err != nil {
		return rollouts.Failed, err
	}
	return outcome, nil
}

// planDriftPause returns a request for each Application that is on any of the clusters.
func planDriftPause(apps []corev1alpha1.Application, user string, duration time.Duration, clusters []string) ([]*corev1alpha1.WorkflowRequest, error) {
	var requests []*corev1alpha1.WorkflowRequest
	named, found := sets.New(clusters...), sets.New[string]()
	for i := range apps {
		app, reached := &apps[i], named // without a summary, the hub checks the names
		if groups, err := deliveries.Of(app); err == nil {
			reached = sets.New[string]()
			for _, group := range groups {
				reached.Insert(group.Clusters...)
			}
			if len(reached) == 0 {
				continue
			}
		}
		spec := corev1alpha1.WorkflowRequestSpec{
			Application: app.Name, ApplicationUID: app.UID, Action: corev1alpha1.ActionPauseDriftRepair, RequestedBy: user, TimeoutSeconds: int32(duration / time.Second),
			Clusters: sets.List(named.Intersection(reached)),
		}
		if found.Insert(spec.Clusters...); len(named) == 0 || len(spec.Clusters) > 0 {
			prefix := strings.TrimRight(app.Name[:min(len(app.Name), 40)], ".-") + "-drift-"
			requests = append(requests, &corev1alpha1.WorkflowRequest{ObjectMeta: metav1.ObjectMeta{Namespace: app.Namespace, GenerateName: prefix}, Spec: spec})
		}
	}
	if unknown := named.Difference(found); len(unknown) > 0 {
		return nil, fmt.Errorf("it is not deployed on %s", strings.Join(sets.List(unknown), ", "))
	}
	if len(requests) == 0 {
		return nil, errors.New("it has no Application on any cluster")
	}
	return requests, nil
}

func isAnswered(request *corev1alpha1.WorkflowRequest) bool {
	return request.Status.ObservedGeneration == request.Generation && !slices.ContainsFunc(request.Status.Targets, func(target corev1alpha1.WorkflowRequestTarget) bool {
		return target.Result == corev1alpha1.RequestPending && !target.Unreachable
	})
}

// reportDriftPause prints where the pause is in effect. The error names the available clusters that still repair drift.
func (o Operator) reportDriftPause(request *corev1alpha1.WorkflowRequest) (isOffline bool, err error) {
	name := request.Spec.Application
	if ready := meta.FindStatusCondition(request.Status.Conditions, condition.Ready); ready != nil && ready.Reason == condition.ReasonRequestRefused {
		return false, fmt.Errorf("drift repair of Application %s is not paused: %s", name, ready.Message)
	}
	if len(request.Status.Targets) == 0 {
		return false, fmt.Errorf("drift repair of Application %s is not paused: it is on no cluster", name)
	}
	paused, offline, failed, message := sets.New[string](), sets.New[string](), sets.New[string](), ""
	for _, target := range request.Status.Targets {
		switch {
		case target.Result == corev1alpha1.RequestRunning || target.Result == corev1alpha1.RequestSucceeded:
			paused.Insert(target.Cluster)
		case target.Result == corev1alpha1.RequestNotApplicable: // the Component is deleted
		case target.Unreachable:
			offline.Insert(target.Cluster)
		default:
			if failed.Insert(target.Cluster); message == "" {
				message = target.Message
			}
		}
	}
	if paused = paused.Difference(failed).Difference(offline); len(paused) > 0 {
		o.reportf("Drift repair of Application %s is paused on %s until %s", name, rollout.Quoted(sets.List(paused)), action.Expiry(request).UTC().Format(time.RFC3339))
	}
	if len(offline) > 0 {
		o.reportf("Drift repair of Application %s continues on unavailable clusters until they return: %s", name, rollout.Quoted(sets.List(offline)))
	}
	if len(failed) > 0 {
		if message == "" {
			message = "there is no answer yet, see WorkflowRequest " + request.Name
		}
		err = fmt.Errorf("drift repair of Application %s is not paused on %s: %s", name, rollout.Quoted(sets.List(failed)), message)
	}
	return len(offline) > 0, err
}

// resumeDriftRepair deletes the open requests, which withdraws them from the clusters.
func (o Operator) resumeDriftRepair(ctx context.Context, target *Target) error {
	byNamespace := map[string]*corev1alpha1.WorkflowRequestList{}
	for i := range target.Applications {
		app := &target.Applications[i]
		if byNamespace[app.Namespace] == nil {
			byNamespace[app.Namespace] = &corev1alpha1.WorkflowRequestList{}
			// Listing requests may be forbidden on an older hub or with a custom role.
			if err := o.Client.List(ctx, byNamespace[app.Namespace], client.InNamespace(app.Namespace)); err != nil && app.Status.DriftPause != nil {
				return fmt.Errorf("resuming the drift repair of Application %s: %w", app.Name, err)
			} else if err != nil {
				delete(byNamespace, app.Namespace)
				continue
			}
		}
		wasPaused := false
		for _, request := range byNamespace[app.Namespace].Items {
			if !action.PausesDriftRepair(&request, app) {
				continue
			}
			if err := o.Client.Delete(ctx, &request); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("resuming the drift repair of Application %s: %w", app.Name, err)
			}
			wasPaused = true
		}
		if wasPaused {
			o.reportf("Drift repair of Application %s is resumed, and overwrites manual changes", app.Name)
		}
	}
	return nil
}
