package gitops

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api"
	prometheusv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests/charts"
)

// monitoring renders the objects of a chart's monitoring, by their kinds.
func monitoring(t *testing.T, name, namespace string) map[string]*unstructured.Unstructured {
	t.Helper()
	chart, err := charts.Load(name)
	testkit.Must(t, err)
	rendered, err := charts.Render(chart, namespace, map[string]any{"monitoring": map[string]any{"serviceMonitor": true, "alerts": true, "grafanaDashboard": true}})
	testkit.Must(t, err)
	objects, err := apply.Decode(strings.NewReader(rendered[name+"/templates/monitoring.yaml"]))
	testkit.Must(t, err)
	byKind := map[string]*unstructured.Unstructured{}
	for _, object := range objects {
		byKind[object.GetKind()] = object
	}
	return byKind
}

// writeRules writes the hub's PrometheusRule to alerts.yaml in a folder, and returns its text.
func writeRules(t *testing.T, dir string) string {
	t.Helper()
	rules, err := yaml.Marshal(monitoring(t, charts.Hub, fleet.HubNamespace)["PrometheusRule"].Object["spec"])
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "alerts.yaml"), rules, 0o600))
	return string(rules)
}

// scrapeConfig does for a chart's ServiceMonitor what the Prometheus Operator would.
func scrapeConfig(t *testing.T, cluster fleet.Cluster, chart, namespace string) string {
	t.Helper()
	objects := monitoring(t, chart, namespace)
	testkit.Must(t, apply.Objects(t.Context(), cluster.Config, []*unstructured.Unstructured{objects["Service"], objects["ServiceAccount"], objects["Secret"], objects["ClusterRoleBinding"]}))
	var spec struct {
		Endpoints []struct {
			Scheme        string
			HonorLabels   bool
			TLSConfig     struct{ InsecureSkipVerify bool }
			Authorization struct{ Credentials struct{ Name, Key string } }
		}
	}
	encoded, err := yaml.Marshal(objects["ServiceMonitor"].Object["spec"])
	testkit.Must(t, err)
	testkit.Must(t, yaml.Unmarshal(encoded, &spec))
	endpoint, secret := spec.Endpoints[0], &corev1.Secret{}
	credentials := endpoint.Authorization.Credentials
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if err := shared.clients[cluster.Name].Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: credentials.Name}, secret); err != nil || secret.Data[credentials.Key] == nil {
			return fmt.Errorf("there is no token in Secret %s (%v)", credentials.Name, err)
		}
		return nil
	})
	var targets []string
	for _, pod := range shared.fleet.Pods(cluster.Name).Pods() {
		targets = append(targets, fmt.Sprintf("%q", pod.MetricsAddress))
	}
	return fmt.Sprintf(`
  - job_name: %s
    scheme: %s
    honor_labels: %t
    tls_config: {insecure_skip_verify: %t}
    authorization: {credentials: %q}
    static_configs: [{targets: [%s], labels: {namespace: %s}}]`,
		chart, endpoint.Scheme, endpoint.HonorLabels, endpoint.TLSConfig.InsecureSkipVerify, secret.Data[credentials.Key], strings.Join(targets, ", "), namespace)
}

type prometheus struct {
	prometheusv1.API
	rules string
}

// startPrometheus runs a server with the shipped rules. It scrapes the hub's pods, the agent of staging and the application.
func startPrometheus(t *testing.T, application string) prometheus {
	t.Helper()
	dir := t.TempDir()
	rules := writeRules(t, dir)
	config := fmt.Sprintf(`
global: {scrape_interval: 2s, evaluation_interval: 1s}
rule_files: [alerts.yaml]
scrape_configs:
  - {job_name: application, scrape_interval: 500ms, static_configs: [{targets: [%q]}]}`, application) +
		scrapeConfig(t, shared.fleet.Hub(), charts.Hub, fleet.HubNamespace) + scrapeConfig(t, shared.fleet.Spokes()[1], charts.Agent, fleet.AgentNamespace)
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "prometheus.yaml"), []byte(config), 0o600))
	program, err := exec.LookPath("prometheus")
	testkit.Must(t, err)
	server, err := process.Start(context.Background(), process.Spec{
		Name: "prometheus", Path: program, Dir: dir, LogFile: filepath.Join(shared.dir, "prometheus.log"),
		Args: []string{"--config.file=prometheus.yaml", "--storage.tsdb.path=data", "--web.listen-address=" + shared.prometheus},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop(context.Background())) })
	connection, err := api.NewClient(api.Config{Address: "http://" + shared.prometheus})
	testkit.Must(t, err)
	return prometheus{prometheusv1.NewAPI(connection), rules}
}

func (p prometheus) has(ctx context.Context, query string) error {
	value, _, err := p.Query(ctx, query, time.Time{})
	if vector, _ := value.(model.Vector); err != nil || len(vector) == 0 {
		return fmt.Errorf("no result for %s (%v)", query, err)
	}
	return nil
}

// await waits until each query has a result.
func (p prometheus) await(t *testing.T, queries ...string) {
	t.Helper()
	for _, query := range queries {
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return p.has(ctx, query) })
	}
}

func promtool(t *testing.T, dir, input string, args ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "promtool", args...)
	command.Dir, command.Stdin = dir, strings.NewReader(input)
	if output, err := command.CombinedOutput(); err != nil {
		t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, output)
	}
}

func TestAlertRules(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeRules(t, dir)
	testkit.Must(t, os.CopyFS(dir, os.DirFS("testdata")))
	promtool(t, dir, "", "check", "rules", "alerts.yaml")
	promtool(t, dir, "", "test", "rules", "alerts_test.yaml")
}
