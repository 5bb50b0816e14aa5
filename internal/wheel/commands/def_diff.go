package commands

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	def "wheelwright.dev/wheelwright/cli/definitions"
	"wheelwright.dev/wheelwright/cli/terminal"
)

func defDiffCommand() *cobra.Command {
	var context string
	var all bool
	command := &cobra.Command{
		Use:   "diff DIR",
		Short: "Show how the definitions of a cluster differ from those of a folder",
		Long: "Show how the definitions of a cluster differ from those of a folder.\n" +
			"The exit code is 0 if none does, 1 if any does, and 2 if that cannot be determined.",
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			defs, err := readDefinitions(command.Context(), command.OutOrStdout(), args[0])
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			cluster, err := clusterClient(context)
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			differences, err := def.Diff(command.Context(), cluster, defs, all)
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			return printDifferences(terminal.Printable(command.OutOrStdout()), differences, len(defs), args[0])
		},
	}
	command.Flags().StringVar(&context, "context", "", "context of the hub, or of a spoke, in the kubeconfig")
	command.Flags().BoolVar(&all, "all", false, "count definitions that are only on the cluster")
	return command
}

func printDifferences(out io.Writer, differences []string, total int, dir string) error {
	for _, difference := range differences {
		fmt.Fprintln(out, difference)
	}
	if len(differences) == 0 {
		fmt.Fprintf(out, "All %d definitions of %s match the cluster.\n", total, dir)
		return nil
	}
	fmt.Fprintf(out, "Definitions that differ: %d. Next: %s def apply %s%s\n", len(differences), terminal.Program, dir, terminal.Context)
	return &exitError{code: exitDifferent}
}
