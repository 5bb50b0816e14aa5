package commands

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/cli/versions"
	"wheelwright.dev/wheelwright/internal/platform/version"
)

func versionCommand() *cobra.Command {
	var flags hubFlags
	var onlyClient bool
	var output string
	command := &cobra.Command{
		Use:   "version",
		Short: "Show the versions of this client, of the hub and of the agents on its clusters",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if !slices.Contains([]string{"", "json", "yaml"}, output) {
				return fmt.Errorf("unknown output %q: use json or yaml, or none", output)
			}
			found := &versions.Versions{Client: version.Version}
			var hubErr error // the client version is printed regardless
			if !onlyClient {
				hubErr = whileSlow(command, "asking the hub", func() error { return flags.versions(command, found) })
			}
			for _, warning := range found.Warnings() {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning)
			}
			if output != "" {
				return errors.Join(printValue(command, found, output), hubErr)
			}
			return errors.Join(found.Print(command.OutOrStdout()), hubErr)
		},
	}
	flags.add(command)
	command.Flags().BoolVar(&onlyClient, "client", false, "show the version of this client alone, without a cluster")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; default: human-readable output")
	return command
}

func (f *hubFlags) versions(command *cobra.Command, found *versions.Versions) error {
	hubClient, err := clusterClient(f.context)
	if err != nil {
		return err
	}
	return found.Read(command.Context(), hubClient, f.namespace)
}
