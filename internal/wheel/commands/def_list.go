package commands

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	def "wheelwright.dev/wheelwright/cli/definitions"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/connection"
)

func defListCommand() *cobra.Command {
	var kubeContext, output string
	var builtIn bool
	command := &cobra.Command{
		Use:   "list",
		Short: "List the built-in types and the definitions of a cluster",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			var cluster client.Client
			switch _, err := connection.Context(kubeContext).ClientConfig(); {
			case builtIn:
			case clientcmd.IsEmptyConfig(err):
				fmt.Fprintln(command.ErrOrStderr(), "No cluster is configured, so only the built-in types are listed.")
			default:
				if cluster, err = clusterClient(kubeContext); err != nil {
					return err
				}
			}
			listed, err := def.List(command.Context(), cluster)
			if err != nil {
				return fmt.Errorf("%w; --built-in lists the built-in types without a cluster", err)
			}
			if output != "table" {
				return printValue(command, listed, output)
			}
			rows := [][]string{{"KIND", "NAME", "SOURCE", "VERSION", "DESCRIPTION"}}
			for _, entry := range listed {
				rows = append(rows, []string{entry.Kind, entry.Name, entry.Source, cmp.Or(entry.Version, "-"), entry.Description})
			}
			return terminal.Table(command.OutOrStdout(), rows)
		},
	}
	command.Flags().StringVar(&kubeContext, "context", "", "context of the hub, or of a spoke, in the kubeconfig")
	command.Flags().BoolVar(&builtIn, "built-in", false, "list only the built-in types, without contacting a cluster")
	command.Flags().StringVarP(&output, "output", "o", "table", "table, json or yaml")
	return command
}
