package component

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/trust"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// alteredRecheck is the requeue delay for a child Component whose spec differs from its parent's rendering. No event
// arrives if only the parent's tracker is updated.
const alteredRecheck = 10 * time.Second

// verify replaces the spec with the one that the hub signed, for the rest of the reconcile.
func (r *Reconciler) verify(ctx context.Context, pass *pass) *halt {
	spec, err := r.identities.Verify(ctx, pass.component)
	if errors.Is(err, trust.ErrUnowned) {
		return &halt{superseded: true}
	}
	if refusal := (*trust.Refusal)(nil); errors.As(err, &refusal) {
		halted := stop(condition.Verified, refusal.Reason, "Refused: %s; what was applied before keeps running", refusal.Message)
		halted.waits = refusal.Waits
		return halted
	}
	if err != nil {
		return stop(condition.Verified, condition.ReasonUnknown, "Whether the hub sent it cannot be determined: %v", err).retrying(err)
	}
	pass.component.Spec = spec
	return nil
}

// identify determines the identity that the Component acts as.
func (r *Reconciler) identify(ctx context.Context, pass *pass) *halt {
	found, err := r.identities.Find(ctx, pass.component, pass.read)
	if err != nil {
		return stop(condition.Verified, condition.ReasonUnknown, "Its origin cannot be determined: %v", err).retrying(err)
	}
	if found.Dispatched && found.Altered {
		halted := stop(condition.Verified, condition.ReasonAltered,
			"Its spec differs from what Component %s/%s rendered: waiting for that Component to write it again", found.Parent.Namespace, found.Parent.Name)
		halted.recheck = alteredRecheck
		return halted.waiting()
	}
	if pass.identity, err = r.identities.Act(pass.component, found); err == nil {
		err = r.dropUntrustedHistory(ctx, pass)
	}
	if errors.Is(err, errSuperseded) {
		return &halt{superseded: true}
	}
	if err != nil {
		return stop(condition.Verified, condition.ReasonUnknown, "%v", err).retrying(err)
	}
	return nil
}

// dropUntrustedHistory clears the lifecycle from before the Component was dispatched by the hub. The user who applied
// it could have forged that history, and workflows would act on it with the agent's permissions.
func (r *Reconciler) dropUntrustedHistory(ctx context.Context, pass *pass) error {
	last := pass.component.Status.Lifecycle
	if last == nil || last.Dispatched || !pass.identity.Dispatched {
		return nil
	}
	if err := r.resetCheckpoint(ctx, pass); err != nil {
		return err
	}
	status := pass.component.DeepCopy().Status
	status.Lifecycle, status.Workflow, status.WorkflowRun = nil, nil, nil
	return r.writeStatus(ctx, pass.component, status)
}

// identifyForRemoval is verify and identify for a deleted Component. In a terminating namespace the ServiceAccount can
// vanish at any time, so the agent acts as itself: it deletes only tracked objects, which that account created. An
// altered Component is also removed from its tracker alone. A dispatched Component that had a workflow waits until its
// signature is verified.
func (r *Reconciler) identifyForRemoval(ctx context.Context, pass *pass) error {
	refused := r.verify(ctx, pass)
	if err := refused.retry(); err != nil {
		return err
	}
	found, err := r.identities.Find(ctx, pass.component, pass.read)
	if err != nil {
		return err
	}
	found.Altered = found.Altered || refused != nil
	pass.identity = found
	if err := r.dropUntrustedHistory(ctx, pass); err != nil {
		return err
	}
	if pass.namespaceTerminating, err = r.isTerminating(ctx, pass.component.Namespace); err != nil {
		return err
	}
	if pass.namespaceTerminating {
		pass.identity.Actor = r.identities.Accounts.Agent()
		return nil
	}
	if refused != nil && found.Dispatched && pass.component.Status.WorkflowRun != nil && !isTerminateRequested(pass.component) {
		pass.isBlocked = true
		return fmt.Errorf("%s; %s", strings.TrimSuffix(refused.message, "."), howToTerminate(pass)) // the workflow may start with a backup
	}
	pass.identity, err = r.identities.Act(pass.component, found)
	return err
}

// isTerminateRequested reports whether a user asked to delete the Component without its workflow.
func isTerminateRequested(component *corev1alpha1.Component) bool {
	request := component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	return strings.HasPrefix(request, "terminate") && request != component.Status.WorkflowRequest || hubrequest.IsDeletionTerminated(component)
}

func (r *Reconciler) isTerminating(ctx context.Context, name string) (bool, error) {
	namespace := &corev1.Namespace{}
	if err := r.spokeReader.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil {
		return false, fmt.Errorf("reading namespace %s: %w", name, err)
	}
	return !namespace.DeletionTimestamp.IsZero(), nil
}
