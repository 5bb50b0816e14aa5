package inventory

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/overview"
	"wheelwright.dev/wheelwright/internal/platform/version"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Cluster is a row of wheel get cluster.
type Cluster struct {
	*clusterv1.ManagedCluster
	// State is Ready, or the reason why deliveries cannot reach the cluster.
	State string
	// Load is nil if the user may not list Applications.
	Load *overview.Load
}

// ManagedClusters returns the clusters that match a selector, or the one with a name, which must exist.
func ManagedClusters(ctx context.Context, hubReader client.Reader, name string, selector labels.Selector) ([]*clusterv1.ManagedCluster, error) {
	list, options := &clusterv1.ManagedClusterList{}, []client.ListOption{client.MatchingLabelsSelector{Selector: selector}}
	if name != "" {
		options = append(options, client.MatchingFields{"metadata.name": name})
	}
	switch err := hubReader.List(ctx, list, options...); {
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("you may not list clusters: ask for a ClusterRoleBinding to wheelwright-fleet-viewer (%w)", err)
	case err != nil:
		return nil, listError("ManagedClusters", err)
	case name != "" && len(list.Items) == 0:
		return nil, noSuchCluster(name)
	}
	return pointers(list.Items), nil
}

// Describe returns clusters with their health. It counts the Applications in namespace, or in all namespaces if that is
// empty. If the user may not list all of them, it falls back to ownNamespace.
func Describe(
	ctx context.Context, hubReader client.Reader, managed []*clusterv1.ManagedCluster, namespace, ownNamespace string,
) (clusters []Cluster, warnings []string, err error) {
	addons, apps := &addonv1alpha1.ManagedClusterAddOnList{}, &corev1alpha1.ApplicationList{}
	addonsErr := hubReader.List(ctx, addons, client.MatchingFields{"metadata.name": dispatch.AddonName})
	if err := listError("ManagedClusterAddOns", addonsErr); err != nil {
		return nil, nil, err
	} else if addonsErr != nil {
		warnings = append(warnings, "you may not list ManagedClusterAddOns, so the health of the agents is unknown")
	}
	appsErr := hubReader.List(ctx, apps, client.InNamespace(namespace))
	if apierrors.IsForbidden(appsErr) && namespace == "" {
		if appsErr = hubReader.List(ctx, apps, client.InNamespace(ownNamespace)); appsErr == nil {
			warnings = append(warnings, "only the Applications of namespace "+ownNamespace+" are counted")
		}
	}
	if err := listError("Applications", appsErr); err != nil {
		return nil, nil, err
	} else if appsErr != nil {
		warnings = append(warnings, "no Applications are counted: name a namespace that you may read with -n")
	}
	loads, unknown := overview.Loads(pointers(apps.Items))
	byCluster := map[string]*addonv1alpha1.ManagedClusterAddOn{}
	for _, addon := range pointers(addons.Items) {
		byCluster[addon.Namespace] = addon
	}
	for _, cluster := range managed {
		row := Cluster{ManagedCluster: cluster, State: stateOf(cluster, byCluster[cluster.Name], addonsErr == nil)}
		if load := loads[cluster.Name]; appsErr == nil {
			row.Load = &load
		}
		clusters = append(clusters, row)
	}
	return clusters, append(warnings, unknown...), nil
}

// stateOf returns Cluster.State. addon is nil if the cluster has none.
func stateOf(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn, knowsAddons bool) string {
	switch {
	case cluster.DeletionTimestamp != nil:
		return "Leaving"
	case !cluster.Spec.HubAcceptsClient:
		return "NotAccepted"
	case !rollout.IsAvailable(cluster):
		return "Unreachable"
	case !knowsAddons:
		return "Reachable"
	case addon == nil:
		return "NoAgent"
	case dispatch.CheckOpen(cluster.Name, addon) != nil, !meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable):
		return "AgentUnavailable"
	}
	return "Ready"
}

// PrintClusters writes the table of wheel get cluster.
func PrintClusters(out io.Writer, clusters []Cluster, format Format) error {
	return terminal.Table(untruncated{out}, cellsOf(clusters, []column[Cluster]{
		{"NAME", true, func(c Cluster) string { return c.Name }},
		{"STATUS", true, func(c Cluster) string { return c.State }},
		{"HEALTHY", true, func(c Cluster) string {
			if c.Load == nil {
				return ""
			}
			return fmt.Sprintf("%d/%d", c.Load.Healthy, c.Load.Total)
		}},
		{"AGENT", true, agentVersion},
		{"KUBERNETES", true, func(c Cluster) string { return c.Status.Version.Kubernetes }},
		{"AGE", true, func(c Cluster) string { return terminal.Age(c.CreationTimestamp.Time, format.Now) }},
		{"LABELS", true, func(c Cluster) string { return labelsOf(c, format.Wide) }},
	}))
}

func agentVersion(cluster Cluster) string {
	for _, claim := range cluster.Status.ClusterClaims {
		if claim.Name == version.ClaimName {
			return claim.Value
		}
	}
	return ""
}

// labelsOf formats a cluster's labels. It omits OCM's long labels unless all is set.
func labelsOf(cluster Cluster, all bool) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(cluster.Labels)) {
		if all || !strings.Contains(key, "open-cluster-management.io/") {
			pairs = append(pairs, key+"="+cluster.Labels[key])
		}
	}
	return strings.Join(pairs, ",")
}
