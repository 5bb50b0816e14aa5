package commands

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/why"
)

// whyOnHub returns a command that explains a hub object.
func whyOnHub(use, short string, explain func(context.Context, changes.Hub, string) (why.HubAnswer, error)) *cobra.Command {
	hub, output := &changeHub{}, ""
	command := &cobra.Command{
		Use: use + " NAME", Short: short, Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			if output != "" && output != "json" && output != "yaml" {
				return fmt.Errorf("unknown output %q: use json or yaml, or none", output)
			}
			var answer why.HubAnswer
			err := hub.do(command, "reading the hub", func(ctx context.Context, hubClient changes.Hub) (err error) {
				answer, err = explain(ctx, hubClient, args[0])
				return err
			})
			return printAnswer(command, &answer, answer.Healthy, output, err)
		},
	}
	hub.addFlags(command, false)
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; default: human-readable output")
	return command
}

func whyOrderCommand() *cobra.Command {
	command := whyOnHub("changeorder", "Explain what blocks a ChangeOrder", func(ctx context.Context, hub changes.Hub, name string) (why.HubAnswer, error) {
		order, err := hub.Order(ctx, name)
		if err != nil {
			return why.HubAnswer{}, err
		}
		answer := why.ExplainOrder(order)
		if held := order.Status.Held; len(held) > 0 && changes.HasConflict(order, held[0].Space) {
			if revision, err := hub.Get(ctx, held[0].PackageRevision); err == nil { // without access to packages, keep the order's message
				answer.ShowConflicts(revision)
			}
		}
		return answer, nil
	})
	command.Aliases, command.ValidArgsFunction = kinds.ChangeOrder.Aliases, completeNames(kinds.ChangeOrder)
	return command
}

func whySpaceCommand() *cobra.Command {
	command := whyOnHub("space", "Explain why a Space is not healthy at its newest revision", func(ctx context.Context, hub changes.Hub, name string) (why.HubAnswer, error) {
		space, err := hub.Space(ctx, name)
		if err != nil {
			return why.HubAnswer{}, err
		}
		return explainWithUpstreams(ctx, hub.Client, space)
	})
	command.Aliases, command.ValidArgsFunction = kinds.Space.Aliases, completeNames(kinds.Space)
	return command
}

func whyClusterCommand() *cobra.Command {
	return whyOnHub("cluster", "Explain whether a cluster is reachable, and its deliveries are healthy", func(ctx context.Context, hub changes.Hub, name string) (why.HubAnswer, error) {
		return why.ExplainClusterFor(ctx, hub.Client, name, hub.Namespace)
	})
}
