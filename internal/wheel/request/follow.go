package request

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/operations"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// hubGrace is how long to wait for the hub after a request expires.
	hubGrace = 30 * time.Second
	// statusTimeout limits the wait for the Application's status to show a result. OCM's work agent may be polling.
	statusTimeout = 90 * time.Second
)

// follow updates request until it has ended, or only unreachable clusters are left.
func (r Request) follow(ctx context.Context, request *corev1alpha1.WorkflowRequest) error {
	timeoutCtx, cancel := context.WithTimeout(ctx, r.Timeout+hubGrace)
	defer cancel()
	errDone, reported := errors.New("done"), lru.New(4*corev1alpha1.MaxRequestTargets)
	err := kinds.Follow(timeoutCtx, operations.RequestKind, r.Hub, client.ObjectKeyFromObject(request), func(current *corev1alpha1.WorkflowRequest) error {
		*request = *current
		for _, target := range request.Status.Targets {
			line := fmt.Sprintf("%s on %s: %s", target.Component, target.Cluster, describe(target))
			if _, known := reported.Get(line); !known && (target.Result != corev1alpha1.RequestSent || target.Message != "") {
				reported.Add(line, true)
				r.Report(line)
			}
		}
		if request.Status.ObservedGeneration == request.Generation && !slices.ContainsFunc(request.Status.Targets, isInProgress) {
			return errDone
		}
		return nil
	})
	switch ready := meta.FindStatusCondition(request.Status.Conditions, condition.Ready); {
	case !errors.Is(err, errDone) && timeoutCtx.Err() != nil && ctx.Err() == nil:
		return fmt.Errorf("the hub has not completed WorkflowRequest %s within %s: check that its manager is running", request.Name, r.Timeout)
	case !errors.Is(err, errDone):
		return fmt.Errorf("following WorkflowRequest %s, which stays valid until it times out or is deleted: %w", request.Name, errors.Join(err, timeoutCtx.Err()))
	case ready != nil && ready.Reason == condition.ReasonRequestRefused:
		return fmt.Errorf("the hub refused WorkflowRequest %s: %s", request.Name, ready.Message)
	}
	if r.Action == corev1alpha1.ActionRetry {
		r.awaitStatus(ctx, request)
	}
	return nil
}

func isInProgress(target corev1alpha1.WorkflowRequestTarget) bool {
	return !target.Result.IsFinal() && !target.Unreachable
}

var resultWords = map[corev1alpha1.RequestResult]string{
	corev1alpha1.RequestPending: "waiting for the cluster", corev1alpha1.RequestSent: "waiting for the cluster", corev1alpha1.RequestRunning: "in progress",
	corev1alpha1.RequestSucceeded: "done", corev1alpha1.RequestFailed: "failed", corev1alpha1.RequestNotApplicable: "nothing to do",
	corev1alpha1.RequestRefused: "refused", corev1alpha1.RequestExpired: "expired",
}

func describe(target corev1alpha1.WorkflowRequestTarget) string {
	word, known := resultWords[target.Result]
	if !known { // from a newer hub
		word = string(target.Result)
	}
	return strings.TrimSuffix(word+": "+target.Message, ": ")
}

// awaitStatus waits until the Application no longer reports the failures that a retry has fixed. Otherwise the next command of a script,
// such as wheel rollout status, could still fail for them.
func (r Request) awaitStatus(ctx context.Context, request *corev1alpha1.WorkflowRequest) {
	isRecovered := func(component, cluster string) bool {
		return slices.ContainsFunc(request.Status.Targets, func(target corev1alpha1.WorkflowRequestTarget) bool {
			return target.Result == corev1alpha1.RequestSucceeded && target.Component == component && target.Cluster == cluster
		})
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	key := client.ObjectKey{Namespace: request.Namespace, Name: request.Spec.Application}
	err := rollouts.Follow(ctx, r.Hub, key, func(event watch.EventType, app *corev1alpha1.Application) (bool, error) {
		return event == watch.Deleted || !slices.ContainsFunc(app.Status.AwaitingAction, func(waiting corev1alpha1.AwaitingClusters) bool {
			return action.IsFailure(waiting.Reason) && slices.ContainsFunc(waiting.Clusters, func(cluster string) bool { return isRecovered(waiting.FullName, cluster) })
		}) && !slices.ContainsFunc(app.Status.UnhealthyComponents, func(feedback corev1alpha1.ComponentReading) bool {
			return feedback.Reason == condition.ReasonProgressDeadlineExceeded && isRecovered(application.ComponentName(app, feedback.Component), feedback.Cluster)
		}), nil
	})
	if err != nil {
		r.Report(fmt.Sprintf("Warning: the status of Application %s does not show the result yet: %v", key.Name, err))
	}
}

// tally counts the targets of all requests.
type tally struct {
	succeeded, failed, unreachable int
	// expires is the expiry time of the requests for unreachable clusters.
	expires time.Time
}

func (t *tally) add(request *corev1alpha1.WorkflowRequest) {
	for _, target := range request.Status.Targets {
		switch {
		case target.Result == corev1alpha1.RequestSucceeded:
			t.succeeded++
		case !target.Result.IsFinal():
			t.unreachable++
			t.expires = action.Expiry(request)
		case target.Result != corev1alpha1.RequestNotApplicable:
			t.failed++
		}
	}
}

func (r Request) summarize(total tally, apps []corev1alpha1.Application) (rollouts.Outcome, error) {
	word := action.Word(r.Action)
	if total.unreachable > 0 {
		r.Report(fmt.Sprintf("The request stays open for %s on unavailable clusters until %s", condition.Count(total.unreachable, "Component"), total.expires.UTC().Format(time.RFC3339)))
	}
	switch {
	case total.failed > 0:
		return rollouts.Failed, fmt.Errorf("the request to %s did not succeed for %d of %s", word, total.failed, condition.Count(total.failed+total.succeeded+total.unreachable, "Component"))
	case total.unreachable > 0:
		return rollouts.Offline, nil
	case total.succeeded > 0:
		r.Report(fmt.Sprintf("The request to %s succeeded for %s", word, condition.Count(total.succeeded, "Component")))
		return rollouts.Healthy, nil
	}
	for _, app := range apps {
		if rollback := app.Status.Rollback; rollback != nil {
			return rollouts.Failed, fmt.Errorf("there is nothing to %s: revision %d of Application %s was rolled back; deliver a change, or turn off onFailure to try it again",
				word, rollback.FromRevision, app.Name)
		}
	}
	return rollouts.Failed, fmt.Errorf("there is nothing to %s", word)
}
