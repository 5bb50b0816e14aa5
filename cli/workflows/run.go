package workflows

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// AskRun is Ask for a WorkflowRun. It returns the condition Ready.
func AskRun(ctx context.Context, spokeClient client.Client, key client.ObjectKey, request Request) (metav1.Condition, error) {
	object := &corev1alpha1.WorkflowRun{}
	if err := spokeClient.Get(ctx, key, object); err != nil {
		return metav1.Condition{}, fmt.Errorf("reading WorkflowRun %s: %w", key, err)
	}
	value := request.value()
	run, err := standaloneRunOf(object)
	if err == nil {
		_, err = workflow.Act(*run, value, metav1.Now())
	}
	if err != nil {
		return metav1.Condition{}, fmt.Errorf("the workflow of WorkflowRun %s: %w", key, err)
	}
	gone, err := send(ctx, spokeClient, "WorkflowRun", object, value, func() bool { return object.Status.WorkflowRequest == value })
	if err != nil {
		return metav1.Condition{}, err
	}
	if ready := meta.FindStatusCondition(object.Status.Conditions, condition.Ready); ready != nil && !gone {
		return *ready, nil
	}
	return metav1.Condition{Message: "The WorkflowRun is gone."}, nil
}

// RunLogs is Logs for a WorkflowRun.
func RunLogs(ctx context.Context, out io.Writer, spoke kubernetes.Interface, object *corev1alpha1.WorkflowRun, step string) error {
	run, err := standaloneRunOf(object)
	if err != nil {
		return err
	}
	if len(run.Steps) == 0 && run.Finished() {
		return fmt.Errorf("no step has begun: %s", run.Message)
	}
	return printRun(ctx, out, spoke, jobSelector{object.Namespace, client.MatchingLabels{workflow.RunUIDLabel: string(object.UID)}}, run, step)
}

func standaloneRunOf(object *corev1alpha1.WorkflowRun) (*workflow.Run, error) {
	if object.Status.Run == nil {
		return nil, errors.New("it has not started: check that the agent runs, with the chart value workflowRuns set to true")
	}
	run := &workflow.Run{}
	if err := json.Unmarshal(object.Status.Run.Raw, run); err != nil {
		return nil, fmt.Errorf("decoding status.run: %w", err)
	}
	return run, nil
}
