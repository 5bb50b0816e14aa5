package commands

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/spokes"
	"wheelwright.dev/wheelwright/cli/why"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// applicationInspection holds the flags and clients of commands that inspect an Application on the hub and its
// clusters.
type applicationInspection struct {
	namespace, output string
	spokes            spokes.Options
	hubClient         client.Client
	spokeAccess       *spokes.Spokes
}

// command returns the `application NAME` subcommand of a verb.
func (i *applicationInspection) command(short string, run func(*cobra.Command, *corev1alpha1.Application) error) *cobra.Command {
	command := &cobra.Command{
		Use: "application NAME", Aliases: kinds.Application.Aliases, Short: short, Args: cobra.ExactArgs(1), ValidArgsFunction: completeNames(kinds.Application),
		RunE: func(command *cobra.Command, args []string) error {
			app, err := i.read(command.Context(), args[0])
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			return run(command, app)
		},
	}
	i.addFlags(command)
	return command
}

func (i *applicationInspection) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVarP(&i.namespace, "namespace", "n", "default", "namespace on the hub")
	flags.StringVar(&i.spokes.Hub, "context", "", "context of the hub in the kubeconfig")
	flags.StringToStringVar(&i.spokes.Contexts, "cluster-context", nil, "contexts of clusters in the kubeconfig, as CLUSTER=CONTEXT; default: the cluster's own name")
	flags.StringVar(&i.spokes.Proxy, "cluster-proxy", "", "URL of the service of OCM's cluster-proxy, for clusters without a context; it gets your token for the hub")
	flags.StringVar(&i.spokes.ProxyCA, "cluster-proxy-ca", "", "file with the certificates of that service; default: the system's certificates")
	flags.StringVarP(&i.output, "output", "o", "", "json or yaml; default: human-readable output")
}

func (i *applicationInspection) connect() (err error) {
	if !slices.Contains([]string{"", "json", "yaml"}, i.output) {
		return fmt.Errorf("unknown output %q: use json or yaml, or none", i.output)
	}
	if i.hubClient, err = clusterClient(i.spokes.Hub); err != nil {
		return err
	}
	i.spokeAccess, err = spokes.New(i.spokes)
	return err
}

func (i *applicationInspection) read(ctx context.Context, name string) (app *corev1alpha1.Application, err error) {
	if err := i.connect(); err != nil {
		return nil, err
	}
	app = &corev1alpha1.Application{}
	if err := i.hubClient.Get(ctx, client.ObjectKey{Namespace: i.namespace, Name: name}, app); err != nil {
		return nil, fmt.Errorf("reading Application %s/%s: %w", i.namespace, name, err)
	}
	return app, nil
}

func (i *applicationInspection) spokeReader(cluster string) (client.Reader, string, error) {
	config, context, err := i.spokeAccess.Config(cluster)
	if err != nil {
		return nil, "", err
	}
	spokeClient, err := live.Connect(config)
	return spokeClient, context, err
}

func whyApplicationCommand() *cobra.Command {
	inspect := &applicationInspection{}
	command := inspect.command("Explain what blocks an Application on its clusters", inspect.whyApplication)
	command.Long = "Show the health of an Application, the cause on each unhealthy cluster, and what to do next.\n" +
		"The exit code is 0 if it is healthy, 1 if it is not, and 2 if that cannot be determined."
	return command
}

func (i *applicationInspection) whyApplication(command *cobra.Command, app *corev1alpha1.Application) error {
	var answer why.ApplicationAnswer
	err := whileSlow(command, "asking the clusters of Application "+app.Name, func() (err error) {
		answer, err = why.ExplainApplication(command.Context(), app, i.spokeReader)
		return err
	})
	return printAnswer(command, &answer, answer.Healthy, i.output, err)
}

// maxClusters limits the clusters in a tree if --cluster is not set.
const maxClusters = 10

// treeOptions choose what a tree of Applications shows.
type treeOptions struct {
	applicationInspection
	all      bool
	clusters []string
}

func (o *treeOptions) addTreeFlags(command *cobra.Command) {
	command.Flags().BoolVar(&o.all, "all", false, "show all objects, including healthy ones")
	command.Flags().StringSliceVar(&o.clusters, "cluster", nil, fmt.Sprintf("clusters to show; default: %d of them, unhealthy ones first", maxClusters))
}

func treeApplicationCommand() *cobra.Command {
	o := &treeOptions{}
	command := o.command("Show an Application on its clusters, down to the pods", func(command *cobra.Command, app *corev1alpha1.Application) error {
		tree, err := o.readTree(command, app, false)
		if err != nil {
			return err
		}
		return o.print(command, tree)
	})
	o.addTreeFlags(command)
	return command
}

// readTree reads an Application on the selected clusters. With onlyTargeted, it skips clusters that the Application is
// not on.
func (o *treeOptions) readTree(command *cobra.Command, app *corev1alpha1.Application, onlyTargeted bool) (*live.Node, error) {
	listing, err := readings.Read(command.Context(), o.hubClient, app)
	if err != nil {
		return nil, err
	}
	shown, omitted := o.clusters, 0
	switch targeted := clustersOf(listing.Rows); {
	case len(shown) == 0:
		shown, omitted = targeted[:min(len(targeted), maxClusters)], len(targeted)-maxClusters
	case onlyTargeted && listing.Incomplete == "":
		shown = slices.DeleteFunc(slices.Clone(shown), func(cluster string) bool { return !slices.Contains(targeted, cluster) })
	}
	var tree *live.Node
	err = whileSlow(command, "reading the objects of Application "+app.Name, func() (err error) {
		tree, err = live.ApplicationTree(command.Context(), app, shown, o.spokeReader)
		return err
	})
	if err != nil {
		return nil, err
	}
	if omitted > 0 {
		tree.Unread = append(tree.Unread, fmt.Sprintf("and %d more clusters: select them with --cluster", omitted))
	}
	if len(o.clusters) == 0 && listing.Incomplete != "" {
		tree.Unread = append(tree.Unread, listing.Incomplete)
	}
	return tree, nil
}

func (o *treeOptions) print(command *cobra.Command, tree *live.Node) error {
	if o.output != "" {
		return printValue(command, tree, o.output)
	}
	printer := live.Printer{Now: time.Now(), All: o.all}
	return printer.Print(command.OutOrStdout(), tree)
}

// clustersOf returns the clusters of an Application, unhealthy ones first.
func clustersOf(rows []readings.Row) []string {
	healthy := map[string]bool{}
	for _, row := range rows {
		before, known := healthy[row.Cluster]
		healthy[row.Cluster] = row.State == "Healthy" && (before || !known)
	}
	names := make([]string, 0, len(healthy))
	for name := range healthy {
		names = append(names, name)
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(rank[healthy[a]], rank[healthy[b]]), cmp.Compare(a, b))
	})
	return names
}
