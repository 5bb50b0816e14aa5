package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/internal/operations"
)

const (
	subjectUsage = "[space/ | application/ | component/]NAME"
	// takesNameAnnotation marks the commands that take a bare NAME as well as subcommands.
	takesNameAnnotation = "takes-name"
)

// subjectOptions are shared by all commands that take a deployment name.
type subjectOptions struct {
	subject            operations.Subject
	namespace, context string
	// timeout is 0 for none.
	timeout time.Duration
}

// command returns a command that calls run with an Operator and the timeout.
func (o *subjectOptions) command(verb, short string, run func(context.Context, *cobra.Command, operations.Operator) error) *cobra.Command {
	command := &cobra.Command{
		Use: verb + " " + subjectUsage, Short: short, ValidArgsFunction: completeSubject,
		Long: short + ".\nNAME is a Space with its variants, as given to wheel deploy, or an Application.",
		Args: func(_ *cobra.Command, args []string) (err error) {
			o.subject, err = operations.ParseSubject(args)
			return err
		},
		RunE: func(command *cobra.Command, _ []string) error {
			if o.timeout < 0 {
				return errors.New("--timeout must not be negative")
			}
			config, err := kubeconfig(o.context)
			if err != nil {
				return err
			}
			hubClient, err := live.Connect(config) // not clusterClient, which forces gates for authorized users
			if err != nil {
				return err
			}
			ctx, cancel := o.withTimeout(command.Context())
			defer cancel()
			return run(ctx, command, operations.Operator{
				Client: hubClient, Namespace: o.namespace, Report: func(line string) { fmt.Fprintln(command.OutOrStdout(), line) },
			})
		},
	}
	command.Flags().StringVarP(&o.namespace, "namespace", "n", "default", "namespace on the hub")
	command.Flags().StringVar(&o.context, "context", "", "context of the hub in the kubeconfig")
	return command
}

func (o *subjectOptions) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.timeout > 0 {
		return context.WithTimeout(ctx, o.timeout)
	}
	return context.WithCancel(ctx)
}

// withKinds lets a command for a bare NAME have a subcommand for each kind.
func withKinds(command *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	check, run := command.Args, command.RunE
	command.Args = func(command *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}
		return check(command, args)
	}
	command.RunE = func(command *cobra.Command, args []string) error {
		if len(args) == 0 && command.Flags().NFlag() == 0 {
			return command.Help()
		} else if err := check(command, args); err != nil {
			return err
		}
		return run(command, args)
	}
	command.Annotations = map[string]string{takesNameAnnotation: "true"}
	command.AddCommand(subcommands...)
	return command
}

// aliasAsName makes wheel why app mean the deployment named app. Cobra would take the word for the alias of a kind, although no name
// follows it.
func aliasAsName(args []string) []string {
	kind, rest, err := rootCommand().Find(args)
	if err != nil || !kind.HasParent() || kind.Parent().Annotations[takesNameAnnotation] == "" || kind.ParseFlags(rest) != nil || kind.Flags().NArg() > 0 {
		return args
	}
	count := func(words []string, word string) int {
		return len(slices.DeleteFunc(slices.Clone(words), func(other string) bool { return other != word }))
	}
	for _, alias := range kind.Aliases {
		if count(args, alias) > count(rest, alias) { // it can also be the value of a flag
			return slices.Concat([]string{kind.Parent().Name()}, rest, []string{"--", alias})
		}
	}
	return args
}

// completeSubject offers the names of Spaces and Applications, and the kinds that can come before a name.
func completeSubject(command *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	namesOf := func(kind kinds.Kind) []string {
		found, _ := completeNames(kind)(command, nil, toComplete)
		return found
	}
	var completions []string
	switch subject, _ := operations.ParseSubject(append(slices.Clone(args), "name")); {
	case len(args) == 0:
		if completions = append(namesOf(kinds.Space), namesOf(kinds.Application)...); !command.HasSubCommands() {
			completions = append(completions, "application", "space")
		}
	case subject.Kind == operations.KindSpace:
		completions = namesOf(kinds.Space)
	case subject.Kind == operations.KindApplication:
		completions = namesOf(kinds.Application)
	}
	return slices.Compact(slices.Sorted(slices.Values(completions))), cobra.ShellCompDirectiveNoFileComp
}

// exitFor maps a rollout outcome to an exit code, without a message.
func exitFor(outcome rollouts.Outcome) error {
	switch outcome {
	case rollouts.Failed:
		return &exitError{code: exitNotHealthy}
	case rollouts.Offline:
		return &exitError{code: exitOffline}
	}
	return nil
}
