package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// changeHub holds the hub connection flags of the change commands.
type changeHub struct {
	packageHub
	dryRun bool
}

func (h *changeHub) addFlags(command *cobra.Command, changes bool) {
	h.packageHub.addFlags(command)
	if changes {
		command.Flags().BoolVar(&h.dryRun, "dry-run", false, "show what would happen, without changing anything")
	}
}

func (h *changeHub) do(command *cobra.Command, name string, run func(context.Context, changes.Hub) error) error {
	return h.run(command, name, func(ctx context.Context, hub packages.Hub) error {
		return run(ctx, changes.Hub{Hub: hub, DryRun: h.dryRun})
	})
}

// show prints an order, with a notice if this is a dry run.
func (h *changeHub) show(command *cobra.Command, order *v1alpha1.ChangeOrder) error {
	if h.dryRun {
		fmt.Fprintln(command.OutOrStdout(), "Nothing was changed. This is what would happen:")
	}
	return changes.View{Width: terminal.Width(command.OutOrStdout()), Now: time.Now()}.Print(command.OutOrStdout(), order)
}

// change updates an order as the calling user, and prints it.
func (h *changeHub) change(command *cobra.Command, name string, change func(user string, order *v1alpha1.ChangeOrder) error) error {
	var changed *v1alpha1.ChangeOrder
	err := h.do(command, "waiting for the hub", func(ctx context.Context, hub changes.Hub) error {
		user, err := hub.User(ctx)
		if err != nil {
			return err
		}
		changed, err = hub.Steer(ctx, name, func(order *v1alpha1.ChangeOrder) error {
			if order.Status.Phase.HasEnded() {
				return fmt.Errorf("ChangeOrder %s has ended: %s", name, changes.Message(order))
			}
			return change(user, order)
		})
		return err
	})
	if err != nil {
		return err
	}
	return h.show(command, changed)
}

// create creates an order. If the hub refuses it, the order is kept but demoted, and is reconciled again when it
// changes.
func create(ctx context.Context, hubClient changes.Hub, order *v1alpha1.ChangeOrder) (*v1alpha1.ChangeOrder, error) {
	order, err := hubClient.Create(ctx, order)
	if err == nil && isRefused(order) {
		return nil, hubClient.Demote(ctx, order, fmt.Errorf("the hub refuses ChangeOrder %s: %s", order.Name, changes.Message(order)))
	}
	return order, err
}

// isRefused reports whether the hub has refused the order's current generation.
func isRefused(order *v1alpha1.ChangeOrder) bool {
	return order.Status.Phase == v1alpha1.PhaseRefused && order.Status.ObservedGeneration >= order.Generation
}

func changeOrderCommand() *cobra.Command {
	command := &cobra.Command{
		Use: "changeorder", Aliases: []string{"order", "co"}, Short: "Promote a change through the stages of a fleet",
		Long: `Promote a change through the stages of a fleet.

A change is published in the base of a component. A ChangeOrder brings it to the variants of the component, in the stages of a ChangeWorkflow: each stage
begins when the one before has proven the change.`,
	}
	command.AddCommand(orderCreateCommand(), orderPlanCommand(), orderStatusCommand(), orderPromoteCommand(), orderApproveCommand())
	command.AddCommand(orderPauseCommand("pause", true), orderPauseCommand("resume", false), orderAbortCommand(), orderRetryCommand(), orderRollbackCommand())
	command.AddCommand(orderReportCommand(), orderSimulateCommand())
	return command
}

// orderVerb returns a command that acts on one order.
func orderVerb(use, short string, changes bool, run func(*cobra.Command, *changeHub, string) error) *cobra.Command {
	hub := &changeHub{}
	command := &cobra.Command{
		Use: use + " ORDER", Short: short, Args: cobra.ExactArgs(1), ValidArgsFunction: completeNames(kinds.ChangeOrder),
		RunE: func(command *cobra.Command, args []string) error { return run(command, hub, args[0]) },
	}
	hub.addFlags(command, changes)
	return command
}

func orderCreateCommand() *cobra.Command {
	var spec v1alpha1.ChangeOrderSpec
	var wait bool
	command := orderVerb("create", "Create an order for the newest revision of a Space, and show its plan", true, func(command *cobra.Command, hub *changeHub, name string) error {
		if wait && spec.PromoteTo == "" {
			return errors.New("--wait needs --to, since an order that is not promoted does not start")
		}
		spec.Workflow.Space = cmp.Or(spec.Workflow.Space, spec.Space)
		order := &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: hub.namespace, Name: name}, Spec: spec}
		err := hub.do(command, "waiting for the hub to plan it", func(ctx context.Context, hubClient changes.Hub) error {
			user, err := hubClient.User(ctx)
			if err != nil {
				return err
			}
			order.Spec.Author = user
			if spec.PromoteTo != "" {
				order.Spec.PromotedBy = user
			}
			order, err = create(ctx, hubClient, order)
			return err
		})
		if err != nil {
			return err
		}
		if hub.dryRun {
			return hub.do(command, "computing the diff", func(ctx context.Context, hubClient changes.Hub) error {
				return printPlanWithSummary(ctx, command.OutOrStdout(), hubClient, order)
			})
		}
		if err := changes.PrintPlan(command.OutOrStdout(), order); err != nil || order.Status.Workflow == nil {
			return err
		}
		if wait {
			return hub.follow(command, name, true)
		}
		next := changes.Command(order, "promote")
		if spec.PromoteTo != "" {
			next = changes.Command(order, "status") + " --watch"
		}
		fmt.Fprintln(command.OutOrStdout(), "Next:", next)
		return nil
	})
	flags := command.Flags()
	flags.StringVar(&spec.Space, "space", "", "Space that the change was made in")
	flags.StringVar(&spec.Workflow.Space, "workflow", "", "Space that has the ChangeWorkflow, in its spec or in its package; default: --space")
	flags.StringVar(&spec.Workflow.Name, "workflow-name", "", "name of the ChangeWorkflow, if the package has several")
	flags.StringVar(&spec.PackageRevision, "revision", "", "PackageRevision with the change; default: the newest published one")
	flags.StringVar(&spec.Description, "description", "", "description of the change")
	flags.StringSliceVar(&spec.InScopeSpaces, "in-scope", nil, "limit the order to these Spaces")
	flags.StringVar(&spec.PromoteTo, "to", "", "promote the change automatically up to this stage")
	flags.BoolVar(&wait, "wait", false, "wait until the stage of --to is proven; exits with 1 if the change fails or is rolled back, or a --timeout that you set passes")
	command.MarkFlagsMutuallyExclusive("wait", "dry-run")
	_ = command.MarkFlagRequired("space") // the flag exists
	return command
}

func orderPlanCommand() *cobra.Command {
	return orderVerb("plan", "Show which Spaces get the change in which stage", false, func(command *cobra.Command, hub *changeHub, name string) error {
		return hub.do(command, "reading the hub", func(ctx context.Context, hubClient changes.Hub) error {
			order, err := hubClient.Order(ctx, name)
			if err != nil {
				return err
			}
			return printPlanWithSummary(ctx, command.OutOrStdout(), hubClient, order)
		})
	})
}

func orderStatusCommand() *cobra.Command {
	var follow bool
	var output string
	command := orderVerb("status", "Show the progress of a ChangeOrder, and what it waits for", false, func(command *cobra.Command, hub *changeHub, name string) error {
		if output != "" && output != "json" && output != "yaml" {
			return fmt.Errorf("unknown output %q: use json or yaml, or none", output)
		}
		if follow {
			return hub.follow(command, name, false)
		}
		var order *v1alpha1.ChangeOrder
		err := hub.do(command, "reading the hub", func(ctx context.Context, hubClient changes.Hub) (err error) {
			order, err = hubClient.Order(ctx, name)
			return err
		})
		switch {
		case err != nil:
			return err
		case output != "":
			return printValue(command, order, output)
		}
		return hub.show(command, order)
	})
	command.Flags().BoolVarP(&follow, "watch", "w", false, "follow the order to its end; exits with 1 if the change does not arrive, a Space fails, or a --timeout that you set passes")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; default: human-readable output")
	command.MarkFlagsMutuallyExclusive("watch", "output")
	return command
}

// follow watches an order. It repaints the view on a terminal, and otherwise prints each new message. With forResult,
// it also returns once the target stage has settled, and treats an interrupt as a failure.
func (h *changeHub) follow(command *cobra.Command, name string, forResult bool) error {
	cluster, err := clusterClient(h.context)
	if err != nil {
		return err
	}
	hub := changes.Hub{Hub: packages.Hub{Client: cluster, Namespace: h.namespace}}
	screen, errDone := changes.NewScreen(command.OutOrStdout()), errors.New("done")
	ctx := command.Context()
	if command.Flags().Changed("timeout") && h.timeout > 0 { // the default is for single requests, and an order can take days
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, h.timeout)
		defer cancel()
	}
	var last *v1alpha1.ChangeOrder
	var hasSettled, isHealthy bool
	err = hub.Follow(ctx, name, func(order *v1alpha1.ChangeOrder) error {
		last = order
		if err := screen.Show(order); err != nil {
			return err
		}
		if forResult {
			hasSettled, isHealthy = changes.Arrival(order)
		}
		if hasSettled || order.Status.Phase.HasEnded() || isRefused(order) || changes.HasFailed(order) {
			return errDone
		}
		return nil
	})
	switch {
	case command.Context().Err() != nil && forResult:
		return &exitError{code: exitNotHealthy, err: fmt.Errorf("interrupted; ChangeOrder %s continues", name)}
	case command.Context().Err() != nil:
		return nil
	case !errors.Is(err, errDone) && ctx.Err() != nil && last != nil:
		return &exitError{code: exitNotHealthy, err: fmt.Errorf("ChangeOrder %s has not ended within %s: %s", name, h.timeout, changes.Message(last))}
	case !errors.Is(err, errDone):
		return err
	case isHealthy:
		fmt.Fprintf(command.OutOrStdout(), "Stage %s has the change, and is healthy with it\n", last.Spec.PromoteTo)
	case hasSettled || changes.HasFailed(last):
		return &exitError{code: exitNotHealthy, err: fmt.Errorf("ChangeOrder %s is blocked: %s why changeorder %s -n %s%s", name, terminal.Program, name, h.namespace, terminal.Context)}
	case !changes.IsComplete(last):
		return &exitError{code: exitNotHealthy}
	}
	return nil
}

func orderPromoteCommand() *cobra.Command {
	var to string
	command := orderVerb("promote", "Promote a change to the next stage, as soon as its gate opens", true, func(command *cobra.Command, hub *changeHub, name string) error {
		return hub.change(command, name, func(user string, order *v1alpha1.ChangeOrder) error {
			return changes.Promote(order, user, to)
		})
	})
	command.Flags().StringVar(&to, "to", "", "promote the change automatically up to this stage; default: the next one")
	return command
}

func orderApproveCommand() *cobra.Command {
	var stage, reason string
	var reject, force bool
	command := orderVerb("approve", "Approve, reject or force a stage", true, func(command *cobra.Command, hub *changeHub, name string) error {
		return hub.change(command, name, func(user string, order *v1alpha1.ChangeOrder) error {
			// Keep the same stage when retrying after a conflict, even if the order has advanced.
			stage = cmp.Or(stage, order.Status.Next)
			decision := v1alpha1.Decision{Type: v1alpha1.DecisionApprove, Stage: stage, Reason: reason, Contents: order.Status.Contents}
			switch {
			case reject:
				decision.Type = v1alpha1.DecisionReject
			case force:
				decision.Type = v1alpha1.DecisionForce
			}
			if stage == "" {
				return fmt.Errorf("ChangeOrder %s enters no stage now: name one with --stage", name)
			}
			if order.Status.Workflow != nil && !slices.ContainsFunc(order.Status.Stages, func(status v1alpha1.StageStatus) bool { return status.Name == stage }) {
				return fmt.Errorf("ChangeOrder %s has no stage %s: %s lists them", name, stage, changes.Command(order, "plan"))
			}
			changes.Decide(order, user, decision)
			return nil
		})
	})
	flags := command.Flags()
	flags.StringVar(&stage, "stage", "", "stage to approve, reject or force; default: the next one")
	flags.StringVar(&reason, "reason", "", "reason for the decision; required with --reject and --force")
	flags.BoolVar(&reject, "reject", false, "block the stage")
	flags.BoolVar(&force, "force", false, "start the stage regardless of its prerequisites, soak and approvals")
	command.MarkFlagsMutuallyExclusive("reject", "force")
	return command
}

func orderPauseCommand(name string, paused bool) *cobra.Command {
	short := map[bool]string{true: "Pause a ChangeOrder and the rollouts that it started", false: "Resume a paused ChangeOrder"}[paused]
	return orderVerb(name, short, true, func(command *cobra.Command, hub *changeHub, name string) error {
		return hub.change(command, name, func(_ string, order *v1alpha1.ChangeOrder) error {
			order.Spec.Paused = paused
			return nil
		})
	})
}

func orderAbortCommand() *cobra.Command {
	var reason string
	command := orderVerb("abort", "Abort a ChangeOrder; clusters that have the change keep it, and no others get it", true, func(command *cobra.Command, hub *changeHub, name string) error {
		return hub.change(command, name, func(user string, order *v1alpha1.ChangeOrder) error {
			changes.Decide(order, user, v1alpha1.Decision{Type: v1alpha1.DecisionAbort, Reason: reason})
			return nil
		})
	})
	command.Flags().StringVar(&reason, "reason", "", "reason for aborting")
	_ = command.MarkFlagRequired("reason") // the flag exists
	return command
}

func orderRetryCommand() *cobra.Command {
	var space string
	var decisions conflictFlags
	command := orderVerb("retry", "Retry failed Spaces, or resolve their merge conflicts", true, func(command *cobra.Command, hub *changeHub, name string) error {
		if space == "" {
			return hub.change(command, name, func(user string, order *v1alpha1.ChangeOrder) error {
				changes.Decide(order, user, v1alpha1.Decision{Type: v1alpha1.DecisionRetry})
				return nil
			})
		}
		if hub.dryRun {
			return errors.New("only the hub can tell whether a change merges: leave out --dry-run, or --take, --conflict and --edit to see the conflicts")
		}
		return decisions.resolve(command, func(conflict packagev1alpha1.ConflictAction, resolve []packagev1alpha1.ConflictResolution) error {
			return hub.do(command, "merging the change", func(ctx context.Context, hubClient changes.Hub) error {
				revision, err := hubClient.HeldRevision(ctx, name, space)
				if err != nil {
					return err
				}
				if _, err = hubClient.Hub.Change(ctx, revision, func(spec *packagev1alpha1.PackageRevisionSpec) {
					spec.Tasks[0].Upgrade.Conflict, spec.Tasks[0].Upgrade.Resolve = conflict, resolve
				}); err != nil {
					return err
				}
				// A status --watch that follows must not find the old conflict. The decision counts even if this wait fails.
				_, _ = hubClient.Await(ctx, &v1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Name: name}}, func(current *v1alpha1.ChangeOrder) bool {
					return !changes.HasConflict(current, space)
				})
				fmt.Fprintf(command.OutOrStdout(), "Space %s can take the change now\n", space)
				return nil
			})
		})
	})
	command.Flags().StringVar(&space, "space", "", "Space with conflicts")
	decisions.addFlags(command)
	return command
}

func orderRollbackCommand() *cobra.Command {
	var fast bool
	var newName string
	command := orderVerb("rollback", "Create a ChangeOrder that rolls back another one, last stage first", true, func(command *cobra.Command, hub *changeHub, name string) error {
		var order *v1alpha1.ChangeOrder
		err := hub.do(command, "waiting for the hub to plan it", func(ctx context.Context, hubClient changes.Hub) error {
			user, err := hubClient.User(ctx)
			if err != nil {
				return err
			}
			original, err := hubClient.Order(ctx, name)
			if err != nil {
				return err
			}
			if !original.Status.Phase.HasEnded() {
				return fmt.Errorf("ChangeOrder %s is still in progress: %s", name, changes.Command(original, "abort")+" --reason WHY")
			}
			order, err = create(ctx, hubClient, changes.Rollback(original, newName, user, fast))
			return err
		})
		if err != nil {
			return err
		}
		return hub.show(command, order)
	})
	command.Flags().StringVar(&newName, "name", "", "name of the new order; default: ORDER-back")
	command.Flags().BoolVar(&fast, "fast", false, "skip soaks; health is still required")
	return command
}

func orderReportCommand() *cobra.Command {
	var output string
	command := orderVerb("report", "Export the history of a ChangeOrder as HTML or JSON", false, func(command *cobra.Command, hub *changeHub, name string) error {
		if output != "html" && output != "json" {
			return fmt.Errorf("unknown output %q: use html or json", output)
		}
		var report *changes.Report
		err := hub.do(command, "reading the log", func(ctx context.Context, hubClient changes.Hub) (err error) {
			report, err = hubClient.Report(ctx, name)
			return err
		})
		switch {
		case err != nil:
			return err
		case output == "json":
			return printValue(command, report, output)
		}
		return report.WriteHTML(command.OutOrStdout())
	})
	command.Flags().StringVarP(&output, "output", "o", "html", "html or json")
	return command
}

func orderSimulateCommand() *cobra.Command {
	var fail, offline string
	var chances changes.Chances
	command := orderVerb("simulate", "Simulate a ChangeOrder with failing clusters", false, func(command *cobra.Command, hub *changeHub, name string) (err error) {
		if chances.Fail, err = percentage(fail); err != nil {
			return err
		}
		if chances.Offline, err = percentage(offline); err != nil {
			return err
		}
		if chances.Clusters < 0 {
			return fmt.Errorf("--clusters %d: the number must not be negative", chances.Clusters)
		}
		return hub.do(command, "simulating", func(ctx context.Context, hubClient changes.Hub) error {
			order, err := hubClient.Order(ctx, name)
			if err != nil {
				return err
			}
			if order.Status.Workflow == nil {
				return fmt.Errorf("ChangeOrder %s has no plan: %s", name, changes.Message(order))
			}
			facts, err := hubClient.Facts(ctx, order)
			if err != nil {
				return err
			}
			return changes.Simulate(command.OutOrStdout(), facts, order, chances)
		})
	})
	flags := command.Flags()
	flags.StringVar(&fail, "fail", "0%", "probability that a cluster fails with the change")
	flags.StringVar(&offline, "offline", "0%", "probability that a cluster is unavailable")
	flags.IntVar(&chances.Clusters, "clusters", 0, "clusters of each Space; default: as many as its target selects")
	flags.Uint64Var(&chances.Seed, "seed", 1, "seed of the random failures")
	return command
}

func percentage(text string) (float64, error) {
	var value float64
	if _, err := fmt.Sscanf(text, "%f%%", &value); err != nil || value < 0 || value > 100 {
		return 0, fmt.Errorf("%q is not a percentage, such as 3%%", text)
	}
	return value / 100, nil
}
