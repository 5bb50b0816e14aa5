package commands

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/internal/platform/connection"
)

// completionTimeout limits how long shell completion waits for a cluster.
const completionTimeout = 3 * time.Second

// completeFlags registers flag completions for a command and its subcommands.
func completeFlags(command *cobra.Command) {
	for flag, values := range map[string]func(*cobra.Command) []string{
		"context": contexts,
		"namespace": func(command *cobra.Command) []string {
			return names(command, corev1.SchemeGroupVersion.WithKind("Namespace"), "")
		},
		"cluster": func(command *cobra.Command) []string {
			return names(command, clusterv1.GroupVersion.WithKind("ManagedCluster"), "")
		},
		"output": formats,
	} {
		if command.Flags().Lookup(flag) == nil {
			continue
		}
		_ = command.RegisterFlagCompletionFunc(flag, func(command *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			_, _ = useConnectionFlags(command) // completion cannot report errors
			return values(command), cobra.ShellCompDirectiveNoFileComp
		}) // fails only for unknown flags
	}
	for _, child := range command.Commands() {
		completeFlags(child)
	}
}

// completeNames completes the fixed words in before, and then the names of a kind.
func completeNames(kind kinds.Kind, before ...string) cobra.CompletionFunc {
	return func(command *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		_, _ = useConnectionFlags(command) // completion cannot report errors
		chooseNamespace(command)
		var completions []string
		switch {
		case len(args) < len(before):
			completions = before[len(args) : len(args)+1]
		case len(args) == len(before):
			completions = names(command, kind.GroupVersionKind, command.Flag("namespace").Value.String())
		}
		return completions, cobra.ShellCompDirectiveNoFileComp
	}
}

// names lists the object names of a kind. It returns nil on errors, which completion cannot report.
func names(command *cobra.Command, kind schema.GroupVersionKind, namespace string) []string {
	cluster, err := clusterClient(command.Flag("context").Value.String())
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(command.Context(), completionTimeout)
	defer cancel()
	found := &metav1.PartialObjectMetadataList{}
	found.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := cluster.List(ctx, found, client.InNamespace(namespace)); err != nil {
		return nil
	}
	list := make([]string, 0, len(found.Items))
	for _, item := range found.Items {
		list = append(list, item.Name)
	}
	return list
}

func contexts(*cobra.Command) []string {
	kubeconfig, err := connection.Context("").RawConfig()
	if err != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(kubeconfig.Contexts))
}

var format = regexp.MustCompile(`\b(wide|name|table|jsonpath=|json|yaml)`)

// formats returns the formats that the usage of --output mentions.
func formats(command *cobra.Command) []string {
	return format.FindAllString(command.Flag("output").Usage, -1)
}
