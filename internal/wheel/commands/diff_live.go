package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/internal/preview"
)

// liveDiff has the flags that compare a change with the objects on a cluster.
type liveDiff struct {
	enabled             bool
	cluster, hubContext string
	// context is the cluster's kubeconfig context.
	context string
}

// addFlags adds --live. The flag --context then names the cluster, and is set to the hub's context before anything else reads it.
func (l *liveDiff) addFlags(command *cobra.Command) {
	flags, check := command.Flags(), command.Args
	flags.BoolVar(&l.enabled, "live", false, "compare with the objects on the cluster of --context, instead of with what the hub has delivered")
	flags.StringVar(&l.cluster, "cluster", "", "with --live, name of the ManagedCluster; default: the name of the context")
	flags.StringVar(&l.hubContext, "hub-context", "", "with --live, context of the hub; default: the current context")
	flags.Lookup("context").Usage += "; with --live, of the cluster"
	command.Args = func(command *cobra.Command, args []string) error {
		if err := check(command, args); err != nil {
			return err
		}
		context, dryRun := flags.Lookup("context"), flags.Lookup("dry-run")
		switch {
		case !l.enabled && (flags.Changed("cluster") || flags.Changed("hub-context")):
			return command.FlagErrorFunc()(command, errors.New("--cluster and --hub-context need --live"))
		case !l.enabled:
			return nil
		case dryRun != nil && dryRun.Value.String() != "true":
			return command.FlagErrorFunc()(command, errors.New("--live needs --dry-run"))
		case context.Value.String() == "":
			return command.FlagErrorFunc()(command, errors.New("--live needs the context of a cluster: add --context CLUSTER"))
		}
		l.context, context.Changed = context.Value.String(), l.hubContext != ""
		return context.Value.Set(l.hubContext)
	}
}

// connect makes a Differ compare with the cluster, if --live is set.
func (l *liveDiff) connect(differ *preview.Differ) error {
	if !l.enabled {
		return nil
	}
	spokeClient, err := clusterClient(l.context)
	if err != nil {
		return fmt.Errorf("connecting to cluster %s: %w", l.context, err)
	}
	differ.CompareWith(preview.Live{Cluster: cmp.Or(l.cluster, l.context), Client: spokeClient})
	return nil
}

// addCurrent lets wheel diff --live run without an input. It then compares what the hub has.
func (o *diffOptions) addCurrent(command *cobra.Command) {
	flags, run := command.Flags(), command.RunE
	all := flags.BoolP("all-namespaces", "A", false, "with --live and no other input, compare the Spaces and Applications of all namespaces")
	command.Example += "\n  wheel diff --live --context prod-eu -n shop"
	command.RunE = func(command *cobra.Command, args []string) error {
		switch isCurrent := o.live.enabled && !flags.Changed("filename") && !flags.Changed("git"); {
		case *all && (!isCurrent || flags.Changed("namespace")):
			return asDiffError(errors.New("--all-namespaces needs --live, and excludes --filename, --git and --namespace"))
		case !isCurrent:
			return run(command, args)
		}
		return asDiffError(o.show(command, func(ctx context.Context, differ *preview.Differ, hub packages.Hub) (*preview.Report, error) {
			if *all {
				hub.Namespace = ""
			}
			return differ.Current(ctx, hub.Client, hub.Namespace)
		}))
	}
}
