package commands

import (
	"fmt"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/cli/vald"
)

func valdCommand() *cobra.Command {
	command := &cobra.Command{Use: "vald", Short: "Show the objects that a ValdOperatorRelease delivers to its clusters"}
	command.AddCommand(valdRenderCommand(), valdDiffCommand())
	return command
}

func valdRenderCommand() *cobra.Command {
	var options vald.Options
	var output string
	var byCluster bool
	command := &cobra.Command{
		Use:   "render -f VOR.yaml",
		Short: "Print the objects that each cluster would get, without a cluster",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			result, err := vald.Render(command.Context(), options)
			if err != nil {
				return err
			}
			for _, warning := range result.Warnings {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning)
			}
			if byCluster {
				return printValue(command, result.Clusters, output)
			}
			var objects []rendered
			for _, cluster := range result.Clusters {
				for _, object := range cluster.Objects {
					objects = append(objects, rendered{"cluster: " + cluster.Cluster, object})
				}
			}
			return printObjects(command, objects, output)
		},
	}
	addValdFlags(command, &options)
	command.Flags().BoolVar(&byCluster, "by-cluster", false, "print a list of clusters, each with its objects, in place of the objects alone")
	command.Flags().StringVarP(&output, "output", "o", "yaml", "yaml or json")
	return command
}

func valdDiffCommand() *cobra.Command {
	var options vald.Options
	var context string
	command := &cobra.Command{
		Use:   "diff -f VOR.yaml",
		Short: "Show how the objects that each cluster would get differ from those that it was sent",
		Long: "Show how the objects that each cluster would get differ from those that it was sent.\n" +
			"The exit code is 0 if none does, 1 if any does, and 2 if that cannot be determined.",
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			cluster, err := clusterClient(context)
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			differences, warnings, err := vald.Diff(command.Context(), cluster, options)
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			for _, warning := range warnings {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning)
			}
			for _, difference := range differences {
				fmt.Fprintln(terminal.Printable(command.OutOrStdout()), difference)
			}
			if len(differences) > 0 {
				return &exitError{code: exitDifferent}
			}
			fmt.Fprintln(command.OutOrStdout(), "All clusters match the file.")
			return nil
		},
	}
	addValdFlags(command, &options)
	command.Flags().StringVar(&context, "context", "", "context of the hub in the kubeconfig")
	return command
}

func addValdFlags(command *cobra.Command, options *vald.Options) {
	command.Flags().StringVarP(&options.File, "filename", "f", "", "file of the ValdOperatorRelease, YAML or JSON")
	command.Flags().StringVar(&options.Environment, "env-file", "", "file with the hub's variables, a NAME=value in each line; without it they have their defaults")
	command.Flags().StringSliceVar(&options.Capability, "capability", nil, "node pools that the clusters have: general, agent; without it, all of them")
	_ = command.MarkFlagRequired("filename") // fails only for unknown flags
}
