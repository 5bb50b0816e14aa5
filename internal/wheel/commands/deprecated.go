package commands

import (
	"fmt"

	"github.com/spf13/cobra"
)

// addDeprecated adds the hidden aliases that keep scripts for the first release working. Their warnings go to standard error.
func addDeprecated(root *cobra.Command) {
	for _, command := range root.Commands() {
		switch command.Name() {
		case "hub":
			reseal := resignCommand()
			reseal.Use, reseal.Hidden, reseal.Deprecated = "reseal", true, "use re-sign"
			command.AddCommand(reseal)
		case "get":
			application, _, _ := command.Find([]string{"application"})
			application.PreRunE = func(command *cobra.Command, _ []string) error {
				if output := command.Flag("output").Value; output.String() == "table" { // the former name of the default
					return output.Set("")
				}
				return nil
			}
		case "render":
			flags := command.Flags()
			flags.VarPF(flags.Lookup("values").Value, "context", "", "deprecated: use --values").Hidden = true
			command.MarkFlagsMutuallyExclusive("context", "values")
			command.PreRun = func(command *cobra.Command, _ []string) {
				if flags.Changed("context") {
					fmt.Fprintln(command.ErrOrStderr(), "warning: --context is deprecated: use --values")
				}
			}
		}
	}
}
