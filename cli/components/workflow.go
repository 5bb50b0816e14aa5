package components

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/cli/terminal"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// printWorkflow writes the steps of the latest run. The status is untrusted, so a malformed run does not abort the
// output.
func printWorkflow(out io.Writer, component *corev1alpha1.Component, now time.Time) error {
	if component.Status.WorkflowRun == nil {
		return nil
	}
	run := &workflow.Run{}
	if err := json.Unmarshal(component.Status.WorkflowRun.Raw, run); err != nil {
		_, err = fmt.Fprintf(out, "\nstatus.workflowRun was not written by the agent: %s\n", terminal.Clean(err.Error()))
		return err
	}
	if _, err := fmt.Fprintf(out, "\nThe %s workflow: %s\n", terminal.Clean(string(run.Kind)), terminal.Clean(string(run.Phase))); err != nil {
		return err
	}
	if len(run.Steps) == 0 {
		return nil
	}
	rows := [][]string{{"STEP", "TYPE", "PHASE", "SINCE", "MESSAGE"}}
	for _, step := range run.Steps {
		since := cmp.Or(step.FinishedAt, step.StartedAt, &metav1.Time{})
		rows = append(rows, []string{
			step.Name, step.Type, string(step.Phase), terminal.Age(since.Time, now), step.Message,
		})
	}
	return terminal.Table(out, rows)
}
