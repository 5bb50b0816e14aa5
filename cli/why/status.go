package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// agentGracePeriod is how long the agent may take to observe a change before it counts as silent.
const agentGracePeriod = 30 * time.Second

// notObserved explains a Component whose status is for an earlier generation.
func (s *subject) notObserved() *finding {
	component := s.Component
	released := component.DeletionTimestamp != nil && !slices.Contains(component.Finalizers, corev1alpha1.ComponentFinalizer)
	if released || component.Status.ObservedGeneration >= component.Generation {
		return nil
	}
	waited := max(s.Now.Sub(lastWrite(component)), 0)
	since := duration.HumanDuration(waited)
	if waited < agentGracePeriod {
		return &finding{
			reason:  condition.ReasonProgressing,
			because: fmt.Sprintf("was changed %s ago, and the agent has not answered yet", since),
			next:    "check again in a few seconds: " + s.wheel("why"),
		}
	}
	because := fmt.Sprintf("has been at generation %d for %s, and the agent has seen %d", component.Generation, since, component.Status.ObservedGeneration)
	if component.Status.ObservedGeneration == 0 {
		because = fmt.Sprintf("has existed for %s, and the agent has never reconciled it", since)
	}
	return s.agentSilent(because)
}

// agentSilent returns the finding for an agent that is not reconciling.
func (s *subject) agentSilent(because string) *finding {
	found := &finding{reason: "AgentSilent", because: because}
	switch s.Agent {
	case AgentDown:
		found.because += fmt.Sprintf("; no pod of Deployment %s is available", agentKey)
		found.next = s.kubectl(agentKey.Namespace, "describe deployment,pods")
	case AgentRuns:
		found.next = s.kubectl(agentKey.Namespace, "logs deployment/%s", agentKey.Name)
	default:
		found.next = fmt.Sprintf("check that the agent is running: %s", s.kubectl(agentKey.Namespace, "get deployment %s", agentKey.Name))
	}
	return found
}

// deleting explains what a terminating Component is waiting for.
func (s *subject) deleting() *finding {
	component := s.Component
	if component.DeletionTimestamp == nil {
		return nil
	}
	if ready := s.condition(condition.Ready); ready.Reason == condition.ReasonConfirmationRequired {
		return &finding{reason: ready.Reason, because: "is being deleted. " + ready.Message,
			next: fmt.Sprintf("%s to keep the data, or %s", s.actionCommand(corev1alpha1.ActionTerminate), s.actionCommand(corev1alpha1.ActionResume))}
	} else if s.deletionStage() == corev1alpha1.DeletionHandover {
		return &finding{reason: ready.Reason, because: "is being deleted. " + ready.Message, next: "fix or remove that Component, if this lasts"}
	}
	if cond := s.condition(condition.Workflow); s.deletionStage() == corev1alpha1.DeletionWorkflow && cond.Status != metav1.ConditionTrue {
		if found := s.workflowStopped(); found != nil {
			found.because = "is being deleted; it " + found.because
			if cond.Reason == condition.ReasonWorkflowFailed {
				found.next += fmt.Sprintf(", or %s to delete without it", s.actionCommand(corev1alpha1.ActionTerminate))
			}
			return found
		}
	}
	var remaining []*live.Node
	for _, child := range s.Below {
		if child.Present() && child.Step == "" {
			remaining = append(remaining, child)
		}
	}
	if len(remaining) > 0 {
		return s.remainingObjects(remaining)
	}
	others := slices.DeleteFunc(slices.Clone(component.Finalizers), func(name string) bool { return name == corev1alpha1.ComponentFinalizer })
	if len(others) > 0 {
		return &finding{
			reason:  condition.ReasonDeleting,
			because: "is being deleted, and is blocked by the finalizer " + detail(strings.Join(others, ", ")),
			next:    "check that the controller that set the finalizer is running; it removes the finalizer when it is done",
		}
	}
	return &finding{
		reason:  condition.ReasonDeleting,
		because: "is being deleted: " + detail(s.condition(condition.Ready).Message),
		next:    "check again in a few seconds: " + s.wheel("why"),
	}
}

func (s *subject) deletionStage() corev1alpha1.DeletionStage {
	switch stage := s.Component.Status.DeletionStage; {
	case stage != "":
		return stage
	case legacy.AwaitsHandover(s.condition(condition.Ready).Message):
		return corev1alpha1.DeletionHandover
	case legacy.IsDeleteWorkflow(s.condition(condition.Workflow).Message):
		return corev1alpha1.DeletionWorkflow
	}
	return corev1alpha1.DeletionObjects
}

// remainingObjects explains a deletion that waits for objects. It prefers one with a foreign finalizer.
func (s *subject) remainingObjects(remaining []*live.Node) *finding {
	first := remaining[0]
	if held := slices.IndexFunc(remaining, func(node *live.Node) bool { return len(node.Held) > 0 }); held >= 0 {
		first = remaining[held]
	}
	if first.Component != nil {
		return s.through(first, "is being deleted, and waits for")
	}
	found := &finding{
		reason:  condition.ReasonDeleting,
		because: fmt.Sprintf("is being deleted, and waits for %s to be gone", first.Title()),
		next:    s.describe(first),
	}
	if len(first.Held) > 0 {
		found.because += ", which the finalizer " + terminal.Clean(strings.Join(first.Held, ", ")) + " holds"
		found.next = "check that the controller that set the finalizer is running: " + found.next
	}
	if more := len(remaining) - 1; more > 0 {
		found.because += fmt.Sprintf("; %d more objects are still there", more)
	}
	return found
}

// healthy explains a Ready Component, whose status may be stale.
func (s *subject) healthy() *finding {
	if s.condition(condition.Ready).Status != metav1.ConditionTrue {
		return nil
	}
	if s.Agent == AgentDown {
		return s.agentSilent("was healthy at the last reconcile, but the agent is not running")
	}
	for _, child := range s.Below {
		if child.Health == live.Missing {
			found := s.agentSilent(fmt.Sprintf("counts as healthy, and %s is missing, which the agent recreates immediately", child.Title()))
			found.reason = string(live.Missing)
			return found
		}
	}
	if pruning := s.condition(condition.Pruning); pruning.Status == metav1.ConditionTrue {
		return &finding{healthy: true, reason: condition.ReasonReady, because: "is healthy. " + detail(pruning.Message), next: s.wheel("tree")}
	}
	if retained := s.condition(condition.Retained); retained.Status == metav1.ConditionTrue {
		return &finding{healthy: true, reason: condition.ReasonReady, because: "is healthy. " + detail(retained.Message)}
	}
	return &finding{healthy: true, reason: condition.ReasonReady, because: "is healthy: nothing to do"}
}

// unready is the fallback, which quotes the Ready condition.
func (s *subject) unready() *finding {
	ready := s.condition(condition.Ready)
	if ready.Message == "" {
		return s.agentSilent("has no status conditions")
	}
	found := &finding{reason: ready.Reason, because: "is not ready: " + detail(ready.Message), next: s.wheel("tree")}
	switch ready.Reason {
	case condition.ReasonExportsFailed, condition.ReasonTraitFailed:
		found.next = s.editDefinition(ready.Message)
	}
	return found
}
