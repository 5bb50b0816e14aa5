package component

import (
	"context"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// retryJobs lets failed Jobs run again when a user requests a restart. It precedes detectChange, which acknowledges the request.
func (r *Reconciler) retryJobs(ctx context.Context, pass *pass) *halt {
	request := pass.component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if request == pass.component.Status.WorkflowRequest || !strings.HasPrefix(request, "restart/") {
		return nil
	}
	tracked, err := r.deliverer.Begin(ctx, pass.component, pass.identity)
	if err == nil {
		pass.lifecycle.retriesJobs, err = tracked.Runs.RetryFailed(ctx)
	}
	if err != nil {
		return stop(condition.Applied, condition.ReasonApplyFailed, "The failed Jobs cannot be restarted: %v", err).retrying(err)
	}
	return nil
}

// pruneRuns must follow every step that applies Jobs.
func pruneRuns(ctx context.Context, pass *pass) *halt {
	if pass.afterError != nil {
		return nil
	}
	return pass.applyHalt(pass.delivery.PruneRuns(ctx))
}
