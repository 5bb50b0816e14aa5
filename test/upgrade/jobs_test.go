package upgrade

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var resourceQuota = schema.FromAPIVersionAndKind("v1", "ResourceQuota")

// finishedJobs leaves a Job in manifests and one in a chart that have completed and are gone. A quota then rejects every new Job: it keeps
// the old agent from recreating the first, and would make the Application unhealthy if the new agent tried to run either again.
func finishedJobs(t *testing.T) func(*testing.T) {
	const app = "jobs/task"
	bindNamespace(t, "jobs")
	hub.apply(t, "testdata/jobs.yaml", "REPOSITORY", serveChartFrom(t, "testdata/migration"))
	hub.awaitReady(t, application, app)
	dev.apply(t, "testdata/no-jobs.yaml")
	dev.await(t, resourceQuota, "jobs/no-jobs", "status.used", "count/jobs.batch")
	for _, name := range []string{"jobs/from-manifests", "jobs/from-chart"} {
		dev.await(t, job, name, "status.conditions", "Complete")
		testkit.Must(t, dev.client.Delete(t.Context(), dev.get(t, job, name), client.PropagationPolicy("Background"))) // as its TTL would
	}
	dev.await(t, component, "jobs/task-manifests", "status.conditions", "exceeded quota")
	hub.await(t, application, app, "status.unhealthyComponents", "manifests")
	return func(t *testing.T) {
		hub.awaitReady(t, application, app)
		set(t, app, "/spec/components/0/properties/objects/1/data/text", `"two"`)
		set(t, app, "/spec/components/1/properties/values/text", `"two"`)
		hub.awaitReady(t, application, app)
		for _, name := range []string{"jobs/from-manifests", "jobs/from-chart"} {
			dev.await(t, configMap, name, "data.text", "two")
		}
		dev.wantCount(t, job, "jobs", 0)
	}
}
