package commands

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/internal/wheel/inventory"
)

// clusterKind is not among kinds.All, since clusters have no namespace, and their table joins three kinds.
var clusterKind = kinds.Kind{GroupVersionKind: clusterv1.GroupVersion.WithKind("ManagedCluster")}

// clusterGetter holds the flags and state of wheel get cluster.
type clusterGetter struct {
	getOptions
	namespace, selector string
}

func getClusterCommand() *cobra.Command {
	g := &clusterGetter{}
	command := &cobra.Command{
		Use: "cluster [NAME]", Aliases: []string{"clusters", "managedcluster", "managedclusters"}, Args: cobra.MaximumNArgs(1), RunE: g.run,
		Short: "List the clusters with their health, agent version and labels", ValidArgsFunction: completeNames(clusterKind),
	}
	flags := command.Flags()
	flags.StringVarP(&g.namespace, "namespace", "n", "default", "count only the Applications of this namespace; without it, all that you may read")
	flags.StringVarP(&g.selector, "selector", "l", "", "label selector, such as region=eu")
	flags.StringVar(&g.context, "context", "", "context of the hub in the kubeconfig")
	flags.StringVarP(&g.output, "output", "o", "", "wide, name, json, yaml or jsonpath=TEMPLATE; default: human-readable output")
	return command
}

func (g *clusterGetter) run(command *cobra.Command, args []string) error {
	selector, err := labels.Parse(g.selector)
	switch {
	case err != nil:
		return fmt.Errorf("--selector: %w", err)
	case len(args) > 0 && g.selector != "":
		return errors.New("--selector cannot be combined with a name: omit one of them")
	case len(args) > 0:
		g.key.Name = args[0]
	}
	if g.printer, err = printerOf(g.output); err != nil {
		return err
	}
	if g.cluster, err = clusterClient(g.context); err != nil {
		return err
	}
	counted := ""
	if command.Flags().Changed("namespace") {
		counted = g.namespace
	}
	var managed []*clusterv1.ManagedCluster
	var clusters []inventory.Cluster
	var warnings []string
	err = whileSlow(command, "reading the hub", func() (err error) {
		if managed, err = inventory.ManagedClusters(command.Context(), g.cluster, g.key.Name, selector); err == nil && g.printer == nil {
			clusters, warnings, err = inventory.Describe(command.Context(), g.cluster, managed, counted, g.namespace)
		}
		return err
	})
	switch printWarnings(command, warnings); {
	case err != nil:
		return err
	case g.printer != nil:
		return g.printObjects(command, managed)
	case len(clusters) == 0:
		fmt.Fprintln(command.ErrOrStderr(), "No clusters found.")
		return nil
	}
	return inventory.PrintClusters(command.OutOrStdout(), clusters, inventory.Format{Wide: g.output == "wide", Now: time.Now()})
}

func (g *clusterGetter) printObjects(command *cobra.Command, managed []*clusterv1.ManagedCluster) error {
	list := &unstructured.UnstructuredList{}
	for _, cluster := range managed {
		cluster.SetGroupVersionKind(clusterKind.GroupVersionKind)
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(cluster)
		if err != nil {
			return err
		}
		list.Items = append(list.Items, unstructured.Unstructured{Object: fields})
	}
	return g.print(command, []listing{{clusterKind, list}})
}
