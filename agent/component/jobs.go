package component

import (
	"context"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// retryJobs lets failed Jobs run again when a user requests a restart. It precedes compare, which acknowledges the request.
func (r *Reconciler) retryJobs(ctx context.Context, pass *pass) *halt {
	asked := pass.component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if asked == pass.component.Status.WorkflowRequest || !strings.HasPrefix(asked, "restart/") {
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

// pruneRuns must follow everything that has Jobs.
func pruneRuns(ctx context.Context, pass *pass) *halt {
	if pass.afterError != nil {
		return nil
	}
	return pass.notApplied(pass.delivery.PruneRuns(ctx))
}
