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

// marks of clusters, in the order in which a strip shows them: what is wrong first.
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
	// Width of the terminal; 0 where the output is none.
	Width int
	Now   time.Time
	// Simulated orders have no next command.
	Simulated bool
}

const (
	// beside is what the columns before the clusters take of a line.
	beside = 44
	// stripWidth is the width for clusters where the output is no terminal.
	stripWidth = 60
)

// Print writes a line for each stage, what holds the order, and the next command.
func (v View) Print(out io.Writer, of *v1alpha1.ChangeOrder) error {
	status := of.Status
	since := ""
	if status.EndTime != nil {
		since = ", " + terminal.Age(status.EndTime.Time, v.Now) + " ago"
	}
	fmt.Fprintf(out, "ChangeOrder %s: %s%s. Revision %d of Space %s, by %s\n", of.Name, cmp.Or(string(status.Phase), "new"), since, status.RevisionNumber, of.Spec.Space, terminal.Clean(of.Spec.Author))
	if len(status.Stages) > 0 {
		width, most := stripWidth, int32(1)
		if v.Width > 0 {
			width = max(v.Width-beside, 10)
		}
		for _, stage := range status.Stages {
			most = max(most, stage.Clusters.Desired)
		}
		each := (int(most) + width - 1) / width
		heading := "CLUSTERS"
		if each > 1 {
			heading = fmt.Sprintf("CLUSTERS (%d each)", each)
		}
		rows := [][]string{{"", "STAGE", "SPACES", "HEALTHY", heading}}
		for _, stage := range status.Stages {
			rows = append(rows, v.stage(of, stage, each))
		}
		if err := terminal.Table(out, rows); err != nil {
			return err
		}
	}
	message := terminal.Clean(Message(of))
	if message != "" {
		message = strings.ToUpper(message[:1]) + message[1:]
	}
	fmt.Fprintln(out, terminal.Cut(message, 2*v.Width))
	for _, line := range Checks(of) {
		fmt.Fprintln(out, terminal.Cut(line, v.Width))
	}
	for _, warning := range status.Warnings {
		if warning = terminal.Clean(warning); !strings.Contains(message, warning) {
			fmt.Fprintln(out, terminal.Cut("Warning: "+warning, 2*v.Width))
		}
	}
	if next := Next(of); next != "" && !v.Simulated {
		fmt.Fprintln(out, "Next:", next)
	}
	return nil
}

func (v View) stage(of *v1alpha1.ChangeOrder, stage v1alpha1.StageStatus, each int) []string {
	mark := " "
	switch {
	case stage.Failed > 0:
		mark = "✗"
	case stage.Members > 0 && stage.Taken == stage.Members:
		mark = "✓"
	case stage.Name == of.Status.Next:
		mark = "▸"
	}
	healthy := "-"
	if stage.Clusters.Desired > 0 {
		healthy = fmt.Sprintf("%d/%d", stage.Healthy, stage.Members)
	}
	return []string{mark, stage.Name, fmt.Sprintf("%d/%d", stage.Taken, stage.Members), healthy, strip(stage.Clusters, each)}
}

// strip has a mark for each cluster, or for so many of them. What is wrong with a single one is never left out.
func strip(counts v1alpha1.ClusterCounts, each int) string {
	var found strings.Builder
	for _, one := range marks {
		found.WriteString(strings.Repeat(one.mark, (int(one.count(counts))+each-1)/each))
	}
	return found.String()
}

// Next is the command by which a person brings an order on, or "" where there is nothing to do.
func Next(of *v1alpha1.ChangeOrder) string {
	command := func(format string, args ...any) string {
		return fmt.Sprintf("%s changeorder %s -n %s%s", terminal.Program, fmt.Sprintf(format, args...), of.Namespace, terminal.Context)
	}
	switch ready := meta.FindStatusCondition(of.Status.Conditions, condition.Ready); {
	case of.Status.Phase == v1alpha1.PhaseComplete, of.Status.Phase == v1alpha1.PhaseUnverified:
		return command("report %s", of.Name)
	case ready != nil && of.Status.Phase == v1alpha1.PhaseAborted && ready.Reason != condition.ReasonAborted: // the hub has dealt with it
		return command("report %s", of.Name)
	case of.Status.Phase == v1alpha1.PhaseAborted && of.Spec.Reverts == "":
		return command("rollback %s", of.Name)
	case of.Status.Phase != v1alpha1.PhaseWaiting:
		return ""
	}
	if len(of.Status.Held) == 0 {
		return ""
	}
	held := of.Status.Held[0]
	switch {
	case held.Reason == condition.ReasonQueued, held.Reason == condition.ReasonWaiting && held.PackageRevision != "": // the message has the command
		return ""
	case held.Reason == condition.ReasonConflicts: // without a side, it lists the conflicts
		return command("retry %s --space %s", of.Name, held.Space)
	case held.Reason == condition.ReasonCheckFailed, held.PackageRevision != "" && gate.IsFailure(held.Reason):
		return command("retry %s", of.Name)
	}
	return fmt.Sprintf("%s why space %s -n %s%s", terminal.Program, held.Space, of.Namespace, terminal.Context)
}
