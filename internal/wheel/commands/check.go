package commands

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/internal/wheel/hubcheck"
)

func checkCommand() *cobra.Command {
	var flags hubFlags
	var output string
	var user hubcheck.User
	command := &cobra.Command{
		Use:   "check",
		Short: "Examine a hub before or after installation, and print the fix for each problem",
		Long: `Examine a hub before or after installation, and print the fix for each problem.

It checks the versions of Kubernetes and OCM, the CRDs, the hub manager, the addon on each
cluster, and the cluster set bindings. It changes nothing.

With --as, it checks a user instead: what they can do in the namespace, and whether they could
bypass a gate of its Spaces. Checking another user needs the permission to impersonate them.

The exit code is 1 if there are errors, 2 if something could not be checked, and 0 otherwise.
Installation steps that remain are warnings.`,
		Example: `  wheel check
  wheel check --as USER --as-group team-a -n team-a`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			switch findings, err := checkHub(command, flags, user, output); {
			case findings.Has(hubcheck.Error):
				return &exitError{code: exitNotHealthy, err: err}
			case err != nil || findings.Has(hubcheck.Unknown):
				return &exitError{code: exitUnknown, err: err}
			}
			return nil
		},
	}
	flags.add(command)
	command.Flag("namespace").Usage += ", or with --as the namespace to check"
	command.Flags().StringVar(&user.Name, "as", "", "check the permissions of this user, or of system:serviceaccount:NAMESPACE:NAME")
	command.Flags().StringArrayVar(&user.Groups, "as-group", nil, "a group of that user; can be repeated")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; default: human-readable output")
	return command
}

func checkHub(command *cobra.Command, flags hubFlags, user hubcheck.User, output string) (findings hubcheck.Findings, err error) {
	if !slices.Contains([]string{"", "json", "yaml"}, output) {
		return nil, fmt.Errorf("unknown output %q: use json or yaml, or none", output)
	}
	if user.Name == "" && (len(user.Groups) > 0 || command.Flag("as").Changed) {
		return nil, errors.New("name the user to check with --as")
	}
	if user.Name != "" && !command.Flag("namespace").Changed {
		return nil, errors.New("--as checks one namespace: name it with --namespace")
	}
	config, err := kubeconfig(flags.context)
	if err != nil {
		return nil, err
	}
	config.Timeout = 30 * time.Second
	if err := whileSlow(command, "checking the hub", func() (err error) {
		if user.Name != "" {
			findings, err = hubcheck.RunAs(command.Context(), config, user, flags.namespace)
		} else {
			findings, err = hubcheck.Run(command.Context(), config, flags.namespace)
		}
		return err
	}); err != nil {
		return nil, err
	}
	if output != "" {
		return findings, printValue(command, findings, output)
	}
	return findings, findings.Print(command.OutOrStdout())
}
