package commands

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/wheel/progress"
	"wheelwright.dev/wheelwright/shared/condition"
)

func uninstallCommand() *cobra.Command {
	o := &subjectOptions{}
	var yes, dryRun bool
	command := o.command("uninstall", "Remove a deployment from its clusters", func(ctx context.Context, command *cobra.Command, operator operations.Operator) error {
		out := terminal.Printable(command.OutOrStdout())
		target, err := operator.PlanUninstall(ctx, o.subject)
		if err != nil {
			return err
		}
		printUninstall(out, target)
		if err := printRemoval(ctx, command, operator.Client, target); err != nil || dryRun {
			return err
		}
		if !yes {
			if err := confirm(command, fmt.Sprintf("Uninstall %s?", o.subject.Name)); err != nil {
				return err
			}
		}
		ctx, cancel := o.withTimeout(command.Context()) // restart the timeout after the prompt
		defer cancel()
		if err := operator.Uninstall(ctx, target); err != nil {
			return err
		}
		display := progress.New(command.OutOrStdout(), func(line string) { fmt.Fprintln(out, line) })
		err = operator.AwaitUninstall(ctx, target, display.Update)
		switch display.Close(); {
		case err == nil:
			fmt.Fprintf(out, "%s is uninstalled\n", o.subject.Name)
		case errors.Is(err, context.DeadlineExceeded):
			return fmt.Errorf("%w\nIf a hook or a delete workflow hangs, end it with %s rollout workflow terminate %s -n %s%s --clusters CLUSTER",
				err, terminal.Program, o.subject.Name, o.namespace, terminal.Context)
		}
		return err
	})
	command.Use = "uninstall [space/ | application/]NAME"
	command.Long += "\nIt shows what is deleted and what is retained, asks, and waits until the clusters have deleted it. The package stays on the hub.\n" +
		"Exits with 1 if it is refused, or not done in time. Run it again to keep waiting."
	command.Example = "  wheel uninstall shop -n shop --dry-run\n  wheel uninstall shop -n shop --yes"
	flags := command.Flags()
	flags.BoolVarP(&yes, "yes", "y", false, "do not ask")
	flags.BoolVar(&dryRun, "dry-run", false, "only show what would be deleted and retained")
	flags.DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait; 0 waits until it is gone")
	return command
}

// printUninstall lists what happens on the hub.
func printUninstall(out io.Writer, target *operations.Target) {
	fmt.Fprintln(out, "On the hub:")
	for _, space := range target.Spaces {
		fmt.Fprintf(out, "  delete Space %s/%s\n", space.Namespace, space.Name)
	}
	for _, app := range target.Applications {
		fmt.Fprintf(out, "  delete Application %s/%s, which is on %s\n", app.Namespace, app.Name, condition.Count(int(app.Status.Counts.Clusters), "cluster"))
	}
	for _, space := range target.Spaces {
		for _, object := range space.Status.Objects {
			if object.Kind != "Application" {
				fmt.Fprintf(out, "  delete %s %s, with all that it has deployed\n", object.Kind, object.Name)
			}
		}
		if space.TargetsHub() {
			fmt.Fprintf(out, "  retain all objects that Space %s has applied\n", space.Name)
		}
		fmt.Fprintf(out, "  retain package %s, with its revisions\n", space.Spec.Package.Name)
	}
}

// printRemoval lists what happens on the clusters. A deployment that cannot be rendered any more can still be uninstalled.
func printRemoval(ctx context.Context, command *cobra.Command, hubClient client.Client, target *operations.Target) error {
	if len(target.Applications) == 0 {
		return nil
	}
	out, differ := terminal.Printable(command.OutOrStdout()), newDiffer()
	defer differ.Close()
	var report *preview.Report
	err := whileSlow(command, "listing the objects on the clusters", func() (err error) {
		report, err = differ.Removal(ctx, hubClient, target.Applications)
		return err
	})
	if err != nil {
		fmt.Fprintf(out, "The objects on the clusters cannot be listed: %v\n", err)
		return ctx.Err()
	}
	for _, group := range report.Groups {
		fmt.Fprintf(out, "On %s:\n", group.Title())
		for _, step := range group.Steps {
			fmt.Fprintf(out, "  run %s (%s) of component %s\n", step.Name, step.Type, step.Component)
		}
		for _, object := range group.Objects {
			fmt.Fprintf(out, "  %s\n", object.Heading())
		}
		for _, line := range slices.Concat(group.Errors, group.Unknown) {
			fmt.Fprintf(out, "  unknown: %s\n", line)
		}
		if group.Unavailable {
			fmt.Fprintln(out, "  unavailable, so this waits until it returns")
		}
	}
	return nil
}

// confirm prompts the user, and returns an error unless the answer is yes.
func confirm(command *cobra.Command, prompt string) error {
	fmt.Fprint(command.ErrOrStderr(), prompt+" [y/N] ")
	answers := make(chan string, 1)
	go func() { // a read cannot be interrupted
		line, _ := bufio.NewReader(io.LimitReader(command.InOrStdin(), 1024)).ReadString('\n') // a read error leaves the answer empty or partial
		answers <- line
	}()
	select {
	case <-command.Context().Done():
		return command.Context().Err()
	case answer := <-answers:
		if !strings.HasSuffix(answer, "\n") {
			fmt.Fprintln(command.ErrOrStderr())
		}
		if !slices.Contains([]string{"y", "yes"}, strings.ToLower(strings.TrimSpace(answer))) {
			return errors.New("nothing was deleted: answer yes, or pass --yes")
		}
		return nil
	}
}
