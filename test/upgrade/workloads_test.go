package upgrade

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/repo"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/valdoperator"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func (c *cluster) wantCount(t *testing.T, kind schema.GroupVersionKind, namespace string, want int) {
	t.Helper()
	if got := len(c.list(t, kind, client.InNamespace(namespace))); got != want {
		t.Errorf("namespace %s on %s has %d of kind %s, want %d", namespace, c.Name, got, kind.Kind, want)
	}
}

func serveChart(t *testing.T) string { return serveChartFrom(t, old.path("examples/helm-chart/chart")) }

func serveChartFrom(t *testing.T, path string) string {
	dir := t.TempDir()
	chart, err := loader.Load(path)
	testkit.Must(t, err)
	_, err = chartutil.Save(chart, dir)
	testkit.Must(t, err)
	server := httptest.NewTLSServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(server.Close)
	index, err := repo.IndexDirectory(dir, server.URL)
	testkit.Must(t, err)
	testkit.Must(t, index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600))
	return server.URL
}

func workflowsAndHelm(t *testing.T) func(*testing.T) {
	bindNamespace(t, "steady")
	old.wheel(t, "def apply examples/migration/definitions")
	hub.apply(t, old.path("examples/helm-chart/definition.yaml"), "let release = {", "let release = {insecureSkipTLSVerify: true")
	hub.apply(t, "testdata/edited.yaml")
	hub.apply(t, "testdata/steady.yaml", "REPOSITORY", serveChart(t))
	hub.awaitReady(t, application, "steady/store")
	for _, spoke := range spokes() { // the release calls a Helm component healthy before its pods are
		spoke.await(t, deployment, "steady/store-chart", "status.availableReplicas", "1")
	}
	hub.apply(t, "testdata/edited.yaml", "original", "edited after it was locked")
	return func(t *testing.T) {
		unsigned := "0 records"
		if !old.has("agent/helm/signature.go") {
			unsigned = "1 record"
		}
		for _, spoke := range spokes() {
			for _, dryRun := range []string{"--dry-run=true", "--dry-run=false"} {
				if got := current.wheel(t, "migrate helm-releases --context", spoke.Name, dryRun); !strings.HasSuffix(got, unsigned) {
					t.Errorf("migrate %s printed %q, want %s", dryRun, got, unsigned)
				}
			}
		}
		set(t, "steady/store", "/spec/components/0/properties/image", `"db:2"`)
		set(t, "steady/store", "/spec/components/1/properties/values/page", `"two"`)
		hub.awaitReady(t, application, "steady/store")
		for _, spoke := range spokes() {
			spoke.wantCount(t, job, "steady", 1) // the schema is the same, which the workflow can only tell from the stored change
			spoke.wantCount(t, secret, "steady", 2)
		}
	}
}

func standalone(t *testing.T) func(*testing.T) {
	testkit.Must(t, apply.Stream(t.Context(), dev.Config, strings.NewReader("apiVersion: v1\nkind: Namespace\nmetadata: {name: standalone}")))
	old.wheel(t, "def apply examples/migration/definitions --context dev-eu")
	dev.apply(t, old.path("examples/migration/component.yaml"), "namespace: shop", "namespace: standalone")
	dev.awaitReady(t, component, "standalone/orders")
	return func(t *testing.T) {
		testkit.Must(t, dev.client.Delete(t.Context(), dev.get(t, component, "standalone/orders")))
		testkit.Retry(t, time.Minute, func(context.Context) error {
			if left := dev.get(t, component, "standalone/orders"); left.GetUID() != "" {
				return fmt.Errorf("the Component is not deleted: %s", field(left, "status"))
			}
			return nil
		})
		dev.wantCount(t, deployment, "standalone", 0)
	}
}

func suspendedWorkflow(t *testing.T) func(*testing.T) {
	bindNamespace(t, "suspended")
	hub.apply(t, "testdata/suspended.yaml")
	dev.await(t, component, "suspended/task-main", "status.workflowRun.phase", "suspended")
	prepared := dev.list(t, job, client.InNamespace("suspended"))[0].GetName()
	return func(t *testing.T) {
		old.wheel(t, "workflow resume component task-main -n suspended --context dev-eu")
		hub.awaitReady(t, application, "suspended/task")
		dev.await(t, configMap, "suspended/task-main", "data.job", prepared)
		dev.wantCount(t, job, "suspended", 1)
	}
}

func rolloutInMidWave(t *testing.T) func(*testing.T) {
	bindNamespace(t, "waves")
	hub.apply(t, "testdata/waves.yaml")
	hub.awaitReady(t, application, "waves/task")
	set(t, "waves/task", "/spec/components/0/properties/hold", "true")
	dev.await(t, component, "waves/task-main", "status.workflowRun.phase", "suspended")
	hub.await(t, application, "waves/task", "status.rollout.waiting", "1")
	return func(t *testing.T) {
		for _, spoke := range spokes() {
			spoke.await(t, component, "waves/task-main", "status.workflowRun.phase", "suspended")
			old.wheel(t, "workflow resume component task-main -n waves --context", spoke.Name)
			spoke.wantCount(t, job, "waves", 2)
		}
		old.wheel(t, "rollout status application task -n waves")
		old.wheel(t, "rollout undo application task -n waves")
		hub.awaitReady(t, application, "waves/task")
		prod.await(t, component, "waves/task-main", "spec.properties.hold", "false")
	}
}

func vald(t *testing.T) func(*testing.T) {
	for _, spoke := range spokes() {
		testkit.Must(t, valdoperator.Install(t.Context(), spoke.Config))
		done := make(chan error, 1)
		go func() { done <- valdoperator.Run(t.Context(), spoke.Config) }()
		t.Cleanup(func() { testkit.Must(t, <-done) })
	}
	bindNamespace(t, "search")
	hub.apply(t, old.path("examples/vald/search.yaml"))
	completed := func(t *testing.T) { hub.await(t, valdRelease, "search/search", "status.phase", "Completed") }
	completed(t)
	return completed
}
