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

// take fills a node from the object that it is about.
func (n *Node) take(object *unstructured.Unstructured) {
	n.takeMetadata(object)
	n.Output = terminal.Clean(object.GetLabels()[corev1alpha1.OutputLabel])
	kind := object.GroupVersionKind()
	switch {
	case cue.IsComponent(object):
		component := &corev1alpha1.Component{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, component); err != nil {
			n.Health, n.Message = Unreadable, terminal.Clean(err.Error())
			return
		}
		n.takeComponent(component)
	case kind.Group == "" && kind.Kind == "Pod":
		pod := &corev1.Pod{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, pod); err != nil {
			n.Health, n.Message = Unreadable, terminal.Clean(err.Error())
			return
		}
		n.takePod(pod)
		if n.Health != Terminating && n.Health != healths[n.rules.Assess(object).State] { // by a rule, the annotation or scheduling gates
			n.judge(object)
		}
	default:
		n.judge(object)
	}
}

// takeMetadata fills what all kinds have.
func (n *Node) takeMetadata(object metav1.Object) {
	n.UID = object.GetUID()
	n.Created = object.GetCreationTimestamp().Time
	if object.GetDeletionTimestamp() != nil {
		n.Held = slices.DeleteFunc(slices.Clone(object.GetFinalizers()), func(name string) bool { return name == corev1alpha1.ComponentFinalizer })
	}
}

// healths are the names that the tree has for the states of the assessment.
var healths = map[assessment.State]Health{assessment.Healthy: Current, assessment.Progressing: InProgress, assessment.Failed: Failed}

// judge assesses an object as the agent does.
func (n *Node) judge(object *unstructured.Unstructured) {
	result := n.rules.Assess(object)
	n.Health, n.Reason, n.Message = healths[result.State], "", ""
	if object.GetDeletionTimestamp() != nil {
		n.Health = Terminating
	}
	if result.State != assessment.Healthy {
		n.Reason, n.Message = terminal.Clean(result.Reason), terminal.Clean(result.Message)
	}
}

// takeComponent judges a Component by its own word, where it speaks of what is wanted now.
func (n *Node) takeComponent(component *corev1alpha1.Component) {
	n.takeMetadata(component)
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

// takePod says of a pod what people look for first.
func (n *Node) takePod(pod *corev1.Pod) {
	n.takeMetadata(pod)
	health, reason, message := podstatus.Of(pod)
	n.Health, n.Reason, n.Message = Health(health), terminal.Clean(cmp.Or(reason, string(pod.Status.Phase))), terminal.Clean(message)
}
