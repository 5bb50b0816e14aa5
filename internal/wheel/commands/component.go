package commands

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/terminal"
)

// inspection holds the flags and client of commands that inspect Components on a cluster.
type inspection struct {
	spokeFlags
	output string
	// outputs are the supported machine-readable formats.
	outputs []string
	// cluster is set when the command runs.
	cluster client.WithWatch
}

// command returns the `component NAME` subcommand of a verb.
func (i *inspection) command(short string, run func(command *cobra.Command, name string) error) *cobra.Command {
	command := &cobra.Command{
		Use: "component NAME", Aliases: kinds.Component.Aliases, Short: short, Args: cobra.ExactArgs(1), ValidArgsFunction: completeNames(kinds.Component),
		RunE: func(command *cobra.Command, args []string) error {
			if err := i.connect(); err != nil {
				return err
			}
			return run(command, args[0])
		},
	}
	i.add(command)
	command.Flags().StringVarP(&i.output, "output", "o", "", strings.Join(i.outputs, " or ")+"; default: human-readable output")
	return command
}

func (i *inspection) connect() (err error) {
	if i.output != "" && !slices.Contains(i.outputs, i.output) {
		return fmt.Errorf("unknown output %q: use %s, or none", i.output, strings.Join(i.outputs, " or "))
	}
	i.cluster, err = clusterClient(i.context)
	return err
}

func (i *inspection) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: i.namespace, Name: name}
}

// whileSlow calls run, and shows progress on stderr if it is slow.
func whileSlow(command *cobra.Command, name string, run func() error) error {
	return terminal.WhileSlow(command.ErrOrStderr(), name, run)
}
