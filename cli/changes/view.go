package changes

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// marks are the symbols of cluster states in display order, problems first.
var marks = []struct {
	mark  string
	count func(v1alpha1.ClusterCounts) int32
}{
	{"✗", func(c v1alpha1.ClusterCounts) int32 { return c.Failed }},
	{"?", func(c v1alpha1.ClusterCounts) int32 { return c.Offline }},
	{"◐", func(c v1alpha1.ClusterCounts) int32 { return c.Progressing }},
	{"●", func(c v1alpha1.ClusterCounts) int32 { return c.Healthy }},
	{"·", func(c v1alpha1.ClusterCounts) int32 { return c.Waiting }},
}

// View shows an order on one screen, however many clusters there are.
type View struct {
	// Width is the terminal's width, or 0 if the output is not a terminal.
	Width int
	Now   time.Time
	// Simulated orders have no next command.
	Simulated bool
}

const (
	// fixedColumnsWidth is the width of the columns before the cluster strip.
	fixedColumnsWidth = 44
	// stripWidth is the width of the cluster strip if the output is not a terminal.
	stripWidth = 60
)

// Print writes a line per stage, the order's message, and the next command.
func (v View) Print(out io.Writer, order *v1alpha1.ChangeOrder) error {
	status := order.Status
	since := ""
	if status.EndTime != nil {
		since = ", " + terminal.Age(status.EndTime.Time, v.Now) + " ago"
	}
	fmt.Fprintf(out, "ChangeOrder %s: %s%s. Revision %d of Space %s, by %s\n", order.Name, cmp.Or(string(status.Phase), "new"), since, status.RevisionNumber, order.Spec.Space, terminal.Clean(order.Spec.Author))
	if len(status.Stages) > 0 {
		width, maxClusters := stripWidth, int32(1)
		if v.Width > 0 {
			width = max(v.Width-fixedColumnsWidth, 10)
		}
		for _, stage := range status.Stages {
			maxClusters = max(maxClusters, stage.Clusters.Desired)
		}
		perMark := (int(maxClusters) + width - 1) / width
		heading := "CLUSTERS"
		if perMark > 1 {
			heading = fmt.Sprintf("CLUSTERS (%d each)", perMark)
		}
		rows := [][]string{{"", "STAGE", "SPACES", "HEALTHY", heading}}
		for _, stage := range status.Stages {
			rows = append(rows, v.stage(order, stage, perMark))
		}
		if err := terminal.Table(out, rows); err != nil {
			return err
		}
	}
	message := terminal.Clean(Message(order))
	if message != "" {
		message = strings.ToUpper(message[:1]) + message[1:]
	}
	fmt.Fprintln(out, terminal.Cut(message, 2*v.Width))
	for _, line := range Checks(order) {
		fmt.Fprintln(out, terminal.Cut(line, v.Width))
	}
	for _, warning := range status.Warnings {
		if warning = terminal.Clean(warning); !strings.Contains(message, warning) {
			fmt.Fprintln(out, terminal.Cut("Warning: "+warning, 2*v.Width))
		}
	}
	if next := Next(order); next != "" && !v.Simulated {
		fmt.Fprintln(out, "Next:", next)
	}
	return nil
}

func (v View) stage(order *v1alpha1.ChangeOrder, stage v1alpha1.StageStatus, perMark int) []string {
	mark := " "
	switch {
	case stage.Failed > 0:
		mark = "✗"
	case stage.Members > 0 && stage.Taken == stage.Members:
		mark = "✓"
	case stage.Name == order.Status.Next:
		mark = "▸"
	}
	healthy := "-"
	if stage.Clusters.Desired > 0 {
		healthy = fmt.Sprintf("%d/%d", stage.Healthy, stage.Members)
	}
	return []string{mark, stage.Name, fmt.Sprintf("%d/%d", stage.Taken, stage.Members), healthy, strip(stage.Clusters, perMark)}
}

// strip draws one mark for every perMark clusters. It rounds up, so that a single failure stays visible.
func strip(counts v1alpha1.ClusterCounts, perMark int) string {
	var b strings.Builder
	for _, state := range marks {
		b.WriteString(strings.Repeat(state.mark, (int(state.count(counts))+perMark-1)/perMark))
	}
	return b.String()
}

// Next returns the command that a user should run next, or "".
func Next(order *v1alpha1.ChangeOrder) string {
	command := func(format string, args ...any) string {
		return fmt.Sprintf("%s changeorder %s -n %s%s", terminal.Program, fmt.Sprintf(format, args...), order.Namespace, terminal.Context)
	}
	switch ready := meta.FindStatusCondition(order.Status.Conditions, condition.Ready); {
	case order.Status.Phase == v1alpha1.PhaseComplete, order.Status.Phase == v1alpha1.PhaseUnverified:
		return command("report %s", order.Name)
	case ready != nil && order.Status.Phase == v1alpha1.PhaseAborted && ready.Reason != condition.ReasonAborted: // the hub has dealt with it
		return command("report %s", order.Name)
	case order.Status.Phase == v1alpha1.PhaseAborted && order.Spec.Reverts == "":
		return command("rollback %s", order.Name)
	case order.Status.Phase != v1alpha1.PhaseWaiting:
		return ""
	}
	if len(order.Status.Held) == 0 {
		return ""
	}
	held := order.Status.Held[0]
	switch {
	case held.Reason == condition.ReasonQueued, held.Reason == condition.ReasonWaiting && held.PackageRevision != "": // the message has the command
		return ""
	case held.Reason == condition.ReasonConflicts: // without a side, it lists the conflicts
		return command("retry %s --space %s", order.Name, held.Space)
	case held.Reason == condition.ReasonCheckFailed, held.PackageRevision != "" && gate.IsFailure(held.Reason):
		return command("retry %s", order.Name)
	}
	return fmt.Sprintf("%s why space %s -n %s%s", terminal.Program, held.Space, order.Namespace, terminal.Context)
}
