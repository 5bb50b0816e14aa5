package component

import (
	"context"
	"path"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func (p *pass) checkpointIdentity() corev1alpha1.CheckpointIdentity {
	return corev1alpha1.CheckpointIdentity{
		Type: path.Base(p.component.Spec.Type), Dispatched: p.identity.Dispatched, ServiceAccountName: p.identity.Account.Name,
	}
}

// saveCheckpoint copies the current change to the tracker. A Component whose rendering does not depend on its history needs no checkpoint,
// and is spared the write.
func (p *pass) saveCheckpoint(ctx context.Context) error {
	var status corev1alpha1.ComponentStatus
	keepLifecycle(p, &status)
	if p.delivery == nil || status.Lifecycle == nil {
		return nil
	}
	if !p.lifecycle.hasWorkflow && status.Workflow == nil && !lifecycle.ReadsHistory(p.work) {
		return p.delivery.SaveCheckpoint(ctx, nil)
	}
	checkpoint := &corev1alpha1.Checkpoint{
		ComponentUID: p.component.UID, Identity: p.checkpointIdentity(), Lifecycle: status.Lifecycle, Workflow: status.Workflow,
	}
	if status.Lifecycle.Completed {
		if p.isCheckpointAhead() { // repeating the last steps has changed their times, and the status must be written first
			return nil
		}
		checkpoint.WorkflowRun = status.WorkflowRun
	}
	return p.delivery.SaveCheckpoint(ctx, checkpoint)
}

// isCheckpointAhead reports whether the completion of the current change reached the tracker, but not the status.
func (p *pass) isCheckpointAhead() bool {
	saved, stored := p.delivery.Checkpoint(), p.component.Status.Lifecycle
	return saved != nil && saved.Lifecycle != nil && saved.Lifecycle.ID == p.lifecycle.change.ID && saved.Lifecycle.Completed &&
		stored != nil && !stored.Completed
}

// checkpointStart records that a workflow starts. It leaves a checkpoint of the same change alone: after a crash, that can be ahead of the
// status, and reverting it would undo the progress of an agent that keeps crashing.
func (p *pass) checkpointStart(ctx context.Context) error {
	saved := p.delivery.Checkpoint()
	if saved != nil && saved.Lifecycle != nil && saved.Lifecycle.ID == p.lifecycle.change.ID && !p.lifecycle.restarted {
		return nil
	}
	return p.saveCheckpoint(ctx)
}

// resetCheckpoint records that the agent is about to drop the Component's history on purpose, so that it does not count as lost.
func (r *Reconciler) resetCheckpoint(ctx context.Context, pass *pass) error {
	tracked, err := r.deliverer.Begin(ctx, pass.component, pass.identity)
	if err != nil {
		return err
	}
	return tracked.SaveCheckpoint(ctx, &corev1alpha1.Checkpoint{ComponentUID: pass.component.UID, Identity: pass.checkpointIdentity()})
}

// restoredStatus is the Component's status with the history of checkpoint, if that has the same identity. Another identity's workflow state
// must not be acted on with this one's permissions.
func (p *pass) restoredStatus(checkpoint *corev1alpha1.Checkpoint) corev1alpha1.ComponentStatus {
	status := *p.component.Status.DeepCopy()
	// The annotation is restored with the Component, and a restart that it once requested must not run again.
	status.WorkflowRequest = p.component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if checkpoint != nil && checkpoint.Identity == p.checkpointIdentity() && status.Lifecycle == nil {
		checkpoint = checkpoint.DeepCopy()
		status.Lifecycle, status.Workflow, status.WorkflowRun = checkpoint.Lifecycle, checkpoint.Workflow, checkpoint.WorkflowRun
	}
	return status
}

// resume adopts the objects and Helm releases of an earlier Component of this name, and then stores status.
func (r *Reconciler) resume(ctx context.Context, pass *pass, tracked *delivery.Delivery, status corev1alpha1.ComponentStatus) error {
	if err := tracked.Adopt(ctx); err != nil {
		return err
	}
	err := helmrecord.Adopt(ctx, pass.identity.Actor.Client, r.hasher, pass.component, pass.identity.Account.Name == "")
	// An account without access to Secrets has no releases.
	if err != nil && (pass.identity.Account.Name == "" || !apierrors.IsForbidden(err)) {
		return err
	}
	if err := r.writeStatus(ctx, pass.component, status); err != nil {
		return err
	}
	pass.lifecycle.request, pass.lifecycle.run = status.WorkflowRequest, nil
	return r.loadWorkflow(ctx, pass).retry()
}

// restoreForRemoval lets a Component that is deleted before its status was restored run its delete workflow, which may make a backup.
func (r *Reconciler) restoreForRemoval(ctx context.Context, pass *pass) error {
	if pass.component.Status.Lifecycle != nil || pass.namespaceTerminating || pass.identity.Altered {
		return nil
	}
	tracked, err := r.deliverer.Begin(ctx, pass.component, pass.identity)
	if err != nil {
		return err
	}
	if status := pass.restoredStatus(tracked.Checkpoint()); status.Lifecycle != nil {
		return r.resume(ctx, pass, tracked, status)
	}
	return nil
}
