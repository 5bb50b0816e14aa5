package commands

import (
	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/signing"
	"wheelwright.dev/wheelwright/cli/terminal"
)

// hubFlags locate the hub's manager.
type hubFlags struct {
	namespace, context string
}

func (f *hubFlags) add(command *cobra.Command) {
	command.Flags().StringVarP(&f.namespace, "namespace", "n", "wheelwright-system", "namespace of the hub's manager")
	command.Flags().StringVar(&f.context, "context", "", "context of the hub in the kubeconfig")
}

// withSigningHub runs a signing key operation, and prints interruptHint if it is interrupted.
func (f *hubFlags) withSigningHub(command *cobra.Command, interruptHint string, do func(signing.Hub) error) error {
	hubClient, err := clusterClient(f.context)
	if err != nil {
		return err
	}
	steps := terminal.NewSteps(command.OutOrStdout())
	defer steps.Close()
	err = do(signing.Hub{Client: hubClient, Namespace: f.namespace, Steps: steps})
	if err != nil && command.Context().Err() != nil {
		steps.Printf("%s\n", interruptHint)
	}
	return err
}

func keysCommand() *cobra.Command {
	var flags hubFlags
	output := ""
	command := &cobra.Command{
		Use:   "keys",
		Short: "Show the hub's signing keys, and how many works each has signed",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			hubClient, err := clusterClient(flags.context)
			if err != nil {
				return err
			}
			var found []signing.Key
			err = whileSlow(command, "reading the signed works", func() (err error) {
				found, err = signing.Hub{Client: hubClient, Namespace: flags.namespace}.Keys(command.Context())
				return err
			})
			if err != nil {
				return err
			}
			if output != "" {
				return printValue(command, found, output)
			}
			return signing.Print(command.OutOrStdout(), found)
		},
	}
	flags.add(command)
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; default: human-readable output")
	command.AddCommand(rotateCommand())
	return command
}

func rotateCommand() *cobra.Command {
	var flags hubFlags
	command := &cobra.Command{
		Use:   "rotate",
		Short: "Rotate the hub's signing key",
		Long: "Rotate the hub's signing key. The clusters learn the new key before the hub signs with it. The previous key is removed when no work\n" +
			"is signed with it any more. Nothing that runs on the clusters changes. The command does not wait for unavailable clusters, which learn\n" +
			"the key when they are available again. If the command is interrupted, run it again: it continues where it stopped.",
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			return flags.withSigningHub(command, "The rotation is not complete. To continue, run "+terminal.Program+" keys rotate"+terminal.Context+" again.", func(hub signing.Hub) error {
				return hub.Rotate(command.Context())
			})
		},
	}
	flags.add(command)
	return command
}

func hubCommand() *cobra.Command {
	command := &cobra.Command{Use: "hub", Short: "Maintain the hub"}
	command.AddCommand(resignCommand())
	return command
}

func resignCommand() *cobra.Command {
	var flags hubFlags
	command := &cobra.Command{
		Use:   "re-sign",
		Short: "Re-sign all deliveries after the hub was restored from a backup",
		Long: "Re-sign all deliveries. Clusters refuse content that is older than what they have accepted, which is all that a hub delivers\n" +
			"after it was restored from a backup. Its health data is outdated as well. This command delivers everything again, under new\n" +
			"revisions, and nothing counts as healthy until the clusters have answered. Changes made on the hub since the backup are lost: the\n" +
			"clusters return to the content of the backup.",
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			return flags.withSigningHub(command, "The hub continues in the background. "+terminal.Program+" keys"+terminal.Context+" shows what is signed.", func(hub signing.Hub) error {
				return hub.Resign(command.Context())
			})
		},
	}
	flags.add(command)
	return command
}
