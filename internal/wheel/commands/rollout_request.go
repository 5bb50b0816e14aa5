package commands

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/operations"
	"wheelwright.dev/wheelwright/internal/wheel/request"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func rolloutRetry() *cobra.Command {
	command := requestCommand(corev1alpha1.ActionRetry, "Retry failed workflows from the step that failed, and run failed Jobs again")
	command.Example = "  wheel rollout retry shop -n shop\n  wheel rollout retry component/shop-db -n shop --clusters prod-eu"
	return command
}

func rolloutWorkflow() *cobra.Command {
	command := &cobra.Command{Use: "workflow", Short: "Restart, skip, terminate, resume and suspend workflows on clusters, from the hub"}
	command.AddCommand(
		requestCommand(corev1alpha1.ActionRestart, "Run the last workflow again; without --clusters, only where it waits for an action"),
		requestCommand(corev1alpha1.ActionSkip, "Skip the workflow of Components that have lost their status"),
		requestCommand(corev1alpha1.ActionTerminate, "End the workflow, so that a deletion continues without it; without --clusters, only where it waits for an action"),
		requestCommand(corev1alpha1.ActionResume, "Resume suspended workflows, and confirm delete workflows"),
		requestCommand(corev1alpha1.ActionSuspend, "Suspend running workflows: running Jobs continue, and no further step starts"),
	)
	return command
}

func requestCommand(requested corev1alpha1.WorkflowAction, short string) *cobra.Command {
	run := request.Request{Action: requested}
	var hubContext string
	command := &cobra.Command{
		Use: action.Word(requested) + " " + subjectUsage, Short: short,
		Long: short + ".\nNAME is a Space with its variants, or an Application. A component is named as on the clusters.\n" +
			"Waits for the result on each cluster. Exits with 1 if the action fails or applies nowhere, and with 3 if only unavailable clusters are left.",
		Args: func(_ *cobra.Command, args []string) (err error) {
			run.Subject, err = operations.ParseSubject(args)
			return err
		},
		ValidArgsFunction: completeSubject,
		RunE: func(command *cobra.Command, _ []string) (err error) {
			switch {
			case command.Flags().Changed("clusters") && (len(run.Clusters) == 0 || slices.Contains(run.Clusters, "")):
				return errors.New("--clusters must not be empty")
			case run.Timeout < time.Second || run.Timeout > 24*time.Hour:
				return errors.New("--timeout must be from 1s to 24h")
			}
			if run.Hub, err = clusterClient(hubContext); err != nil {
				return err
			}
			run.Report = func(line string) { fmt.Fprintln(command.OutOrStdout(), terminal.Clean(line)) }
			outcome, err := run.Run(command.Context())
			if outcome == rollouts.Offline {
				return &exitError{code: exitOffline}
			}
			return err
		},
	}
	flags := command.Flags()
	flags.StringVarP(&run.Namespace, "namespace", "n", "default", "namespace on the hub")
	flags.StringVar(&hubContext, "context", "", "context of the hub in the kubeconfig")
	flags.StringSliceVar(&run.Clusters, "clusters", nil, "clusters to act on; default: all")
	flags.DurationVar(&run.Timeout, "timeout", 10*time.Minute, "how long the request is valid, and its result is waited for")
	if requested == corev1alpha1.ActionRestart {
		flags.StringVar(&run.Step, "step", "", "step to restart from; earlier steps keep their results")
	}
	return command
}
