package components

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/terminal"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// conditionOrder follows the agent's pipeline. Other conditions come last.
var conditionOrder = []string{condition.Ready, condition.Rendered, condition.Workflow, condition.Applied, condition.Healthy}

// PrintOne writes the detail view of a Component. Messages are not truncated.
func PrintOne(out io.Writer, component *corev1alpha1.Component, now time.Time) error {
	var screen bytes.Buffer
	for _, write := range []func(io.Writer, *corev1alpha1.Component, time.Time) error{
		printHeader, printConditions, printWorkflow, printDetails, printExports, printNext,
	} {
		if err := write(&screen, component, now); err != nil {
			return err
		}
	}
	_, err := screen.WriteTo(out)
	return err
}

func printHeader(out io.Writer, component *corev1alpha1.Component, now time.Time) error {
	rows := [][]string{
		{"Component:", component.Namespace + "/" + component.Name},
		{"Type:", component.Spec.Type},
		{"Age:", terminal.Age(component.CreationTimestamp.Time, now)},
		{"Generation:", generation(component)},
	}
	if revision := component.Spec.Revision; revision != "" {
		rows = append(rows, []string{"Revision:", revision})
	}
	if deleted := component.DeletionTimestamp; deleted != nil {
		rows = append(rows, []string{"Deleted:", terminal.Age(deleted.Time, now) + " ago"})
	}
	if change := component.Status.Lifecycle; change != nil {
		progress := "not completed"
		if change.Completed {
			progress = "completed"
		}
		rows = append(rows, []string{"Change:", fmt.Sprintf("%s %s, %s", change.Type, change.ID, progress)})
	}
	return terminal.Table(out, rows)
}

func generation(component *corev1alpha1.Component) string {
	if component.Status.ObservedGeneration >= component.Generation {
		return fmt.Sprintf("%d, seen by the agent", component.Generation)
	}
	return fmt.Sprintf("%d, not seen by the agent yet (it has seen %d)", component.Generation, component.Status.ObservedGeneration)
}

func printConditions(out io.Writer, component *corev1alpha1.Component, now time.Time) error {
	if len(component.Status.Conditions) == 0 {
		_, err := fmt.Fprintln(out, "\nThe agent has not reported on it yet.")
		return err
	}
	rows := [][]string{{"CONDITION", "STATUS", "REASON", "SINCE", "MESSAGE"}}
	for _, cond := range sortConditions(component.Status.Conditions) {
		rows = append(rows, []string{
			cond.Type, string(cond.Status), cmp.Or(cond.Reason, "-"),
			terminal.Age(cond.LastTransitionTime.Time, now), cond.Message,
		})
	}
	return section(out, rows)
}

func sortConditions(conditions []metav1.Condition) []metav1.Condition {
	rank := func(cond metav1.Condition) int {
		if index := slices.Index(conditionOrder, cond.Type); index >= 0 {
			return index
		}
		return len(conditionOrder)
	}
	sorted := slices.Clone(conditions)
	slices.SortStableFunc(sorted, func(a, b metav1.Condition) int { return cmp.Compare(rank(a), rank(b)) })
	return sorted
}

func printDetails(out io.Writer, component *corev1alpha1.Component, _ time.Time) error {
	if len(component.Status.Details) == 0 {
		return nil
	}
	rows := [][]string{{"DETAIL", "VALUE"}}
	for _, name := range slices.Sorted(maps.Keys(component.Status.Details)) {
		rows = append(rows, []string{name, component.Status.Details[name]})
	}
	return section(out, rows)
}

func printExports(out io.Writer, component *corev1alpha1.Component, _ time.Time) error {
	if component.Status.Exports == nil {
		return nil
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, component.Status.Exports.Raw); err != nil {
		return nil // treat invalid JSON as no exports
	}
	_, err := fmt.Fprintf(out, "\nExports: %s\n", terminal.Clean(compact.String()))
	return err
}

func printNext(out io.Writer, component *corev1alpha1.Component, _ time.Time) error {
	verb := "tree"
	if !meta.IsStatusConditionTrue(component.Status.Conditions, condition.Ready) || component.Status.ObservedGeneration < component.Generation {
		verb = "why"
	}
	_, err := fmt.Fprintf(out, "\nNext: %s %s component %s -n %s%s\n", terminal.Program, verb, component.Name, component.Namespace, terminal.Context)
	return err
}

func section(out io.Writer, rows [][]string) error {
	if _, err := fmt.Fprintln(out); err != nil {
		return err
	}
	return terminal.Table(out, rows)
}
