package commands

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/cli/components"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/terminal"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func (g *getting) table(command *cobra.Command, kind kinds.Kind) *kinds.Table {
	table := kind.NewTable(command.OutOrStdout())
	table.Namespaces, table.Wide, table.NameKind = g.key.Namespace == "", g.output == "wide", len(g.kinds) > 1
	return table
}

// tables writes a table for each kind of which there are objects. That there are none is no output of a script's concern.
func (g *getting) tables(command *cobra.Command, lists []listing) error {
	some := false
	for _, list := range lists {
		if len(list.Items) == 0 {
			continue
		}
		if some {
			fmt.Fprintln(command.OutOrStdout())
		}
		some = true
		if err := g.table(command, list.kind).Print(list.Items, time.Now()); err != nil {
			return err
		}
	}
	switch {
	case some:
	case g.everywhere:
		fmt.Fprintln(command.ErrOrStderr(), "Nothing found on this cluster.")
	default:
		fmt.Fprintf(command.ErrOrStderr(), "Nothing found in namespace %s. To list all namespaces, add -A.\n", g.key.Namespace)
	}
	return nil
}

// detail shows all that a person wants to know of one object first.
func (g *getting) detail(command *cobra.Command, object *unstructured.Unstructured) error {
	switch object.GetKind() {
	case kinds.Application.Kind:
		app := &corev1alpha1.Application{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, app); err != nil {
			return err
		}
		return g.application(command, app)
	case kinds.Component.Kind:
		component := &corev1alpha1.Component{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, component); err != nil {
			return err
		}
		return components.PrintOne(command.OutOrStdout(), component, time.Now())
	}
	return g.table(command, g.kinds[0]).Print([]unstructured.Unstructured{*object}, time.Now())
}

// application shows each component on each cluster, as the hub reads it.
func (g *getting) application(command *cobra.Command, app *corev1alpha1.Application) error {
	listing, err := readings.Read(command.Context(), g.cluster, app)
	if err != nil {
		return err
	}
	if progress := readings.Rollout(app); progress != "" {
		fmt.Fprintln(command.OutOrStdout(), terminal.Clean(progress))
	}
	for _, line := range readings.Newer(app) {
		fmt.Fprintln(command.OutOrStdout(), terminal.Clean(line))
	}
	if err := readings.Print(command.OutOrStdout(), listing.Rows, time.Now()); err != nil {
		return err
	}
	switch {
	case listing.Incomplete != "":
		fmt.Fprintf(command.ErrOrStderr(), "Warning: %s.\n", terminal.Clean(listing.Incomplete))
	case listing.NoDetails:
		fmt.Fprintln(command.ErrOrStderr(), "SINCE, and the REVISION of healthy components, are only in ManifestWorks, which you may not read.")
	}
	return nil
}
