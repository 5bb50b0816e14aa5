package commands

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/components"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/readings"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/overview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func (g *getOptions) table(command *cobra.Command, kind kinds.Kind) *kinds.Table {
	table := kind.NewTable(command.OutOrStdout())
	table.Namespaces, table.Wide, table.NameKind = g.key.Namespace == "", g.output == "wide", len(g.kinds) > 1
	return table
}

// tables prints a table for each kind that has objects. The notice for an empty result goes to stderr, so scripts do
// not see it.
func (g *getOptions) tables(command *cobra.Command, lists []listing) error {
	printedAny := false
	for _, list := range lists {
		if len(list.Items) == 0 {
			continue
		}
		if printedAny {
			fmt.Fprintln(command.OutOrStdout())
		}
		printedAny = true
		if err := g.table(command, list.kind).Print(list.Items, time.Now()); err != nil {
			return err
		}
	}
	switch {
	case printedAny:
	case g.allNamespaces:
		fmt.Fprintln(command.ErrOrStderr(), "Nothing found on this cluster.")
	default:
		fmt.Fprintf(command.ErrOrStderr(), "Nothing found in namespace %s. To list all namespaces, add -A.\n", g.key.Namespace)
	}
	return nil
}

// detail prints the detailed view of one object.
func (g *getOptions) detail(command *cobra.Command, object *unstructured.Unstructured) error {
	switch object.GetKind() {
	case kinds.Application.Kind:
		app := &corev1alpha1.Application{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, app); err != nil {
			return err
		}
		if g.output == "wide" {
			if err := g.table(command, kinds.Application).Print([]unstructured.Unstructured{*object}, time.Now()); err != nil {
				return err
			}
			fmt.Fprintln(command.OutOrStdout())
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

// application prints the hub's view of each component on each cluster.
func (g *getOptions) application(command *cobra.Command, app *corev1alpha1.Application) error {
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
	if err := g.numberRevisions(command.Context(), app, listing.Rows); err != nil {
		return err
	}
	if err := readings.Print(command.OutOrStdout(), listing.Rows, time.Now()); err != nil {
		return err
	}
	switch {
	case listing.Incomplete != "":
		fmt.Fprintf(command.ErrOrStderr(), "Warning: %s.\n", terminal.Clean(listing.Incomplete))
	case listing.NoDetails:
		fmt.Fprintln(command.ErrOrStderr(), "SINCE, and the hashes of healthy components, are only in ManifestWorks, which you may not read.")
	}
	return nil
}

// numberRevisions replaces the hashes in rows by the number that wheel list shows. Wide output keeps them too.
func (g *getOptions) numberRevisions(ctx context.Context, app *corev1alpha1.Application, rows []readings.Row) error {
	var space *changev1alpha1.Space
	if namespace, name, isReleased := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/"); isReleased {
		space = &changev1alpha1.Space{}
		if err := g.cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, space); apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
			space = nil
		} else if err != nil {
			return fmt.Errorf("reading Space %s/%s: %w", namespace, name, err)
		}
	}
	revisions := overview.Revisions(space, app)
	for i, row := range rows {
		if rows[i].Revision = "-"; revisions[row.Cluster] > 0 {
			rows[i].Revision = fmt.Sprint(revisions[row.Cluster])
		}
		if g.output == "wide" && row.Revision != "" {
			rows[i].Revision += " (" + row.Revision + ")"
		}
	}
	return nil
}
