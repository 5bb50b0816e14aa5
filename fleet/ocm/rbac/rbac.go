// Package rbac grants work agents the same identities and permissions as Open Cluster Management, so that a local fleet
// forbids the same requests. Start with InstallHub and InstallSpoke.
package rbac

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"text/template"

	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/fleet/apply"
)

const (
	// AgentNamespace is where the agents of a managed cluster run.
	AgentNamespace = "open-cluster-management-agent"
	// SpokeServiceAccount is the work agent's identity on its cluster, in AgentNamespace.
	SpokeServiceAccount = "klusterlet-work-sa"
	// HubServiceAccount is the work agent's identity on the hub, in its cluster's namespace.
	HubServiceAccount = "work-agent"
	// AggregateLabel, with the value "true", adds the rules of a ClusterRole on a managed
	// cluster to what the work agent may apply there.
	AggregateLabel = "open-cluster-management.io/aggregate-to-work"
)

var (
	//go:embed spoke/work-agent.yaml
	spokeManifests []byte
	//go:embed hub/work-agent.yaml
	hubManifests string
)

// InstallSpoke applies the work agent's ServiceAccount and permissions to a managed cluster.
func InstallSpoke(ctx context.Context, spokeConfig *rest.Config) error {
	if err := apply.Stream(ctx, spokeConfig, bytes.NewReader(spokeManifests)); err != nil {
		return fmt.Errorf("cannot grant the work agent its permissions on the cluster: %w", err)
	}
	return nil
}

// InstallHub applies a cluster's namespace, and its work agent's ServiceAccount and permissions, to the hub.
func InstallHub(ctx context.Context, hubConfig *rest.Config, cluster string) error {
	parsed, err := template.New("hub").Parse(hubManifests)
	if err != nil {
		return fmt.Errorf("cannot parse the manifests of a work agent's permissions on the hub: %w", err)
	}
	var manifests bytes.Buffer
	if err := parsed.Execute(&manifests, struct{ Cluster string }{cluster}); err != nil {
		return fmt.Errorf("cannot fill in the work agent's permissions for cluster %s: %w", cluster, err)
	}
	if err := apply.Stream(ctx, hubConfig, &manifests); err != nil {
		return fmt.Errorf("cannot grant the work agent of cluster %s its permissions on the hub: %w", cluster, err)
	}
	return nil
}
