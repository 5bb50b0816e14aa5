package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	def "wheelwright.dev/wheelwright/cli/definitions"
	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func defCommand() *cobra.Command {
	command := &cobra.Command{Use: "def", Short: "List definitions, apply them from a folder to a cluster, and import them from KubeVela"}
	command.AddCommand(defListCommand(), defApplyCommand(), defDiffCommand(), defImportCommand())
	return command
}

func defApplyCommand() *cobra.Command {
	var options def.ApplyOptions
	var kubeContext, output string
	command := &cobra.Command{
		Use:   "apply DIR",
		Short: "Apply the definitions of a folder to a cluster, if none of them is broken",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			if !slices.Contains([]string{"table", "json", "yaml"}, output) {
				return fmt.Errorf("unknown output %q: use table, json or yaml", output)
			}
			defs, err := readDefinitions(command.Context(), command.OutOrStdout(), args[0])
			if err != nil {
				return err
			}
			if options.DryRun && output != "table" {
				return printDefinitions(command.OutOrStdout(), defs, output)
			}
			cluster, err := clusterClient(kubeContext)
			if err != nil {
				return err
			}
			results, err := def.Apply(command.Context(), cluster, defs, options)
			if err != nil && len(results) > 0 { // show the partial results
				err = errors.Join(err, def.Print(command.ErrOrStderr(), results))
			}
			if err != nil {
				return err
			}
			return printApplied(command, results, output, args[0], options)
		},
	}
	command.Flags().StringVar(&kubeContext, "context", "", "context of the hub, or of a spoke, in the kubeconfig")
	command.Flags().BoolVar(&options.DryRun, "dry-run", false,
		"validate with a server-side dry run; with -o json or yaml, print the objects without contacting a cluster")
	command.Flags().BoolVar(&options.Force, "force", false, "take over what other field managers own")
	command.Flags().StringVarP(&output, "output", "o", "table", "table, json or yaml")
	return command
}

// readDefinitions reads a folder of definitions. It prints any problems, and returns an error with their count.
func readDefinitions(ctx context.Context, out io.Writer, dir string) ([]def.Definition, error) {
	bench := offline.NewWorkbench(evaluate.Options{})
	defer bench.Close()
	defs, problems, err := def.Read(ctx, bench, dir)
	if err != nil {
		return nil, err
	}
	return defs, printProblems(out, problems, dir)
}

func printDefinitions(out io.Writer, defs []def.Definition, output string) error {
	if output == "json" {
		return def.WriteJSON(out, defs)
	}
	return def.WriteYAML(out, defs)
}

// printApplied prints the results and the next step. It returns an error with the number of failures, if any.
func printApplied(command *cobra.Command, results []def.Result, output, dir string, options def.ApplyOptions) error {
	failures := def.Failures(results)
	if output != "table" {
		if err := printValue(command, results, output); err != nil {
			return err
		}
	} else if err := printAppliedTable(command.OutOrStdout(), results, dir, options); err != nil {
		return err
	}
	if failures > 0 {
		return fmt.Errorf("%d of %d definitions were not applied: fix the reported problems, and run %s def apply %s%s again",
			failures, len(results), terminal.Program, dir, terminal.Context)
	}
	return nil
}

func printAppliedTable(out io.Writer, results []def.Result, dir string, options def.ApplyOptions) error {
	if err := def.Print(out, results); err != nil {
		return err
	}
	switch {
	case def.Failures(results) > 0: // the error suggests the next step
	case options.DryRun:
		fmt.Fprintf(out, "\nNothing was written. Next: %s def apply %s%s\n", terminal.Program, dir, terminal.Context)
	default:
		fmt.Fprintf(out, "\nComponents adopt the new definitions with their next change, or with %[1]s rollout refresh. Next: %[1]s schema NAME --definitions %[2]s\n",
			terminal.Program, dir)
	}
	return nil
}
