package why

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/internal/component/pairs"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// explainApplicationsOn answers for a reachable cluster from the Applications of a namespace, for a user who may not read its
// ManifestWorks. The empty namespace stands for all.
func explainApplicationsOn(ctx context.Context, hubClient client.Reader, cluster, namespace string) (HubAnswer, error) {
	answer, apps, scope := HubAnswer{Kind: "ManagedCluster", Name: cluster}, &corev1alpha1.ApplicationList{}, "Applications"
	if namespace != "" {
		scope += " in namespace " + namespace
	}
	if err := hubClient.List(ctx, apps, client.InNamespace(namespace)); err != nil {
		return answer, fmt.Errorf("you may not read the ManifestWorks of cluster %s, so name your namespace with -n: listing %s: %w", cluster, scope, err)
	}
	delivered, unhealthy, first := 0, 0, ""
	for i := range apps.Items {
		app := &apps.Items[i]
		all, err := pairs.FromStatus(app)
		if err != nil {
			return answer, fmt.Errorf("you may not read ManifestWorks, and for Application %s/%s, %w", app.Namespace, app.Name, err)
		}
		for _, pair := range slices.DeleteFunc(all, func(pair pairs.Pair) bool { return pair.Cluster != cluster || !pair.Delivered }) {
			delivered++
			// The hub's feedback also reveals a stopped agent, but a component that waits for its turn can be healthy.
			if pair.Healthy && (pair.Reading == nil || !class.Of(pair.Reading.Reason).IsUnknown()) {
				continue
			}
			if unhealthy++; first == "" {
				first = fmt.Sprintf("Component %s/%s, of Application %s/%s", app.Namespace, pair.FullName, app.Namespace, app.Name)
				answer.Next = fmt.Sprintf("%s why application %s -n %s%s", terminal.Program, app.Name, app.Namespace, terminal.Context)
			}
		}
	}
	answer.Healthy = unhealthy == 0
	answer.Because = fmt.Sprintf("Cluster %s is reachable, and all deliveries of the %s are healthy: %s.", cluster, scope, condition.Count(delivered, "object"))
	if unhealthy > 0 {
		answer.Because = fmt.Sprintf("Of %s that the %s delivered to cluster %s, %d are not healthy. The first is %s.",
			condition.Count(delivered, "object"), scope, cluster, unhealthy, first)
	}
	answer.Because += " Other deliveries are only in ManifestWorks, which you may not read."
	return answer, nil
}
