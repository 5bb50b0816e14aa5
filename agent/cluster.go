package agent

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/client-go/discovery"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/render"
)

// clusterVersion returns the API server's version, which definitions may use to choose API versions. It is read at
// startup, so a cluster upgrade is picked up when the agent's pod is rescheduled.
func clusterVersion(mgr ctrl.Manager) (render.Cluster, error) {
	client, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return render.Cluster{}, fmt.Errorf("creating a discovery client: %w", err)
	}
	version, err := client.ServerVersion()
	if err != nil {
		return render.Cluster{}, fmt.Errorf("reading the cluster's version: %w", err)
	}
	// Some clusters report "33+". An unparsable value becomes 0, as in KubeVela.
	minor, _ := strconv.Atoi(strings.TrimRight(version.Minor, ".+-/?!"))
	return render.Cluster{Major: version.Major, Minor: minor, GitVersion: version.GitVersion, Platform: version.Platform}, nil
}
