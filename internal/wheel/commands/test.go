package commands

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func testCommand() *cobra.Command {
	var options offline.TestOptions
	command := &cobra.Command{
		Use:   "test DIR",
		Short: "Run the test cases next to definitions: component/<name>/tests/<case>.yaml",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			options.Definitions = args[0]
			bench := offline.NewWorkbench(evaluate.Options{})
			defer bench.Close()
			results, err := bench.Test(command.Context(), options)
			if err != nil {
				return err
			}
			return printResults(terminal.Printable(command.OutOrStdout()), results, args[0])
		},
	}
	command.Flags().BoolVar(&options.Update, "update", false, "update the expected output of failing cases")
	return command
}

// printResults prints each case and its failures. It returns an error with the number of failed cases, if any.
func printResults(out io.Writer, results []offline.CaseResult, dir string) error {
	if len(results) == 0 {
		return fmt.Errorf("there are no cases in %s: expected component/<name>/tests/<case>.yaml, or component/<name>.tests/<case>.yaml beside a file", dir)
	}
	failed := 0
	for _, result := range results {
		label := "ok"
		switch {
		case len(result.Failures) > 0:
			label = "FAIL"
			failed++
		case result.Updated:
			label = "updated"
		}
		fmt.Fprintf(out, "%-8s%s\n", label, result.File)
		for _, failure := range result.Failures {
			fmt.Fprintln(out, "    "+strings.ReplaceAll(failure, "\n", "\n    "))
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d cases failed", failed, len(results))
	}
	return nil
}
