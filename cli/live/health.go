package live

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1 "k8s.io/api/core/v1"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/podstatus"
)

// setFromObject fills the node from a live object.
func (n *Node) setFromObject(object *unstructured.Unstructured) {
	n.setMetadata(object)
	n.Output = terminal.Clean(object.GetLabels()[corev1alpha1.OutputLabel])
	kind := object.GroupVersionKind()
	switch {
	case cue.IsComponent(object):
		component := &corev1alpha1.Component{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, component); err != nil {
			n.Health, n.Message = Unreadable, terminal.Clean(err.Error())
			return
		}
		n.setFromComponent(component)
	case kind.Group == "" && kind.Kind == "Pod":
		pod := &corev1.Pod{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, pod); err != nil {
			n.Health, n.Message = Unreadable, terminal.Clean(err.Error())
			return
		}
		n.setFromPod(pod)
		if n.Health != Terminating && n.Health != healthByState[n.rules.Assess(object).State] { // by a rule, the annotation or scheduling gates
			n.assess(object)
		}
	default:
		n.assess(object)
	}
}

// setMetadata fills the fields common to all kinds.
func (n *Node) setMetadata(object metav1.Object) {
	n.UID = object.GetUID()
	n.Created = object.GetCreationTimestamp().Time
	if object.GetDeletionTimestamp() != nil {
		n.Held = slices.DeleteFunc(slices.Clone(object.GetFinalizers()), func(name string) bool { return name == corev1alpha1.ComponentFinalizer })
	}
}

// healthByState maps assessment states to Health values.
var healthByState = map[assessment.State]Health{assessment.Healthy: Current, assessment.Progressing: InProgress, assessment.Failed: Failed}

// assess applies the same health checks as the agent.
func (n *Node) assess(object *unstructured.Unstructured) {
	result := n.rules.Assess(object)
	n.Health, n.Reason, n.Message = healthByState[result.State], "", ""
	if object.GetDeletionTimestamp() != nil {
		n.Health = Terminating
	}
	if result.State != assessment.Healthy {
		n.Reason, n.Message = terminal.Clean(result.Reason), terminal.Clean(result.Message)
	}
}

// setFromComponent derives health from the Component's status, unless that is stale.
func (n *Node) setFromComponent(component *corev1alpha1.Component) {
	n.setMetadata(component)
	component.Spec = WholeSpec(component.Spec)
	n.Component = component
	ready := meta.FindStatusCondition(component.Status.Conditions, condition.Ready)
	switch {
	case component.DeletionTimestamp != nil:
		n.Health = Terminating
	case component.Status.ObservedGeneration < component.Generation || ready == nil:
		n.Health, n.Reason, n.Message = InProgress, condition.ReasonProgressing, "the agent has not answered yet"
		return
	case ready.Status == metav1.ConditionTrue:
		n.Health = Current
	case component.Status.IsHealthy == nil:
		n.Health = InProgress
	default:
		n.Health = Failed
	}
	if ready != nil && n.Health != Current {
		n.Reason, n.Message = terminal.Clean(ready.Reason), terminal.Clean(ready.Message)
	}
}

// setFromPod derives health, reason and message from the pod's status.
func (n *Node) setFromPod(pod *corev1.Pod) {
	n.setMetadata(pod)
	health, reason, message := podstatus.Of(pod)
	n.Health, n.Reason, n.Message = Health(health), terminal.Clean(cmp.Or(reason, string(pod.Status.Phase))), terminal.Clean(message)
}
