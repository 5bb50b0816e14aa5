package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/operations"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// applicationFlags locate an Application.
type applicationFlags struct{ namespace, context string }

func rolloutCommand() *cobra.Command {
	command := &cobra.Command{Use: "rollout", Short: "Watch and control the rollout of a Space or an Application"}
	command.AddCommand(rolloutStatus(), rolloutHistory(), rolloutUndo(), rolloutPause(), rolloutResume(), rolloutRefresh(), rolloutConfirm(),
		rolloutRetry(), rolloutWorkflow())
	return command
}

// rolloutVerb returns a command that acts on one Application.
func rolloutVerb(verb, short string, run func(*cobra.Command, client.WithWatch, client.ObjectKey) error) *cobra.Command {
	var flags applicationFlags
	command := &cobra.Command{
		Use: verb + " application NAME", Short: short, ValidArgsFunction: completeNames(kinds.Application, "application"),
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 || args[0] != "application" && args[0] != "app" {
				return fmt.Errorf("specify the Application: application NAME")
			}
			return nil
		},
		RunE: func(command *cobra.Command, args []string) error {
			hubClient, err := clusterClient(flags.context)
			if err != nil {
				return err
			}
			return run(command, hubClient, client.ObjectKey{Namespace: flags.namespace, Name: args[1]})
		},
	}
	command.Flags().StringVarP(&flags.namespace, "namespace", "n", "default", "namespace of the Application on the hub")
	command.Flags().StringVar(&flags.context, "context", "", "context of the hub in the kubeconfig")
	return command
}

func rolloutRefresh() *cobra.Command {
	var dryRun bool
	var values string
	command := rolloutVerb("refresh", "Update all components to the hub's current definitions",
		func(command *cobra.Command, hubClient client.WithWatch, key client.ObjectKey) error {
			if dryRun {
				bench := offline.NewWorkbench(evaluate.Options{})
				defer bench.Close()
				return rollouts.PreviewRefresh(command.Context(), terminal.Printable(command.OutOrStdout()), hubClient, bench, key, values)
			}
			if err := rollouts.Refresh(command.Context(), hubClient, key); err != nil {
				return err
			}
			if err := checkRefreshed(command.Context(), hubClient, key); err != nil {
				return err
			}
			_, err := fmt.Fprintf(command.OutOrStdout(), "Application %s refreshed: %s rollout status application %s -n %s%s follows it\n",
				key, terminal.Program, key.Name, key.Namespace, terminal.Context)
			return err
		})
	command.Flags().BoolVar(&dryRun, "dry-run", false, "show how the rendered objects would change, without changing anything")
	command.Flags().StringVar(&values, "values", "", "with --dry-run, a file with what only the clusters know, as for "+terminal.Program+" render --values")
	return command
}

// checkRefreshed verifies the refresh of an Application that a Space released. The Space removes spec.refreshTime again, and the new
// definitions stay only if the hub has accepted them before.
func checkRefreshed(ctx context.Context, hubClient client.WithWatch, key client.ObjectKey) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	return rollouts.Follow(ctx, hubClient, key, func(event watch.EventType, app *corev1alpha1.Application) (bool, error) {
		if event == watch.Deleted {
			return false, fmt.Errorf("there is no Application %s", key)
		}
		space, isReleased := operations.SpaceOf(app)
		isObserved := app.Status.ObservedGeneration == app.Generation
		if isReleased && isObserved && len(app.Status.NewerDefinitions) > 0 {
			return false, fmt.Errorf("the Application %s still has its former definitions: Space %s may have reverted the refresh, so try again", key, space.Name)
		}
		return !isReleased || isObserved, nil
	})
}

func rolloutConfirm() *cobra.Command {
	var clusters, objects []string
	var dryRun bool
	command := rolloutVerb("confirm", "Allow the removal from the clusters, or of the objects on the hub, that wait for confirmation, once",
		func(command *cobra.Command, hubClient client.WithWatch, key client.ObjectKey) error {
			if command.Flags().Changed("clusters") && len(clusters) == 0 {
				return errors.New("--clusters must not be empty")
			}
			if command.Flags().Changed("objects") && len(objects) == 0 {
				return errors.New("--objects must not be empty")
			}
			confirmation := rollouts.Confirmation{OfSpace: command.Flags().Arg(0) == "space", Key: key, Clusters: clusters, Objects: objects, DryRun: dryRun}
			return confirmation.Run(command.Context(), terminal.Printable(command.OutOrStdout()), hubClient)
		})
	command.Use = "confirm (application | space) NAME"
	command.Args = func(_ *cobra.Command, args []string) error {
		if len(args) != 2 || !slices.Contains([]string{"application", "app", "space"}, args[0]) {
			return errors.New("specify the owner of the removal: application NAME, or space NAME")
		}
		return nil
	}
	command.ValidArgsFunction = func(command *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
		switch {
		case len(args) == 0:
			return []string{"application", "space"}, cobra.ShellCompDirectiveNoFileComp
		case args[0] == "space":
			return completeNames(kinds.Space, "space")(command, args, toComplete)
		}
		return completeNames(kinds.Application, "application")(command, args, toComplete)
	}
	command.Flags().StringSliceVar(&clusters, "clusters", nil, "clusters to confirm; default: all that wait now")
	command.Flags().StringSliceVar(&objects, "objects", nil, "for a Space that targets the hub, objects to confirm, such as Space/shop/web; default: all that wait now")
	command.Flags().BoolVar(&dryRun, "dry-run", false, "print the field to commit with GitOps, without changing anything")
	return command
}
