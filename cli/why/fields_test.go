package why

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/live"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestAnswersIgnoreMessageWording(t *testing.T) {
	at := func(stage corev1alpha1.DeletionStage) option {
		return with(func(c *corev1alpha1.Component) { c.Status.DeletionStage = stage })
	}
	failed := withCondition(condition.Workflow, metav1.ConditionFalse, condition.ReasonWorkflowFailed, "Reworded.")
	for name, row := range map[string]struct {
		node *live.Node
		next string
	}{
		"handover": {component("web", deleted, at(corev1alpha1.DeletionHandover)), "fix or remove that Component"},
		"handover of an earlier agent": {
			component("web", withCondition(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, "Its deletion waits for another."), deleted),
			"fix or remove that Component"},
		"delete workflow":  {component("web", deleted, failed, at(corev1alpha1.DeletionWorkflow)), "to delete without it"},
		"earlier workflow": {component("web", deleted, failed, at(corev1alpha1.DeletionObjects)), "check again"},
		"skipped condition": {component("web", failed, withCondition(condition.Rendered, metav1.ConditionFalse, condition.ReasonWorkflowFailed, "Reworded."),
			with(func(c *corev1alpha1.Component) { c.Status.SkippedConditions = []string{condition.Rendered} })), "workflow restart"},
	} {
		if next := Explain(Facts{Tree: row.node, Now: now}).Next; !strings.Contains(next, row.next) {
			t.Errorf("%s: the next step is %q, want %q", name, next, row.next)
		}
	}
	for field, message := range map[string]string{"web": "reworded", "": "Application web: of an earlier hub"} {
		space := &changev1alpha1.Space{Status: changev1alpha1.SpaceStatus{
			Objects: []changev1alpha1.ReleasedObject{{Kind: "Application", Name: "web"}, {Kind: "Application", Name: "db"}}, UnhealthyApplication: field,
			Conditions: []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Message: message}},
		}}
		if next := ExplainSpace(space).Next; !strings.Contains(next, "why application web") {
			t.Errorf("%s: the next step is %q", message, next)
		}
	}
}
