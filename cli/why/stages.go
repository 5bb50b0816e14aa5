package why

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/permission"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// refused explains a Component that failed verification.
func (s *subject) refused() *finding {
	cond := s.condition(condition.Verified)
	if cond.Status != metav1.ConditionFalse {
		return nil
	}
	found := &finding{
		reason: cond.Reason, because: "is left as it is: " + detail(strings.TrimPrefix(cond.Message, "Refused: ")),
		next: "check again in a few seconds: " + s.wheel("why"),
	}
	if cond.Reason == condition.ReasonUntrusted || cond.Reason == condition.ReasonReplayed {
		found.next = "if the hub delivers it, wait until OCM writes it again, some minutes at most; if not, " +
			s.kubectl(s.Namespace, "delete component.core.wheelwright.dev %s", s.Name)
	}
	return found
}

// waiting explains a Component that waits for a dependency.
func (s *subject) waiting() *finding {
	if !isWaiting(s.Component) {
		return nil
	}
	for _, key := range dependencies(s.Component) {
		other, read := s.Others[key]
		switch {
		case key == s.key():
			return s.cycle([]client.ObjectKey{key})
		case s.isOnPath(key):
			return s.through(s.nodeOnPath(key), "waits for")
		case read && other == nil:
			return &finding{
				reason:  condition.ReasonWaitingForDependency,
				because: fmt.Sprintf("waits for Component %s, which is not on this cluster", key),
				next:    fmt.Sprintf("create Component %s, or remove the dependency on it: %s", key, s.edit()),
			}
		case read && other.Health != live.Current:
			return s.through(other, "waits for")
		}
	}
	return nil
}

// notRendered explains a render failure.
func (s *subject) notRendered() *finding {
	cond := s.condition(condition.Rendered)
	if cond.Status != metav1.ConditionFalse {
		return nil
	}
	found := &finding{reason: cond.Reason, because: "is not rendered: " + detail(cond.Message)}
	switch cond.Reason {
	case condition.ReasonDefinitionNotFound:
		found.next = fmt.Sprintf("%s def apply DIR, with a folder that has the missing definition; or another type: %s", terminal.Program, s.edit())
	case condition.ReasonInvalidProperties:
		found.next = fmt.Sprintf("%s; %s schema %s --definitions DIR lists its parameters", s.edit(), terminal.Program, s.Component.Spec.Type)
	case condition.ReasonUnresolved:
		found.next = cmp.Or(s.grant(cond.Message), "create the object that the properties refer to, or "+s.edit())
	case condition.ReasonWaitingForSecret, condition.ReasonEncryptionKeyMissing:
		found.next = "on the hub, see condition " + condition.SecretsSynced + " of the Application that lists the Secret"
	case condition.ReasonSecretForbidden, condition.ReasonSecretConflict, condition.ReasonSecretInvalid, condition.ReasonUntrusted, condition.ReasonReplayed:
		found.next = s.kubectl(s.Component.Namespace, "describe encryptedsecrets")
	case condition.ReasonEvaluationExceeded:
		found.next = "simplify the definition; " + terminal.Program + " render shows it without a cluster; it is retried automatically"
	default:
		found.next = s.editDefinition(cond.Message)
	}
	return found
}

const handoverAdvice = "check with wheel diff --live that nothing would change, then suspend the previous tool"

// workflowPrefix matches the start of the agent's workflow messages, which would be redundant here.
var workflowPrefix = regexp.MustCompile(`^In the \w+ workflow[,:] `)

// workflowStopped explains a workflow that has not succeeded.
func (s *subject) workflowStopped() *finding {
	cond := s.condition(condition.Workflow)
	if cond.Reason == "" || cond.Status == metav1.ConditionTrue {
		return nil
	}
	text := workflowPrefix.ReplaceAllString(detail(cond.Message), "")
	found := &finding{reason: cond.Reason, because: "is still running its workflow: " + text}
	switch cond.Reason {
	case condition.ReasonWorkflowSuspended:
		found.because = "has a suspended workflow: " + text
		found.next = s.actionCommand(corev1alpha1.ActionResume)
	case condition.ReasonWorkflowFailed:
		found.because = "has a workflow that failed: " + text
		found.next = fmt.Sprintf("%s shows what its steps wrote; after you fix that, %s", s.wheel("workflow logs"), s.actionCommand(corev1alpha1.ActionRetry))
		if grant := s.grant(cond.Message); grant != "" {
			found.next = grant + "; then " + s.actionCommand(corev1alpha1.ActionRetry)
		}
	case condition.ReasonStatusLost:
		found.because = "has lost its status, so it is unknown whether its workflow completed"
		found.next = fmt.Sprintf("%s if it did, or %s to run it again", s.actionCommand(corev1alpha1.ActionSkip), s.actionCommand(corev1alpha1.ActionRestart))
	case condition.ReasonWaitingForHandover:
		found.because, found.next = "waits for a handover: "+text, handoverAdvice
	case condition.ReasonWorkflowTerminated:
		found.because = "has a terminated workflow: " + text
		found.next = s.actionCommand(corev1alpha1.ActionRetry)
	default:
		if found.next = s.grant(cond.Message); found.next != "" {
			return found
		}
		found.next = s.wheel("workflow logs")
		return s.withCulprit(found)
	}
	return found
}

// notApplied explains why the outputs are not applied.
func (s *subject) notApplied() *finding {
	cond := s.condition(condition.Applied)
	if cond.Status == metav1.ConditionTrue || cond.Reason == "" {
		return nil
	}
	found := &finding{reason: cond.Reason, because: "is not applied: " + detail(cond.Message)}
	switch {
	case cond.Reason == condition.ReasonWaitingForOutput:
		found.because = "is partially applied: " + detail(cond.Message)
		found.next = s.wheel("tree")
		return s.withCulprit(found)
	case cond.Reason == condition.ReasonWaitingForHandover:
		found.because, found.next = "waits for a handover: "+detail(cond.Message), handoverAdvice
	case s.grant(cond.Message) != "":
		found.next = s.grant(cond.Message) + "; it is retried automatically"
	case cond.Reason == condition.ReasonOwnedByAnother, cond.Reason == condition.ReasonApplyFailed:
		found.next = s.edit()
	default:
		found.next = s.wheel("events")
	}
	return found
}

// unhealthy explains why the applied objects are not healthy.
func (s *subject) unhealthy() *finding {
	cond := s.condition(condition.Healthy)
	if cond.Status == metav1.ConditionTrue || cond.Reason == "" {
		return nil
	}
	found := &finding{reason: cond.Reason, because: "is not healthy: " + detail(cond.Message), next: s.wheel("tree")}
	if strings.Contains(cond.Message, permission.ClusterAdminValue) { // not every denial is the Component's: a pod may report its own
		found.next = cmp.Or(s.grant(cond.Message), found.next)
		return found
	}
	if cond.Reason == condition.ReasonHealthCheckFailed {
		found.next = s.editDefinition(cond.Message)
		return found
	}
	return s.withCulprit(found)
}
