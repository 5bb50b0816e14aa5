package workflowrun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/steps"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

const (
	// changeID is the same for all runs: the spec is immutable, and the identity of a step includes the UID of its run.
	changeID = "run"
	// leftoverRecheck is the retry interval for releasing the Job of an abandoned step.
	leftoverRecheck = 30 * time.Second
)

type reconciler struct {
	spokeClient client.Client
	accounts    *identity.Accounts
	engine      *engine.Engine
	clusterName string
	// cancel stops the background operations of a run.
	cancel   func(types.UID)
	recorder record.EventRecorder
	clock    clock.PassiveClock
	written  resourceversion.Written
}

// Reconcile runs the steps of a WorkflowRun that can run now.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	// 1. Read. A status that is older than our last write would repeat steps.
	object := &corev1alpha1.WorkflowRun{}
	if err := r.spokeClient.Get(ctx, request.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if r.written.AheadOf(object) || !object.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, nil
	}
	run, err := r.runOf(object)
	if err != nil {
		return reconcile.Result{}, reconcile.TerminalError(err)
	}
	// 2. Handle a request, and store its effect before any step runs under it.
	requested := object.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if requested != "" && requested != object.Status.WorkflowRequest {
		run = r.applyRequest(object, run, requested)
		if err := r.writeStatus(ctx, object, run, requested); err != nil {
			return reconcile.Result{}, err
		}
	}
	// 3. Run the steps and store their progress, even after an error.
	save := func(ctx context.Context, run workflow.Run) error {
		return r.writeStatus(ctx, object, run, object.Status.WorkflowRequest)
	}
	result, err := r.runSteps(ctx, object, run, save)
	if result.Run.ChangeID != "" {
		err = errors.Join(err, save(ctx, result.Run))
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	if result.RecheckAfter == 0 && len(result.Run.Leftover) > 0 {
		result.RecheckAfter = leftoverRecheck
	}
	return reconcile.Result{RequeueAfter: result.RecheckAfter}, nil
}

// runOf returns the stored run, or a new one. It does not replace a damaged one, because that would repeat its steps.
func (r *reconciler) runOf(object *corev1alpha1.WorkflowRun) (workflow.Run, error) {
	if object.Status.Run == nil {
		return workflow.Begin(nil, changeID, workflow.Standalone, metav1.NewTime(r.clock.Now())), nil
	}
	var run workflow.Run
	if err := json.Unmarshal(object.Status.Run.Raw, &run); err != nil {
		return run, fmt.Errorf("decoding status.run: %w; delete the WorkflowRun and create it again", err)
	}
	return run, nil
}

func (r *reconciler) applyRequest(object *corev1alpha1.WorkflowRun, run workflow.Run, requested string) workflow.Run {
	next, err := workflow.Act(run, requested, metav1.NewTime(r.clock.Now()))
	if err != nil {
		r.recorder.Eventf(object, corev1.EventTypeWarning, "WorkflowRequest", "Request %q cannot be applied: %v.", requested, err)
	} else if next.Phase == workflow.PhaseTerminated {
		r.cancel(object.UID)
	}
	return next
}

func (r *reconciler) runSteps(
	ctx context.Context, object *corev1alpha1.WorkflowRun, run workflow.Run, save func(context.Context, workflow.Run) error,
) (engine.Result, error) {
	actor, err := r.accounts.ServiceAccount(accountOf(object))
	if err != nil {
		return engine.Result{}, err
	}
	var stepContext workflow.Context
	if r.clusterName != "" {
		stepContext.Values = map[string]any{"cluster": r.clusterName}
	}
	return r.engine.Run(ctx, engine.Change{
		Component: workflow.Component{Namespace: object.Namespace, Name: object.Name, UID: object.UID},
		ID:        changeID, Kind: workflow.Standalone, Steps: object.Spec.Steps, Run: &run, Context: stepContext,
		Actions: actions{actor.Client}, Loader: steps.Installed{Reader: r.spokeClient},
		Client: actor.Client, Config: actor.Config, Save: save,
	})
}

func accountOf(object *corev1alpha1.WorkflowRun) types.NamespacedName {
	return types.NamespacedName{Namespace: object.Namespace, Name: cmp.Or(object.Spec.ServiceAccountName, "default")}
}
