package upgrade

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// correctedNamespace has the only workload whose health an upgrade may change.
const correctedNamespace = "corrected"

// correctedHealth leaves a rollout with a Job that cannot start. Earlier agents report it healthy, and the current one does not.
func correctedHealth(t *testing.T) func(*testing.T) {
	const app, main = correctedNamespace + "/task", correctedNamespace + "/task-main"
	bindNamespace(t, correctedNamespace)
	hub.apply(t, "testdata/corrected.yaml")
	hub.awaitReady(t, application, app)
	set(t, app, "/spec/placement/rolloutStrategy/progressive/minSuccessTime", `"1h"`)
	set(t, app, "/spec/components/0/properties/objects/1", `{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate"}, "spec": {"template":
		{"spec": {"restartPolicy": "Never", "nodeSelector": {"pool": "none"}, "containers": [{"name": "main", "image": "migrate:1"}]}}}}`)
	dev.await(t, job, correctedNamespace+"/migrate", "status.active", "1")
	hub.await(t, application, app, "status.rollout.revision", "2")
	hub.await(t, application, app, "status.rollout.healthy", "1")
	return func(t *testing.T) {
		dev.await(t, component, main, "status.isHealthy", "false")
		hub.await(t, application, app, "status.unhealthyComponents", "NotProcessed")
		// Only the value false starts the deadline after which the hub rolls back.
		if health := field(dev.get(t, component, main), "status.health"); health != "" {
			t.Errorf("the agent reports %s to the hub", health)
		}
		if rollback := field(hub.get(t, application, app), "status.rollback"); rollback != "" {
			t.Errorf("the upgrade caused a rollback: %s", rollback)
		}
		if len(dev.list(t, job, client.InNamespace(correctedNamespace))) != 1 || len(prod.list(t, job, client.InNamespace(correctedNamespace))) != 0 {
			t.Error("want the Job only on the first cluster")
		}
	}
}
