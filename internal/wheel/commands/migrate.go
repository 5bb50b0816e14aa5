package commands

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// helmMigration signs Helm records with the agent's key. It does not go through the agent, so it requires read access
// to that key.
type helmMigration struct {
	context, agentNamespace string
	dryRun                  bool
}

func migrateCommand() *cobra.Command {
	var migration helmMigration
	releases := &cobra.Command{
		Use:   "helm-releases [NAMESPACE...]",
		Short: "Sign the records of Helm releases that an earlier agent installed on a cluster",
		Long: "Sign the records of Helm releases that an earlier agent installed on a cluster, in the given namespaces or in all. No workload changes,\n" +
			"and no Helm revision is added. The agent acts on signed records with its own permissions, so first check the records that --dry-run\n" +
			"lists if others can write Secrets in their namespaces.",
		RunE: func(command *cobra.Command, namespaces []string) error {
			spokeClient, err := clusterClient(migration.context)
			if err != nil {
				return err
			}
			if len(namespaces) == 0 {
				namespaces = []string{metav1.NamespaceAll}
			}
			return migration.run(command.Context(), command.OutOrStdout(), spokeClient, namespaces)
		},
	}
	releases.Flags().StringVar(&migration.context, "context", "", "context of the cluster in the kubeconfig")
	releases.Flags().StringVar(&migration.agentNamespace, "agent-namespace", "open-cluster-management-agent-addon", "namespace of the agent")
	releases.Flags().BoolVar(&migration.dryRun, "dry-run", false, "list the records, and change nothing")
	command := &cobra.Command{Use: "migrate", Short: "Migrate data that an upgrade cannot safely adopt by itself"}
	command.AddCommand(releases)
	return command
}

func (m helmMigration) run(ctx context.Context, out io.Writer, spokeClient client.Client, namespaces []string) error {
	key := &corev1.Secret{}
	if err := spokeClient.Get(ctx, client.ObjectKey{Namespace: m.agentNamespace, Name: helmrecord.KeySecret}, key); err != nil {
		return fmt.Errorf("reading the agent's key in namespace %s: %w; check --context and --agent-namespace", m.agentNamespace, err)
	}
	if len(key.Data[helmrecord.KeyEntry]) == 0 {
		return fmt.Errorf("the Secret %s/%s has no entry %q: restore it", key.Namespace, key.Name, helmrecord.KeyEntry)
	}
	hasher, verb, count := keyedhash.New(key.Data[helmrecord.KeyEntry]), "signed", 0
	if m.dryRun {
		spokeClient, verb = client.NewDryRunClient(spokeClient), "would sign"
	}
	for _, namespace := range namespaces {
		records, err := unsignedRecords(ctx, spokeClient, hasher, namespace)
		if err != nil {
			return err
		}
		for _, record := range records {
			helmrecord.Sign(hasher, &record)
			if err := spokeClient.Update(ctx, &record); err != nil {
				return fmt.Errorf("signing Secret %s/%s: %w; run the command again to continue", record.Namespace, record.Name, err)
			}
			fmt.Fprintf(out, "%s Secret %s/%s of Component %s\n", verb, record.Namespace, record.Name, record.Labels[corev1alpha1.ComponentNameLabel])
			count++
		}
	}
	_, err := fmt.Fprintln(out, verb, condition.Count(count, "record"))
	return err
}

// unsignedRecords returns the unsigned records of Components that use the agent's permissions. Components with a
// ServiceAccount need no signature.
func unsignedRecords(ctx context.Context, spokeClient client.Client, hasher keyedhash.Hasher, namespace string) ([]corev1.Secret, error) {
	records := &corev1.SecretList{}
	if err := spokeClient.List(ctx, records, client.InNamespace(namespace), client.MatchingLabels{"owner": "helm"}); err != nil {
		return nil, fmt.Errorf("listing the records of Helm releases: %w", err)
	}
	var unsigned []corev1.Secret
	for _, record := range records.Items {
		owner, key := &corev1alpha1.Component{}, client.ObjectKey{Namespace: record.Namespace, Name: record.Labels[corev1alpha1.ComponentNameLabel]}
		if key.Name == "" || helmrecord.IsSigned(hasher, &record) {
			continue
		}
		if err := spokeClient.Get(ctx, key, owner); apierrors.IsNotFound(err) {
			continue
		} else if err != nil {
			return nil, fmt.Errorf("reading Component %s: %w", key, err)
		}
		change := cmp.Or(owner.Status.Lifecycle, owner.Status.Event)
		if dispatched := owner.Spec.Revision != "" || change != nil && change.Dispatched; dispatched && owner.Spec.ServiceAccountName == "" {
			unsigned = append(unsigned, record)
		}
	}
	return unsigned, nil
}
