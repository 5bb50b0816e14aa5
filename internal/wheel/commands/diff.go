package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

const diffExitCodes = "Exits with 0 if nothing would change, with 1 if something would or may, and with 2 after an error, or if the change would be refused."

type diffOptions struct {
	packageHub
	output string
	live   liveDiff
}

// computeDiff produces the report for one kind of input.
type computeDiff func(context.Context, *preview.Differ, packages.Hub) (*preview.Report, error)

func diffCommand() *cobra.Command {
	o := &diffOptions{}
	var files []string
	command := o.command("diff -f FILE", "Show the objects that a change would create, change and delete on each cluster", cobra.NoArgs,
		func(command *cobra.Command, _ []string) error {
			objects, err := readObjects(command.InOrStdin(), files)
			if err != nil {
				return err
			}
			return o.show(command, func(ctx context.Context, differ *preview.Differ, hub packages.Hub) (*preview.Report, error) {
				return differ.Objects(ctx, hub.Client, hub.Namespace, objects)
			})
		})
	command.Example = "  wheel diff -f application.yaml\n  wheel diff changeorder more-memory -n shop -o markdown"
	command.Flags().StringArrayVarP(&files, "filename", "f", nil, "file or folder with Applications and their definitions, or - for standard input")
	o.addGit(command)
	o.addCurrent(command)
	command.AddCommand(diffDeployCommand())
	command.AddCommand(o.named(kinds.ChangeOrder, "Show what a ChangeOrder would still change, in each of its stages", diffOrder),
		o.named(kinds.PackageRevision, "Show what publishing a package revision would change in the Spaces of its package", diffRevision))
	return command
}

func diffOrder(name string) computeDiff {
	return func(ctx context.Context, differ *preview.Differ, hub packages.Hub) (*preview.Report, error) {
		order, err := changes.Hub{Hub: hub}.Order(ctx, name)
		if err != nil {
			return nil, err
		}
		return differ.Order(ctx, hub.Client, order)
	}
}

func diffRevision(name string) computeDiff {
	return func(ctx context.Context, differ *preview.Differ, hub packages.Hub) (*preview.Report, error) {
		revision, err := hub.Get(ctx, name)
		if err != nil {
			return nil, err
		}
		return differ.Revision(ctx, hub.Client, revision)
	}
}

func (o *diffOptions) named(kind kinds.Kind, short string, compute func(name string) computeDiff) *cobra.Command {
	command := o.command(kind.Word()+" NAME", short, cobra.ExactArgs(1), func(command *cobra.Command, args []string) error {
		return o.show(command, compute(args[0]))
	})
	command.Aliases, command.ValidArgsFunction = kind.Aliases, completeNames(kind)
	return command
}

// command returns a diff command. Exit code 1 is reserved for differences.
func (o *diffOptions) command(use, short string, check cobra.PositionalArgs, run func(*cobra.Command, []string) error) *cobra.Command {
	command := &cobra.Command{
		Use: use, Short: short, Long: short + ".\nIt changes nothing, and without --live reads only the hub. The values of Secrets are masked.\n" + diffExitCodes,
		Args: func(command *cobra.Command, args []string) error { return asDiffError(check(command, args)) },
		RunE: func(command *cobra.Command, args []string) error { return asDiffError(run(command, args)) },
	}
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return asDiffError(err) })
	flags := command.Flags()
	flags.StringVarP(&o.namespace, "namespace", "n", "default", "namespace on the hub")
	flags.StringVar(&o.context, "context", "", "context of the hub in the kubeconfig")
	flags.DurationVar(&o.timeout, "timeout", 10*time.Minute, "time limit for the diff")
	flags.StringVarP(&o.output, "output", "o", "", "json or markdown; default: text")
	o.live.addFlags(command)
	return command
}

func asDiffError(err error) error {
	if err == nil || errors.As(err, new(*exitError)) {
		return err
	}
	return &exitError{code: exitUnknown, err: err}
}

func readObjects(stdin io.Reader, files []string) (objects []*unstructured.Unstructured, err error) {
	if len(files) == 0 {
		return nil, errors.New("specify what to compare: -f FILE, --git DIR, changeorder NAME or packagerevision NAME")
	}
	for _, file := range files {
		var found []*unstructured.Unstructured
		if file == "-" {
			found, err = apply.Decode(stdin)
		} else {
			found, err = readPath(file)
		}
		if err != nil {
			return nil, err
		}
		objects = append(objects, found...)
	}
	return objects, nil
}

// readPath reads a file, or the files of a folder that kubectl apply would.
func readPath(path string) (objects []*unstructured.Unstructured, err error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return apply.Path(path)
	}
	for _, entry := range entries {
		if !entry.IsDir() && slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(entry.Name())) {
			found, err := apply.Path(filepath.Join(path, entry.Name()))
			if err != nil {
				return nil, err
			}
			objects = append(objects, found...)
		}
	}
	return objects, nil
}

func (o *diffOptions) show(command *cobra.Command, compute computeDiff) error {
	if err := checkDiffOutput(o.output); err != nil {
		return err
	}
	differ := newDiffer()
	defer differ.Close()
	if err := o.live.connect(differ); err != nil {
		return err
	}
	var report *preview.Report
	if err := o.run(command, "computing the diff", func(ctx context.Context, hub packages.Hub) (err error) {
		report, err = compute(ctx, differ, hub)
		return err
	}); err != nil {
		return err
	}
	return printDiff(command, report, o.output)
}

// newDiffer downloads charts with the user's Helm configuration.
func newDiffer() *preview.Differ {
	return preview.New(preview.Options{
		Workers: worker.Options{Memory: 2 << 30},
		Fetch: func(ctx context.Context, chart preview.Chart) ([]byte, error) {
			return deploy.RemoteChart{Name: chart.Name, Repository: chart.Repository, Version: chart.Version}.Download(ctx)
		},
	})
}

func checkDiffOutput(output string) error {
	if !slices.Contains([]string{"", "json", "markdown"}, output) {
		return fmt.Errorf("unknown output %q: use json or markdown, or none", output)
	}
	return nil
}

// printDiff returns the exit code of the report as an error.
func printDiff(command *cobra.Command, report *preview.Report, output string) (err error) {
	switch out := terminal.Printable(command.OutOrStdout()); output {
	case "json":
		err = printValue(command, report, output)
	case "markdown":
		_, err = io.WriteString(out, report.Markdown())
	default:
		_, err = io.WriteString(out, report.Text())
	}
	switch {
	case err != nil:
		return err
	case report.Fails():
		return &exitError{code: exitUnknown, err: errors.New("the change cannot be delivered: see its errors")}
	case report.Differs():
		return &exitError{code: exitDifferent}
	}
	return nil
}

// printPlanWithSummary prints the plan of an order and a summary of its diff. The summary is optional, so a failure to
// compute it is only printed.
func printPlanWithSummary(ctx context.Context, out io.Writer, hub changes.Hub, order *changev1alpha1.ChangeOrder) error {
	if err := changes.PrintPlan(out, order); err != nil || order.Status.Workflow == nil || order.Status.Phase.HasEnded() {
		return err
	}
	differ := newDiffer()
	defer differ.Close()
	out = terminal.Printable(out)
	if report, err := differ.Order(ctx, hub.Client, order); err != nil {
		fmt.Fprintln(out, "The summary of the changes is not available:", err)
	} else {
		fmt.Fprint(out, report.Summary())
	}
	if hub.DryRun {
		return nil
	}
	_, err := fmt.Fprintf(out, "Details: %s diff changeorder %s -n %s%s\n", terminal.Program, order.Name, order.Namespace, terminal.Context)
	return err
}

// addDryRun adds --dry-run to wheel deploy, with the exit codes of wheel diff.
func (o *deployOptions) addDryRun(command *cobra.Command) {
	command.Flags().BoolVar(&o.dryRun, "dry-run", false, "show what would change on the clusters, with the exit codes of wheel diff, and change nothing")
	command.Flags().StringVarP(&o.output, "output", "o", "", "with --dry-run, json or markdown; default: text")
	convert := func(err error) error {
		if o.dryRun {
			return asDiffError(err)
		}
		return err
	}
	check, run := command.Args, command.RunE
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return convert(err) })
	command.Args = func(command *cobra.Command, args []string) error {
		err := errors.Join(check(command, args), command.ValidateFlagGroups(), checkDiffOutput(o.output))
		switch {
		case o.output != "" && !o.dryRun:
			err = errors.New("--output needs --dry-run")
		case o.dryRun && command.Flags().Changed("git"):
			err = errors.New("--dry-run cannot read --git: pass the path of a checkout instead, or use wheel diff --git DIR")
		}
		return convert(err)
	}
	command.RunE = func(command *cobra.Command, args []string) error { return convert(run(command, args)) }
	o.live.addFlags(command)
}

// diff implements wheel deploy --dry-run.
func (o *deployOptions) diff(ctx context.Context, command *cobra.Command) error {
	d := &o.deployment
	var connectErr error // reported after errors in the files
	d.Hub.Client, connectErr = clusterClient(o.context)
	notDelivered, warnings, err := d.Load(ctx, o.source, d.Name)
	if err = cmp.Or(err, connectErr); err != nil {
		return err
	}
	printResolutions(command, d.Files)
	space, err := d.DryRun(ctx)
	if err != nil {
		return err
	}
	differ := newDiffer()
	defer differ.Close()
	if err := o.live.connect(differ); err != nil {
		return err
	}
	report, err := differ.Files(ctx, d.Hub.Client, space, d.Files)
	if err != nil {
		return err
	}
	for _, line := range notDelivered {
		report.Notes = append(report.Notes, "not delivered: "+line)
	}
	report.Notes = append(report.Notes, warnings...)
	return printDiff(command, report, o.output)
}
