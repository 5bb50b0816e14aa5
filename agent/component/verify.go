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

// alteredRecheck is how soon a Component is looked at again that is not what was rendered. No event tells it where not it but the
// tracker is written again.
const alteredRecheck = 10 * time.Second

// verify puts what the hub signed in the place of what the spec shows, for the rest of the pass.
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

// identify finds whose rights the Component is acted for with.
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
		err = r.disown(ctx, pass)
	}
	if errors.Is(err, errSuperseded) {
		return &halt{superseded: true}
	}
	if err != nil {
		return stop(condition.Verified, condition.ReasonUnknown, "%v", err).retrying(err)
	}
	return nil
}

// disown forgets what a Component went through before it was of the hub's making. Definitions and workflows go by that, and whoever had
// applied it may have made it up: they would act upon it with the agent's rights.
func (r *Reconciler) disown(ctx context.Context, pass *pass) error {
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

// identifyForRemoval is verify and identify for a Component that is being deleted. Its account goes with its namespace, in no order, and
// must not be waited for then: what the tracker holds was made with that account's rights, and nothing else is deleted. Of one that was
// altered, all that is left to do follows from the tracker as well. One that had a workflow waits until what the hub signed is verified.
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
	if err := r.disown(ctx, pass); err != nil {
		return err
	}
	if pass.namespaceGoes, err = r.isTerminating(ctx, pass.component.Namespace); err != nil {
		return err
	}
	if pass.namespaceGoes {
		pass.identity.Actor = r.identities.Accounts.Agent()
		return nil
	}
	if refused != nil && found.Dispatched && pass.component.Status.WorkflowRun != nil && !asksToTerminate(pass.component) {
		pass.isBlocked = true
		return fmt.Errorf("%s; %s", strings.TrimSuffix(refused.message, "."), howToTerminate(pass)) // it may begin with a backup
	}
	pass.identity, err = r.identities.Act(pass.component, found)
	return err
}

// asksToTerminate tells whether a person wants the Component to be deleted without its workflow, which nothing is known of.
func asksToTerminate(component *corev1alpha1.Component) bool {
	asked := component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	return strings.HasPrefix(asked, "terminate") && asked != component.Status.WorkflowRequest || hubrequest.IsDeletionTerminated(component)
}

func (r *Reconciler) isTerminating(ctx context.Context, name string) (bool, error) {
	namespace := &corev1.Namespace{}
	if err := r.spokeReader.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil {
		return false, fmt.Errorf("reading namespace %s: %w", name, err)
	}
	return !namespace.DeletionTimestamp.IsZero(), nil
}
