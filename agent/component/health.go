package component

import (
	"context"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// podsGrace is how long a Component may progress before its pods are inspected. Most pods start within it.
	podsGrace = 10 * time.Second
	// podsRecheck is the poll interval for pods. They are not watched, because starting pods change often and would
	// trigger many reconciles.
	podsRecheck = 15 * time.Second
)

// assessHealth evaluates the Component's health and, if it is healthy, its exports.
func (r *Reconciler) assessHealth(ctx context.Context, pass *pass) *halt {
	var err error
	if pass.assessed, err = r.liveObjects(ctx, pass); err != nil {
		return stop(condition.Healthy, condition.ReasonHealthCheckFailed, "Health cannot be determined: %v", err).retrying(err)
	}
	for _, obj := range pass.assessed {
		if pass.rendering.Outdated(obj.Output.Name, obj.Live) {
			return stop(condition.Healthy, condition.ReasonRollingOut, "%s has changed since other outputs were rendered with it", object.KeyOf(obj.Live))
		}
	}
	verdict, err := health.Judge(ctx, pass.rendering, pass.work.Context, pass.assessed)
	if halted := exceeded(condition.Healthy, err); halted != nil {
		return halted
	}
	if err != nil {
		err = pass.redactError(err)
		return stop(condition.Healthy, condition.ReasonHealthCheckFailed, "Health cannot be evaluated: %v", err).retrying(retryable(err))
	}
	pass.recheckIn(verdict.RecheckAfter)
	r.explainByPods(ctx, pass, pass.assessed, &verdict)
	redactVerdict(&verdict, pass.resolved)
	pass.verdict = &verdict
	return nil
}

// liveObjects returns the applied objects, prepared for the health assessment.
func (r *Reconciler) liveObjects(ctx context.Context, pass *pass) ([]health.Object, error) {
	objects := make([]health.Object, 0, len(pass.delivery.States))
	for _, state := range pass.delivery.States {
		if state.Absent {
			continue
		}
		obj := health.Object{Output: state.Output, Disputed: state.Disputed, Unrepaired: state.Unrepaired}
		if state.Settled {
			obj.Live = state.Live
		}
		if err := r.inspector.Inspect(ctx, pass.rules, &obj); err != nil {
			return nil, err
		}
		objects = append(objects, obj)
	}
	return objects, nil
}

// explainByPods adds to a verdict why a pod does not start, once podsGrace has passed.
func (r *Reconciler) explainByPods(ctx context.Context, pass *pass, objects []health.Object, verdict *health.Verdict) {
	if verdict.Healthy || !health.HasPodsToExplain(objects) {
		return
	}
	if remaining := podsGrace - pass.progressingFor(); remaining > 0 {
		pass.recheckIn(remaining)
		return
	}
	pass.recheckIn(podsRecheck)
	problem, err := health.ExplainPods(ctx, r.spokeReader, objects)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Cannot determine why a workload is not ready", "problem", err.Error())
	}
	verdict.Message = strings.TrimSpace(verdict.Message + " " + problem)
}

// progressingFor returns how long the current generation has been progressing.
func (p *pass) progressingFor() time.Duration {
	if stalled := conditionOf(p.component.Status, condition.Stalled); stalled.Reason == condition.ReasonProgressDeadlineExceeded &&
		stalled.ObservedGeneration == p.component.Generation {
		return progressDeadline(p.component) + p.now.Sub(stalled.LastTransitionTime.Time)
	}
	last := conditionOf(p.component.Status, condition.Progressing)
	if last.Status != metav1.ConditionTrue || last.ObservedGeneration != p.component.Generation {
		return 0
	}
	return p.now.Sub(last.LastTransitionTime.Time)
}

// applyAfter applies the outputs of post traits once the Component is healthy. They stay if it becomes unhealthy, and
// are pruned with their trait. A failure does not affect health, since the Component's own objects are running.
func (r *Reconciler) applyAfter(ctx context.Context, pass *pass) *halt {
	if !pass.rendering.HasAfter() || !pass.verdict.Healthy {
		return nil
	}
	outputs, err := pass.rendering.After(ctx, health.AllLive(pass.work.Context, pass.assessed))
	if err == nil {
		err = pass.delivery.ApplyAfter(ctx, outputs)
	}
	if err != nil {
		pass.afterError = pass.redactError(err)
	}
	return nil
}
