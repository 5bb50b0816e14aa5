package commands

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/printers"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/terminal"
)

// getOptions holds the flags and state of `wheel get`.
type getOptions struct {
	kinds                 []kinds.Kind
	key                   client.ObjectKey
	context, output       string
	allNamespaces, follow bool
	cluster               client.WithWatch
	// printer is nil for table output.
	printer printers.ResourcePrinter
}

// listing holds the objects of one kind.
type listing struct {
	kind kinds.Kind
	*unstructured.UnstructuredList
}

func getCommand() *cobra.Command {
	command := (&getOptions{kinds: kinds.All}).command()
	command.Use, command.Args = "get", cobra.NoArgs
	command.Short = "List Applications, ValdOperatorReleases, Components, packages, Spaces, ChangeOrders and clusters, or show one"
	for _, kind := range kinds.All {
		subcommand := (&getOptions{kinds: []kinds.Kind{kind}}).command()
		subcommand.Use, subcommand.Aliases, subcommand.Args = kind.Word()+" [NAME]", kind.Aliases, cobra.MaximumNArgs(1)
		subcommand.Short = fmt.Sprintf("List the %ss of a namespace, or show one", kind.Kind)
		subcommand.ValidArgsFunction = completeNames(kind)
		command.AddCommand(subcommand)
	}
	command.AddCommand(getClusterCommand())
	return command
}

func (g *getOptions) command() *cobra.Command {
	command := &cobra.Command{RunE: g.run}
	flags := command.Flags()
	flags.StringVarP(&g.key.Namespace, "namespace", "n", "default", "namespace of the objects")
	flags.BoolVarP(&g.allNamespaces, "all-namespaces", "A", false, "list the objects of all namespaces")
	flags.StringVar(&g.context, "context", "", "context of the cluster in the kubeconfig")
	flags.StringVarP(&g.output, "output", "o", "", "wide, name, json, yaml or jsonpath=TEMPLATE; default: human-readable output")
	flags.BoolVarP(&g.follow, "watch", "w", false, "watch, and print a line for each change")
	return command
}

func (g *getOptions) run(command *cobra.Command, args []string) (err error) {
	switch {
	case g.allNamespaces && len(args) > 0:
		return fmt.Errorf("-A cannot be combined with a name: omit -A, or the name %s", args[0])
	case g.follow && len(g.kinds) > 1:
		return fmt.Errorf("only one kind can be watched at a time: run %s get application --watch, for example", terminal.Program)
	case g.allNamespaces:
		g.key.Namespace = ""
	case len(args) > 0:
		g.key.Name = args[0]
	}
	if g.printer, err = printerOf(g.output); err != nil {
		return err
	}
	if g.cluster, err = clusterClient(g.context); err != nil {
		return err
	}
	lists, readErr := g.read(command)
	switch {
	case len(lists) == 0:
		return readErr
	case g.follow:
		return g.watch(command, lists[0])
	case g.printer != nil:
		err = g.print(command, lists)
	case g.key.Name != "" && (g.output == "" || lists[0].kind.Kind == kinds.Application.Kind):
		err = g.detail(command, &lists[0].Items[0])
	default:
		err = g.tables(command, lists)
	}
	return errors.Join(err, readErr)
}

// read returns a list for each kind that the cluster serves. It can return partial results with an error.
func (g *getOptions) read(command *cobra.Command) (lists []listing, readErr error) {
	var missing error
	err := whileSlow(command, "reading the cluster", func() error {
		for _, kind := range g.kinds {
			found, err := kind.Read(command.Context(), g.cluster, g.key)
			switch {
			case kinds.IsMissing(err):
				missing = err
			case apierrors.IsForbidden(err): // other kinds may be allowed
				readErr = errors.Join(readErr, err)
			case err != nil:
				return err
			default:
				lists = append(lists, listing{kind, found})
			}
		}
		return readErr
	})
	if err == nil && len(lists) == 0 {
		return nil, missing
	}
	return lists, err
}

// print prints a named object directly, and anything else as a List, as kubectl does.
func (g *getOptions) print(command *cobra.Command, lists []listing) error {
	if g.key.Name != "" {
		return g.printer.PrintObj(&lists[0].Items[0], terminal.Printable(command.OutOrStdout()))
	}
	all := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "List"}}
	for _, list := range lists {
		all.Items = append(all.Items, list.Items...)
	}
	return g.printer.PrintObj(all, terminal.Printable(command.OutOrStdout()))
}

// watch prints the existing objects, and then each change.
func (g *getOptions) watch(command *cobra.Command, list listing) error {
	out, table := command.OutOrStdout(), g.table(command, list.kind)
	printEvent := func(change watch.EventType, object *unstructured.Unstructured) error {
		switch {
		case g.printer != nil:
			return g.printer.PrintObj(object, terminal.Printable(out))
		case change == watch.Deleted:
			return table.PrintDeleted(object, time.Now())
		}
		return table.Print([]unstructured.Unstructured{*object}, time.Now())
	}
	if g.printer == nil {
		if err := table.Print(list.Items, time.Now()); err != nil {
			return err
		}
	} else {
		for i := range list.Items {
			if err := printEvent(watch.Added, &list.Items[i]); err != nil {
				return err
			}
		}
	}
	err := list.kind.Watch(command.Context(), g.cluster, g.key, list.GetResourceVersion(), printEvent)
	if command.Context().Err() != nil {
		return nil // an interrupt is the normal way to stop
	}
	return err
}

// printerOf returns kubectl's printer for a format, or nil for a table.
func printerOf(output string) (printers.ResourcePrinter, error) {
	if output == "" || output == "wide" {
		return nil, nil
	}
	flags := genericclioptions.NewPrintFlags("")
	flags.OutputFormat = &output
	printer, err := flags.ToPrinter()
	if genericclioptions.IsNoCompatiblePrinterError(err) {
		return nil, fmt.Errorf("unknown output %q: use wide, name, json, yaml or jsonpath=TEMPLATE, or none", output)
	}
	return printer, err
}
