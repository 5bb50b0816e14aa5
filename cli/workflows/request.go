package workflows

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Request is a user operation on a workflow.
type Request struct {
	// Verb is suspend, resume, restart, skip or terminate.
	Verb string
	// Step to restart from; empty means the first one.
	Step string
}

const pollInterval = 100 * time.Millisecond

// Ask sends a request to a Component's workflow, waits until the agent has handled it, and returns the Workflow
// condition. The request is an annotation: only the agent writes workflow state, so a client's stale copy cannot undo a
// step.
func Ask(ctx context.Context, spokeClient client.Client, key client.ObjectKey, request Request) (metav1.Condition, error) {
	component := &corev1alpha1.Component{}
	if err := spokeClient.Get(ctx, key, component); err != nil {
		return metav1.Condition{}, fmt.Errorf("reading Component %s: %w", key, err)
	}
	if err := request.check(component); err != nil && !request.retriesJobs(ctx, spokeClient, component) {
		return metav1.Condition{}, fmt.Errorf("the workflow of Component %s: %w", key, err)
	}
	value := request.value()
	gone, err := send(ctx, spokeClient, "Component", component, value, func() bool {
		return component.Status.WorkflowRequest == value && !hasLostStatus(component)
	})
	if err != nil {
		return metav1.Condition{}, err
	}
	if gone {
		return metav1.Condition{Message: "The Component is gone."}, nil
	}
	if found := meta.FindStatusCondition(component.Status.Conditions, condition.Workflow); found != nil {
		return *found, nil
	}
	return metav1.Condition{}, nil
}

// send writes a request, and reads object until the agent has answered or the object is gone.
func send(ctx context.Context, spokeClient client.Client, kind string, object client.Object, value string, answered func() bool) (gone bool, err error) {
	key, before := client.ObjectKeyFromObject(object), object.DeepCopyObject().(client.Object)
	object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{corev1alpha1.WorkflowRequestAnnotation: value}))
	if err := spokeClient.Patch(ctx, object, client.MergeFrom(before)); err != nil {
		return false, fmt.Errorf("writing the request to %s %s: %w", kind, key, err)
	}
	err = wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		err := spokeClient.Get(ctx, key, object)
		gone = client.IgnoreNotFound(err) == nil && err != nil
		return gone || answered(), client.IgnoreNotFound(err)
	})
	if err != nil {
		return false, fmt.Errorf("waiting for the agent to handle the request to %s %s: %w; is it running?", kind, key, err)
	}
	return gone, nil
}

// value returns the annotation value, with a random suffix that makes it unique.
func (r Request) value() string {
	id := make([]byte, 6)
	_, _ = rand.Read(id) // never fails
	if r.Step != "" {
		return r.Verb + ":" + r.Step + "/" + hex.EncodeToString(id)
	}
	return r.Verb + "/" + hex.EncodeToString(id)
}

// check rejects requests that the agent would reject.
func (r Request) check(component *corev1alpha1.Component) error {
	if hasLostStatus(component) {
		if r.Verb != "skip" && r.Verb != "restart" || r.Step != "" {
			return errors.New("its status was lost: use skip, or restart without --step")
		}
		return nil
	}
	if r.Verb == "skip" {
		return fmt.Errorf("only a workflow with reason %s can be skipped: use resume, restart or terminate", condition.ReasonStatusLost)
	}
	run, err := runOf(component)
	if err != nil {
		return err
	}
	switch r.Verb {
	case "suspend":
		_, err = workflow.Suspend(*run)
	case "resume":
		_, err = workflow.Resume(*run, metav1.Now())
	case "terminate":
		if component.DeletionTimestamp.IsZero() { // a failed or unstarted workflow can still block a deletion
			_, err = workflow.Terminate(*run, metav1.Now())
		}
	case "restart":
		if r.Step != "" {
			_, err = workflow.RestartFrom(*run, r.Step)
		}
	}
	return err
}

// retriesJobs reports whether the request runs failed Jobs again, which needs no workflow.
func (r Request) retriesJobs(ctx context.Context, spokeClient client.Client, component *corev1alpha1.Component) bool {
	if r != (Request{Verb: "restart"}) {
		return false
	}
	ledger, _ := tracker.Read(ctx, spokeClient, object.OwnerFor(component)) // if it is unreadable, the error from check applies
	return slices.ContainsFunc(ledger.Jobs(), func(run corev1alpha1.JobRun) bool { return run.Result == corev1alpha1.JobFailed })
}

func hasLostStatus(component *corev1alpha1.Component) bool {
	found := meta.FindStatusCondition(component.Status.Conditions, condition.Workflow)
	return found != nil && found.Reason == condition.ReasonStatusLost
}

// runOf returns the latest run of a Component's workflow.
func runOf(component *corev1alpha1.Component) (*workflow.Run, error) {
	if component.Status.WorkflowRun == nil {
		return nil, fmt.Errorf("no workflow has begun: its definition has none, or its change has not begun")
	}
	run := &workflow.Run{}
	if err := json.Unmarshal(component.Status.WorkflowRun.Raw, run); err != nil {
		return nil, fmt.Errorf("decoding status.workflowRun: %w", err)
	}
	return run, nil
}
