package commands

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func vetCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "vet DIR",
		Short: "Check a folder of definitions for errors",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			bench := offline.NewWorkbench(evaluate.Options{})
			defer bench.Close()
			problems, definitions, err := bench.Vet(command.Context(), args[0])
			if err != nil {
				return err
			}
			warnings, err := offline.Warnings(args[0])
			if err != nil {
				return err
			}
			for _, warning := range warnings {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning)
			}
			if len(problems) == 0 {
				if definitions == 0 {
					return fmt.Errorf("there are no definitions in %s: expected component/<name>/*.cue, trait/<name>/*.cue or step/<name>/*.cue", args[0])
				}
				fmt.Fprintf(command.OutOrStdout(), "no problems; definitions checked: %d\n", definitions)
			}
			return printProblems(terminal.Printable(command.OutOrStdout()), problems, args[0])
		},
	}
}

// printProblems prints each problem, and returns an error with their count, if any.
func printProblems(out io.Writer, problems []cue.Problem, dir string) error {
	for _, problem := range problems {
		fmt.Fprintln(out, problem)
	}
	switch len(problems) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("1 problem found in %s", dir)
	}
	return fmt.Errorf("%d problems found in %s", len(problems), dir)
}
