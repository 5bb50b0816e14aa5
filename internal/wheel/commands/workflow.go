package commands

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/cli/workflows"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// answerTimeout limits the wait for the agent's response.
const answerTimeout = 30 * time.Second

// spokeFlags locate a Component or a WorkflowRun.
type spokeFlags struct {
	namespace, context, step string
}

func (f *spokeFlags) add(command *cobra.Command) {
	command.Flags().StringVarP(&f.namespace, "namespace", "n", "default", "namespace of the Component or WorkflowRun")
	command.Flags().StringVar(&f.context, "context", "", "context of its cluster in the kubeconfig")
}

func workflowCommand() *cobra.Command {
	command := &cobra.Command{Use: "workflow", Short: "Suspend, resume and restart the workflow of a Component or a WorkflowRun, on its cluster"}
	command.Long = command.Short + ".\nFrom the hub, use " + terminal.Program + " rollout retry and " + terminal.Program + " rollout workflow."
	for verb, short := range map[string]string{
		"suspend":   "Suspend the workflow: running Jobs continue, and no further step starts",
		"resume":    "Resume a suspended workflow",
		"restart":   "Restart the last workflow; its steps do not reuse the results of the earlier run",
		"skip":      "Skip the workflow of a Component that has lost its status",
		"terminate": "Terminate the workflow; a deletion continues without it",
	} {
		command.AddCommand(workflowVerb(verb, short))
	}
	command.AddCommand(workflowLogs())
	return command
}

func workflowVerb(verb, short string) *cobra.Command {
	var flags spokeFlags
	command := &cobra.Command{
		Use: verb + " component|workflowrun NAME", Short: short, Args: workflowArgs, ValidArgsFunction: completeWorkflows,
		RunE: func(command *cobra.Command, args []string) error {
			spokeClient, err := clusterClient(flags.context)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(command.Context(), answerTimeout)
			defer cancel()
			key := client.ObjectKey{Namespace: flags.namespace, Name: args[1]}
			send := workflows.Ask
			if isWorkflowRun(args[0]) {
				send = workflows.AskRun
			}
			result, err := send(ctx, spokeClient, key, workflows.Request{Verb: verb, Step: flags.step})
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(command.OutOrStdout(), terminal.Clean(result.Message))
			return err
		},
	}
	flags.add(command)
	if verb == "restart" {
		command.Flags().StringVar(&flags.step, "step", "", "step to restart from; earlier steps keep their results")
	}
	return command
}

func workflowLogs() *cobra.Command {
	var flags spokeFlags
	command := &cobra.Command{
		Use: "logs component|workflowrun NAME", Short: "Show the results of the steps, and the logs of their Jobs",
		Args: workflowArgs, ValidArgsFunction: completeWorkflows,
		RunE: func(command *cobra.Command, args []string) error {
			config, err := kubeconfig(flags.context)
			if err != nil {
				return err
			}
			spokeClient, err := live.Connect(config)
			if err != nil {
				return err
			}
			spoke, err := kubernetes.NewForConfig(config)
			if err != nil {
				return err
			}
			key := client.ObjectKey{Namespace: flags.namespace, Name: args[1]}
			if isWorkflowRun(args[0]) {
				run := &corev1alpha1.WorkflowRun{}
				if err := spokeClient.Get(command.Context(), key, run); err != nil {
					return fmt.Errorf("reading WorkflowRun %s: %w", key, err)
				}
				return workflows.RunLogs(command.Context(), command.OutOrStdout(), spoke, run, flags.step)
			}
			component := &corev1alpha1.Component{}
			if err := spokeClient.Get(command.Context(), key, component); err != nil {
				return fmt.Errorf("reading Component %s: %w", key, err)
			}
			return workflows.Logs(command.Context(), command.OutOrStdout(), spoke, component, flags.step)
		},
	}
	flags.add(command)
	command.Flags().StringVar(&flags.step, "step", "", "show only this step")
	return command
}

func workflowArgs(_ *cobra.Command, args []string) error {
	if len(args) != 2 || args[0] != "component" && args[0] != "comp" && !isWorkflowRun(args[0]) {
		return fmt.Errorf("specify the owner of the workflow: component NAME or workflowrun NAME")
	}
	return nil
}

func isWorkflowRun(word string) bool { return word == "workflowrun" || word == "wrun" }

func completeWorkflows(command *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return []string{"component", "workflowrun"}, cobra.ShellCompDirectiveNoFileComp
	}
	kind := kinds.Component
	if isWorkflowRun(args[0]) {
		kind = kinds.Kind{GroupVersionKind: corev1alpha1.GroupVersion.WithKind("WorkflowRun")}
	}
	return completeNames(kind, args[0])(command, args, toComplete)
}
