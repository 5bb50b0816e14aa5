package commands

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/overview"
	"wheelwright.dev/wheelwright/internal/wheel/inventory"
)

// lister holds the flags of wheel list.
type lister struct {
	inventory.Query
	context, output string
	allNamespaces   bool
}

func listCommand() *cobra.Command {
	l := &lister{}
	command := &cobra.Command{
		Use: "list", Aliases: []string{"ls"}, Args: cobra.NoArgs, RunE: l.run,
		Short: "Show which version of each deployment runs in each stage, and what is wrong",
		Example: `  wheel list -n demo
  wheel list -A --cluster prod-eu -o wide`,
	}
	flags := command.Flags()
	flags.StringVarP(&l.Namespace, "namespace", "n", "default", "namespace of the deployments")
	flags.BoolVarP(&l.allNamespaces, "all-namespaces", "A", false, "list the deployments of all namespaces")
	flags.StringVar(&l.Cluster, "cluster", "", "show what this cluster runs, which can be an earlier version during a rollout")
	flags.StringVar(&l.context, "context", "", "context of the hub in the kubeconfig")
	flags.StringVarP(&l.output, "output", "o", "", "wide, json or yaml; default: human-readable output")
	return command
}

func (l *lister) run(command *cobra.Command, _ []string) error {
	switch {
	case !slices.Contains([]string{"", "wide", "json", "yaml"}, l.output):
		return fmt.Errorf("unknown output %q: use wide, json or yaml, or none", l.output)
	case command.Flags().Changed("cluster") && l.Cluster == "":
		return errors.New("--cluster must name a cluster")
	case l.allNamespaces:
		l.Namespace = ""
	}
	hubClient, err := clusterClient(l.context)
	if err != nil {
		return err
	}
	var rows []overview.Row
	var warnings []string
	err = whileSlow(command, "reading the hub", func() (err error) {
		rows, warnings, err = inventory.Rows(command.Context(), hubClient, l.Query)
		return err
	})
	switch printWarnings(command, warnings); {
	case err != nil:
		return err
	case l.output == "json" || l.output == "yaml":
		return printValue(command, rows, l.output)
	case len(rows) == 0:
		fmt.Fprintln(command.ErrOrStderr(), l.nothingFound())
		return nil
	}
	return inventory.PrintRows(command.OutOrStdout(), rows, inventory.Format{Namespaces: l.Namespace == "", Wide: l.output == "wide", Now: time.Now()})
}

func (l *lister) nothingFound() string {
	message := "Nothing is deployed"
	if l.Cluster != "" {
		message += " to cluster " + l.Cluster
	}
	if l.Namespace == "" {
		return message + "."
	}
	return message + " from namespace " + l.Namespace + ". To list all namespaces, add -A."
}

func printWarnings(command *cobra.Command, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(command.ErrOrStderr(), "Warning: %s.\n", terminal.Clean(warning))
	}
}
