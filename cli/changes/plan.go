package changes

import (
	"fmt"
	"io"
	"strings"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// PrintPlan prints the Spaces and start condition of each stage, and the order's warnings.
func PrintPlan(out io.Writer, order *v1alpha1.ChangeOrder) error {
	status := order.Status
	if status.Workflow == nil {
		_, err := fmt.Fprintln(out, "There is no plan:", terminal.Clean(Message(order)))
		return err
	}
	fmt.Fprintf(out, "Revision %d of Space %s, by ChangeWorkflow %s:\n", status.RevisionNumber, order.Spec.Space, terminal.Clean(status.Workflow.Name))
	rows := [][]string{{"STAGE", "SPACES", "CLUSTERS", "BEGINS"}}
	for i, stage := range status.Workflow.Stages {
		stageStatus := status.Stages[i]
		spaces := append(append([]string{}, stageStatus.Spaces...), stageStatus.Joined...)
		when := startCondition(status.Workflow.Stages, i)
		if stage.OnFailure == v1alpha1.StageFailureRollback {
			when += "; rolls back on failure"
		}
		rows = append(rows, []string{stage.Name, names(spaces), fmt.Sprint(stageStatus.Clusters.Desired), when})
	}
	if err := terminal.Table(out, rows); err != nil {
		return err
	}
	for _, warning := range status.Warnings {
		fmt.Fprintln(out, "Warning:", terminal.Clean(warning))
	}
	return nil
}

// names returns an abbreviated list of Spaces.
func names(all []string) string {
	const maxShown = 4
	if len(all) == 0 {
		return "-"
	}
	list := strings.Join(all[:min(len(all), maxShown)], ", ")
	if more := len(all) - maxShown; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

// startCondition describes when a stage starts.
func startCondition(stages []v1alpha1.WorkflowStage, i int) string {
	stage := stages[i]
	switch {
	case i == 0 && stage.Approvals > 0:
		return "after " + condition.Count(int(stage.Approvals), "approval")
	case i == 0:
		return "at once"
	}
	before := stages[i-1].Name
	state := "has it"
	for _, prerequisite := range stage.Prerequisites {
		state = map[v1alpha1.Prerequisite]string{v1alpha1.PrerequisiteReleased: "delivers it", v1alpha1.PrerequisiteHealthy: "is healthy with it"}[prerequisite]
	}
	when := "when " + before + " " + state
	if stage.Soak != nil && stage.Soak.Duration > 0 {
		when = fmt.Sprintf("when %s has been healthy with it for %s", before, stage.Soak.Duration)
	}
	if len(stage.Checks) > 0 {
		when += " and passed " + condition.Count(len(stage.Checks), "check")
	}
	if stage.Approvals > 0 {
		when += ", and after " + condition.Count(int(stage.Approvals), "approval")
	}
	return when
}
