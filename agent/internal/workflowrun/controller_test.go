package workflowrun

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestStepContextHasClusterName(t *testing.T) {
	accounts, err := identity.New(&rest.Config{}, runtime.NewScheme(), meta.NewDefaultRESTMapper(nil)) // the step makes no request
	if err != nil {
		t.Fatal(err)
	}
	workflows, err := engine.New(engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	object := &corev1alpha1.WorkflowRun{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "once", UID: "1"}}
	object.Spec.Steps = []corev1alpha1.WorkflowStep{{WorkflowSubStep: corev1alpha1.WorkflowSubStep{Type: "suspend", If: `context.cluster == "east"`}}}
	for name, want := range map[string]workflow.Phase{"east": workflow.PhaseSuspended, "west": workflow.PhaseSucceeded} {
		r := &reconciler{accounts: accounts, engine: workflows, clusterName: name}
		run := workflow.Begin(nil, changeID, workflow.Standalone, metav1.Now())
		result, err := r.runSteps(t.Context(), object, run, func(context.Context, workflow.Run) error { return nil })
		if err != nil || result.Run.Phase != want {
			t.Errorf("on %s: got %+v, %v, want phase %s", name, result.Run, err, want)
		}
	}
}
