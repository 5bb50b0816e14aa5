package order

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// transientError is a failed read from the hub. It is retried, and does not refuse the order.
type transientError struct{ error }

// Pin reads the currently published version of the ChangeWorkflow that an order references.
func Pin(ctx context.Context, hubReader client.Reader, facts gate.Facts) (changev1alpha1.PinnedWorkflow, error) {
	ref := facts.Order.Spec.Workflow
	if facts.Order.Spec.Automatic && facts.Order.Spec.Reverts != "" { // gate.Accept reuses the workflow of the failed order
		return changev1alpha1.PinnedWorkflow{}, nil
	}
	space := facts.Spaces[ref.Space]
	if space == nil {
		return changev1alpha1.PinnedWorkflow{}, fmt.Errorf("spec.workflow names Space %s, which does not exist", ref.Space)
	}
	if space.Spec.Workflow != nil {
		return pinDeclared(space, ref.Name)
	}
	latest := facts.Latest(space)
	if latest == nil {
		return changev1alpha1.PinnedWorkflow{}, fmt.Errorf("spec.workflow names Space %s, whose package has no published revision", ref.Space)
	}
	stored, err := contentstore.Read(ctx, hubReader, client.ObjectKey{Namespace: space.Namespace, Name: latest.Status.Resources})
	if err != nil {
		if !apierrors.IsNotFound(err) && !errors.As(err, new(contentstore.CorruptError)) {
			err = transientError{err}
		}
		return changev1alpha1.PinnedWorkflow{}, err
	}
	name, spec, err := workflow.Find(stored.Files, ref.Name)
	if err != nil {
		return changev1alpha1.PinnedWorkflow{}, fmt.Errorf("spec.workflow names Space %s: %w", ref.Space, err)
	}
	return changev1alpha1.PinnedWorkflow{Name: name, Contents: latest.Status.Resources, WorkflowSpec: *spec}, nil
}

// pinDeclared reads the workflow in a Space's spec. The workflow is named after the Space.
func pinDeclared(space *changev1alpha1.Space, name string) (changev1alpha1.PinnedWorkflow, error) {
	spec := workflow.Declared(space)
	if name != "" && name != space.Name {
		return changev1alpha1.PinnedWorkflow{}, fmt.Errorf("spec.workflow names ChangeWorkflow %s, but Space %s declares its workflow in its spec: omit the name", name, space.Name)
	}
	if problems := workflow.Check(spec); len(problems) > 0 {
		return changev1alpha1.PinnedWorkflow{}, fmt.Errorf("spec.workflow of Space %s: %s", space.Name, strings.Join(problems, "; "))
	}
	return changev1alpha1.PinnedWorkflow{Name: space.Name, WorkflowSpec: spec}, nil
}

// accept plans an order. A refused order reports the reason in its status, and is retried when a related object
// changes.
func (r *Reconciler) accept(ctx context.Context, facts gate.Facts) (ctrl.Result, error) {
	order := facts.Order
	pinned, err := Pin(ctx, r.hubReader, facts)
	var status *changev1alpha1.ChangeOrderStatus
	if err == nil {
		status, err = gate.Accept(facts, pinned)
	}
	if err == nil {
		err = r.buildVariants(ctx, facts, status)
	}
	next := order.DeepCopy()
	switch {
	case errors.As(err, new(transientError)):
		return ctrl.Result{}, err
	case err != nil:
		next = refuse(order, err)
	default:
		next.Status = *status
		if err := r.recordPlan(ctx, facts, next); err != nil {
			return ctrl.Result{}, err
		}
	}
	if _, err := r.writeStatus(ctx, order, next); err != nil {
		return owner.RequeueOnConflict(err)
	}
	if next.Status.Phase == changev1alpha1.PhaseRefused {
		return ctrl.Result{}, nil
	}
	return ctrl.Result{RequeueAfter: time.Millisecond}, nil
}
