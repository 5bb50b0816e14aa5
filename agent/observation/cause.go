package observation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/podstatus"
)

// maxNesting limits how many nested Components a cause is followed through. Labels, which anyone can set, may form a cycle.
const maxNesting = 8

// Pods are read instead of watched, and only while the hub asks.
const (
	podsRecheck = 15 * time.Second
	maxPods     = 20
)

// cause explains why a revision of a Component is unhealthy. There is no answer while the cluster runs another
// revision.
func (r *Reconciler) cause(ctx context.Context, observation types.NamespacedName, query *corev1alpha1.ObservedComponent) (queryResult, error) {
	if query == nil {
		return queryResult{}, errors.New("it names no Component")
	}
	component, err := r.getAndWatchComponent(ctx, observation, types.NamespacedName{Namespace: query.Namespace, Name: query.Name})
	if err != nil || component.Spec.Revision != query.Revision {
		return queryResult{}, client.IgnoreNotFound(err)
	}
	message := whyNotReady(component)
	for range maxNesting {
		child, err := r.blamedChild(ctx, observation, component)
		if client.IgnoreNotFound(err) != nil {
			return queryResult{}, err
		}
		if child == nil || whyNotReady(child) == "" {
			break
		}
		component, message = child, fmt.Sprintf("Nested Component %s: %s", child.Name, whyNotReady(child))
	}
	result := queryResult{cannotApply: cannotApply(component), awaitedAction: hubrequest.Reason(component)}
	if job := blamedJob(component); job.Name != "" {
		message, result.recheck = message+" "+r.explainJob(ctx, job.Namespace, job.Name), podsRecheck
	}
	result.cause = diagnosis.Bound(diagnosis.Redact(message))
	return result, nil
}

// cannotApply reports whether the last attempt to render or apply a Component has failed. That includes the steps of its workflow, such as
// the upgrade of a Helm release.
func cannotApply(component *corev1alpha1.Component) bool {
	if whyNotReady(component) == "" {
		return false
	}
	switch meta.FindStatusCondition(component.Status.Conditions, condition.Ready).Reason {
	case condition.ReasonApplyFailed, condition.ReasonOwnedByAnother, condition.ReasonRenderFailed, condition.ReasonInvalidProperties,
		condition.ReasonDefinitionInvalid, condition.ReasonDefinitionNotFound, condition.ReasonCompositionRefused, condition.ReasonEvaluationExceeded,
		condition.ReasonUnresolved, condition.ReasonWorkflowFailed:
		return true
	}
	return slices.ContainsFunc(blamedSteps(component), func(step workflow.StepStatus) bool { return step.Failures > 0 })
}

// explainJob describes a pod of the Job that is not running, or returns "". It omits the pod's message, which may
// contain Secret values.
func (r *Reconciler) explainJob(ctx context.Context, namespace, job string) string {
	pods := &corev1.PodList{}
	if err := r.spokeReader.List(ctx, pods, client.InNamespace(namespace), client.MatchingLabels{batchv1.JobNameLabel: job}, client.Limit(maxPods)); err != nil {
		return fmt.Sprintf("Its pods cannot be read: %v.", err)
	}
	for i := range pods.Items {
		if state, reason, _ := podstatus.Of(&pods.Items[i]); state != status.CurrentStatus && reason != "" {
			return fmt.Sprintf("Pod %s: %s.", pods.Items[i].Name, reason)
		}
	}
	return ""
}

// getAndWatchComponent reads a Component and enqueues the Observation on later changes to it.
func (r *Reconciler) getAndWatchComponent(ctx context.Context, observation, key types.NamespacedName) (*corev1alpha1.Component, error) {
	if err := r.watches.add(observation, reference{kind: versions.Component, key: key}); err != nil {
		return nil, err
	}
	component := &corev1alpha1.Component{}
	return component, r.spokeClient.Get(ctx, key, component)
}

// blamedSteps returns the steps that have not succeeded, if the workflow is why a Component is not ready.
func blamedSteps(component *corev1alpha1.Component) []workflow.StepStatus {
	ready := meta.FindStatusCondition(component.Status.Conditions, condition.Ready)
	workflowCondition := meta.FindStatusCondition(component.Status.Conditions, condition.Workflow)
	if whyNotReady(component) == "" || workflowCondition == nil || workflowCondition.Status == metav1.ConditionTrue ||
		workflowCondition.Reason != ready.Reason && component.Status.DeletionStage != corev1alpha1.DeletionWorkflow {
		return nil
	}
	var run workflow.Run
	if err := json.Unmarshal(corev1alpha1.Raw(component.Status.WorkflowRun), &run); err != nil {
		return nil // the Component's own conditions report that
	}
	return slices.DeleteFunc(run.Steps, func(step workflow.StepStatus) bool {
		return step.Phase != workflow.StepRunning && step.Phase != workflow.StepFailed
	})
}

// blamedJob returns the key of the Job that a Component's workflow waits for or has failed with, or an empty one.
func blamedJob(component *corev1alpha1.Component) types.NamespacedName {
	for _, step := range blamedSteps(component) {
		if step.Type == workflow.TypeRunJob {
			return workflow.Component{Namespace: component.Namespace, Name: component.Name, UID: component.UID}.JobKey(step.JobID())
		}
	}
	return types.NamespacedName{}
}

// waitsForOutputs reports whether a Component is not ready because of the objects that it has applied.
func waitsForOutputs(component *corev1alpha1.Component) bool {
	if whyNotReady(component) == "" {
		return false
	}
	switch meta.FindStatusCondition(component.Status.Conditions, condition.Ready).Reason {
	case condition.ReasonUnhealthy, condition.ReasonRollingOut, condition.ReasonWaitingForOutput:
		return true
	}
	return slices.ContainsFunc(blamedSteps(component), func(step workflow.StepStatus) bool {
		return step.Phase == workflow.StepRunning && (step.Type == workflow.TypeDispatch || step.Type == workflow.TypeWaitHealthy) ||
			step.Type == workflow.TypeDispatchDelete
	}) || component.Status.DeletionStage == corev1alpha1.DeletionObjects
}

// blamedChild returns a nested Component that keeps its parent from being ready, or nil. It prefers an unhealthy child
// to a waiting one, which may depend on it.
func (r *Reconciler) blamedChild(ctx context.Context, observation types.NamespacedName, parent *corev1alpha1.Component) (*corev1alpha1.Component, error) {
	if !waitsForOutputs(parent) {
		return nil, nil
	}
	children := &corev1alpha1.ComponentList{}
	err := r.spokeClient.List(ctx, children, client.MatchingLabels{corev1alpha1.ComponentUIDLabel: string(parent.UID)}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("listing the Components in %s: %w", parent.Name, err)
	}
	var unhealthy, waiting []types.NamespacedName
	for i := range children.Items {
		switch child := &children.Items[i]; {
		case child.Status.IsHealthy == nil:
			waiting = append(waiting, client.ObjectKeyFromObject(child))
		case !*child.Status.IsHealthy:
			unhealthy = append(unhealthy, client.ObjectKeyFromObject(child))
		}
	}
	for _, keys := range [][]types.NamespacedName{unhealthy, waiting} {
		if len(keys) > 0 {
			return r.getAndWatchComponent(ctx, observation, slices.MinFunc(keys, func(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) }))
		}
	}
	return nil, nil
}

// whyNotReady is empty if the Component is ready, or its status is of an earlier generation.
func whyNotReady(component *corev1alpha1.Component) string {
	ready := meta.FindStatusCondition(component.Status.Conditions, condition.Ready)
	if ready == nil || ready.Status == metav1.ConditionTrue || ready.ObservedGeneration != component.Generation {
		return ""
	}
	return ready.Message
}
