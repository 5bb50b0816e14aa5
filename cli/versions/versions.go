// Package versions reports the Wheelwright versions that a fleet runs, and their skew. Start at Versions.Read.
package versions

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	semver "k8s.io/apimachinery/pkg/util/version"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/version"
)

// Versions holds the versions of the client, the hub and the agents.
type Versions struct {
	Client string `json:"client"`
	Hub    string `json:"hub,omitempty"`
	// Agents by cluster.
	Agents map[string]string `json:"agents,omitempty"`
}

const deployment = "wheelwright-hub"

// Read fills in the hub's version from its image tag, and the agents' versions from their ClusterClaims.
func (v *Versions) Read(ctx context.Context, hubClient client.Reader, namespace string) error {
	manager := &appsv1.Deployment{}
	err := hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: deployment}, manager)
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("there is no Deployment %s in namespace %s: choose the hub by --context, and its namespace by --namespace", deployment, namespace)
	}
	if err != nil {
		return fmt.Errorf("reading Deployment %s/%s: %w", namespace, deployment, err)
	}
	clusters := &clusterv1.ManagedClusterList{}
	if err := hubClient.List(ctx, clusters); err != nil {
		return fmt.Errorf("reading the ManagedClusters: %w", err)
	}
	v.Hub, v.Agents = tag(manager), map[string]string{}
	for _, cluster := range clusters.Items {
		for _, claim := range cluster.Status.ClusterClaims {
			if claim.Name == version.ClaimName {
				v.Agents[cluster.Name] = claim.Value
			}
		}
	}
	return nil
}

// tag returns the manager's image tag, or "unknown" if it has only a digest.
func tag(manager *appsv1.Deployment) string {
	for _, container := range manager.Spec.Template.Spec.Containers {
		image, _, _ := strings.Cut(container.Image, "@")
		if _, tag, found := strings.Cut(image[strings.LastIndex(image, "/")+1:], ":"); found {
			return tag
		}
	}
	return "unknown"
}

// Warnings reports programs that are more than one minor version away from the hub.
func (v *Versions) Warnings() []string {
	var warnings []string
	if exceedsSkew(v.Client, v.Hub) {
		warnings = append(warnings, fmt.Sprintf("this client is %s and the hub %s, more than a minor version apart: use a client of the hub's version", v.Client, v.Hub))
	}
	for agent, clusters := range v.byAgent() {
		if exceedsSkew(agent, v.Hub) {
			warnings = append(warnings, fmt.Sprintf("the agent is %s on %s and the hub %s, more than a minor version apart: upgrade the older one", agent, strings.Join(clusters, ", "), v.Hub))
		}
	}
	slices.Sort(warnings)
	return warnings
}

// exceedsSkew returns false for non-semantic versions, such as dev.
func exceedsSkew(first, second string) bool {
	a, errA := semver.ParseSemantic(first)
	b, errB := semver.ParseSemantic(second)
	if errA != nil || errB != nil {
		return false
	}
	return a.Major() != b.Major() || max(a.Minor(), b.Minor())-min(a.Minor(), b.Minor()) > 1
}

func (v *Versions) byAgent() map[string][]string {
	clusters := map[string][]string{}
	for _, cluster := range slices.Sorted(maps.Keys(v.Agents)) {
		clusters[v.Agents[cluster]] = append(clusters[v.Agents[cluster]], cluster)
	}
	return clusters
}

// Print writes a line for each version of each program.
func (v *Versions) Print(out io.Writer) error {
	rows := [][]string{{"PROGRAM", "VERSION", "CLUSTERS"}, {"client", v.Client}}
	if v.Hub != "" {
		rows = append(rows, []string{"hub", v.Hub})
	}
	agents := v.byAgent()
	for _, agent := range slices.Sorted(maps.Keys(agents)) {
		clusters := agents[agent]
		rows = append(rows, []string{"agent", cmp.Or(agent, "-"), fmt.Sprintf("%d: %s", len(clusters), strings.Join(clusters, ", "))})
	}
	return terminal.Table(out, rows)
}
