package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func variantCommand() *cobra.Command {
	command := &cobra.Command{Use: "variant", Aliases: []string{"space"}, Short: "Manage variants of a component, each for its own clusters"}
	list := (&getOptions{kinds: []kinds.Kind{kinds.Space}}).command()
	list.Use, list.Args, list.Short = "list", cobra.NoArgs, "List the Spaces of a namespace, with the state of their releases"
	command.AddCommand(variantCreateCommand(), variantPromoteCommand(), list)
	return command
}

// variantOptions holds the flags of wheel variant create.
type variantOptions struct {
	changeHub
	from, pkg, namespace, account string
	labels                        map[string]string
	clusters                      []string
	selector                      string
	publish                       bool
}

func variantCreateCommand() *cobra.Command {
	v := &variantOptions{}
	command := &cobra.Command{
		Use:   "create NAME --from SPACE | --package PACKAGE --repository REPOSITORY",
		Short: "Create a Space from a clone of another one's package, or the base Space of a package",
		Example: "  wheel variant create shop --package shop --repository team --label Component=shop,Stage=Base\n" +
			"  wheel variant create shop-prod --from shop --label Stage=Production --cluster-selector env=prod --target-namespace shop-prod --publish",
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error { return v.create(command, args[0]) },
	}
	v.addFlags(command, true)
	flags := command.Flags()
	flags.StringVar(&v.from, "from", "", "Space to take the package and later changes from")
	flags.StringVar(&v.pkg, "package", "", "package of the Space; default: its name")
	flags.StringVarP(&v.repository, "repository", "r", "", "Repository of the package; default: the other Space's Repository")
	flags.StringToStringVar(&v.labels, "label", nil, "labels, by which stages select the Space, such as Stage=Production; Component is taken from the other Space")
	flags.StringSliceVar(&v.clusters, "clusters", nil, "clusters to deliver to")
	flags.StringVar(&v.selector, "cluster-selector", "", "labels of the clusters to deliver to, such as env=prod")
	flags.StringVar(&v.namespace, "target-namespace", "", "namespace to deliver to; default: the Space's namespace")
	flags.StringVar(&v.account, "service-account", "", "ServiceAccount on the clusters to deliver with")
	flags.BoolVar(&v.publish, "publish", false, "publish the copy immediately, which delivers it")
	command.MarkFlagsOneRequired("from", "package")
	command.MarkFlagsMutuallyExclusive("clusters", "cluster-selector")
	return command
}

func (v *variantOptions) create(command *cobra.Command, name string) error {
	space := &v1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: v.packageHub.namespace, Name: name, Labels: v.labels}}
	space.Spec = v1alpha1.SpaceSpec{
		Package: v1alpha1.SpacePackage{Repository: v.repository, Name: cmp.Or(v.pkg, name)}, Upstream: v.from, TargetNamespace: v.namespace, ServiceAccountName: v.account,
	}
	target, err := parseTarget(v.clusters, v.selector)
	if err != nil {
		return err
	}
	space.Spec.Target = target
	var revision *packagev1alpha1.PackageRevision
	err = v.do(command, "waiting for the hub to copy the package", func(ctx context.Context, hub changes.Hub) (err error) {
		revision, err = hub.CreateVariant(ctx, space, v.publish)
		return err
	})
	switch {
	case err != nil:
		return err
	case v.dryRun:
		fmt.Fprintf(command.OutOrStdout(), "Nothing was changed. Space %s could be created\n", name)
	case revision == nil || v.publish:
		fmt.Fprintf(command.OutOrStdout(), "Space %s is created\n", name)
	default:
		fmt.Fprintf(command.OutOrStdout(), "Space %s is created. Its package is a draft. To change it: %s pkg pull %s DIR%s%s\n", name, terminal.Program, revision.Name, terminal.Namespace, terminal.Context)
	}
	return nil
}

// parseTarget reads --clusters and --cluster-selector. It returns nil if neither is set.
func parseTarget(clusters []string, selector string) (*corev1alpha1.ApplicationPlacement, error) {
	switch {
	case clusters != nil:
		return &corev1alpha1.ApplicationPlacement{Clusters: clusters}, nil
	case selector == "":
		return nil, nil
	}
	parsed, err := metav1.ParseToLabelSelector(selector)
	if err != nil {
		return nil, fmt.Errorf("reading --cluster-selector: %w", err)
	}
	return &corev1alpha1.ApplicationPlacement{ClusterSelector: parsed}, nil
}

func variantPromoteCommand() *cobra.Command {
	hub := &changeHub{}
	var decisions conflictFlags
	command := &cobra.Command{
		Use: "promote SPACE", Short: "Upgrade one Space to the newest revision of its upstream, without a ChangeOrder", Args: cobra.ExactArgs(1), ValidArgsFunction: completeNames(kinds.Space),
		RunE: func(command *cobra.Command, args []string) error {
			return decisions.resolve(command, func(conflict packagev1alpha1.ConflictAction, resolve []packagev1alpha1.ConflictResolution) error {
				var published *packagev1alpha1.PackageRevision
				err := hub.do(command, "waiting for the hub to merge and publish the change", func(ctx context.Context, hubClient changes.Hub) (err error) {
					published, err = hubClient.PromoteVariant(ctx, args[0], packagev1alpha1.PackageUpgradeTaskSpec{Conflict: conflict, Resolve: resolve})
					return err
				})
				if errors.Is(err, changes.ErrUpToDate) {
					fmt.Fprintf(command.OutOrStdout(), "Space %s has the newest revision of its upstream\n", args[0])
					return nil
				}
				if err == nil && hub.dryRun {
					fmt.Fprintf(command.OutOrStdout(), "Nothing was changed. Space %s can take the change\n", args[0])
				} else if err == nil {
					fmt.Fprintf(command.OutOrStdout(), "Space %s has revision %d now\n", args[0], published.Status.Revision)
				}
				return err
			})
		},
	}
	hub.addFlags(command, true)
	decisions.addFlags(command)
	return command
}
