package assessment

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// requiredProjects matches the folders of projects whose objects must all be assessed correctly.
var requiredProjects = regexp.MustCompile(`^argoproj\.io/(Rollout|AnalysisRun|Experiment)/|^([^/]*\.)?(` + strings.ReplaceAll(strings.Join([]string{
	"cert-manager.io", "gateway.networking.k8s.io", "external-secrets.io", "bitnami.com", "crossplane.io", "upbound.io", "cluster.x-k8s.io",
	"cnpg.io", "strimzi.io", "k8s.elastic.co", "rabbitmq.com", "monitoring.coreos.com", "opentelemetry.io", "keda.sh", "karpenter.sh",
	"karpenter.k8s.aws", "knative.dev", "kyverno.io", "fluxcd.io",
}, "|"), ".", `\.`) + `)/`)

// contradictions are fixtures that are expected to be Healthy although the documentation of their API says otherwise.
var contradictions = map[string]string{
	"kafka.strimzi.io/KafkaBridge/testdata/healthy.yaml": "has generation 25 and observedGeneration 14, which Strimzi's schema reference " +
		"defines as the generation that the operator reconciled last; it also has a deletionTimestamp",
	"kafka.strimzi.io/KafkaConnector/testdata/healthy.yaml": "has generation 25 and observedGeneration 1; it also has a deletionTimestamp",
	"kafka.strimzi.io/KafkaConnect/testdata/healthy.yaml": "has a deletionTimestamp, after which Kubernetes' ObjectMeta promises removal " +
		"as soon as the finalizers are gone",
	"rabbitmq.com/Exchange/testdata/healthy.yaml": "has generation 3 and observedGeneration 1, which the operator's ExchangeStatus defines " +
		"as the last generation that succeeded",
}

type tally struct{ unhealthy, missed, unassessed, healthy, blocked int }

func (c *tally) add(wantHealthy bool, got Result) {
	switch {
	case wantHealthy:
		c.healthy++
		if got.State != Healthy {
			c.blocked++
		}
	default:
		c.unhealthy++
		if got.State == Healthy {
			c.missed++
		}
		if got.Unassessed {
			c.unassessed++
		}
	}
}

func (c *tally) String() string {
	return fmt.Sprintf("%d of %d Degraded and Progressing objects are called healthy (%.1f%%; %d have no status), %d of %d Healthy ones are not (%.1f%%)",
		c.missed, c.unhealthy, 100*float64(c.missed)/float64(c.unhealthy), c.unassessed, c.blocked, c.healthy, 100*float64(c.blocked)/float64(c.healthy))
}

func TestArgoCDCorpus(t *testing.T) {
	if os.Getenv("ARGOCD") == "" {
		t.Skip("ARGOCD does not name a checkout of argoproj/argo-cd; see make health-corpus")
	}
	var all, required, others, conventions tally
	for _, fixture := range readFixtures(t, filepath.Join(os.Getenv("ARGOCD"), "resource_customizations")) {
		object := parseObject(t, fixture.content)
		got, wantHealthy := (*Rules)(nil).Assess(object), fixture.status == "Healthy"
		all.add(wantHealthy, got)
		isWrong := wantHealthy != (got.State == Healthy)
		message := fmt.Sprintf("%s is expected to be %s, and is %s: %s", fixture.path, fixture.status, got.State, got.Message)
		if requiredProjects.MatchString(fixture.path) {
			required.add(wantHealthy, got)
			if evidence, excused := contradictions[fixture.path]; isWrong != excused {
				t.Errorf("%s (listed as a contradiction: %t)", message, excused)
			} else if excused {
				t.Logf("%s %s", fixture.path, evidence)
			}
			continue
		}
		others.add(wantHealthy, got)
		if isWrong {
			t.Log(message)
		}
		if !isKubernetesGroup(object.GroupVersionKind().Group) {
			object.SetAPIVersion("example.org/v1") // what a project without a rule can expect
			conventions.add(wantHealthy, (*Rules)(nil).Assess(object))
		}
	}
	t.Logf("\nall: %s\nrequired projects: %s\nother projects: %s\nother projects, without their rules: %s", &all, &required, &others, &conventions)
	if all.missed*100 > all.unhealthy*15 || all.blocked*100 > all.healthy*5 {
		t.Errorf("%s; the limits are 15%% and 5%%", &all)
	}
}

type fixture struct{ path, status, content string }

// readFixtures returns the objects that are expected to be Healthy, Degraded or Progressing. Suspended, Missing and Unknown have no
// counterpart here.
func readFixtures(t *testing.T, root string) []fixture {
	t.Helper()
	indexes, err := filepath.Glob(filepath.Join(root, "*", "*", "health_test.yaml"))
	if err != nil || len(indexes) == 0 {
		t.Fatalf("%s has no health_test.yaml: %v", root, err)
	}
	read := func(path string) []byte {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	var fixtures []fixture
	for _, path := range indexes {
		var index struct {
			Tests []struct {
				HealthStatus struct{ Status string }
				InputPath    string
			}
		}
		if err := yaml.Unmarshal(read(path), &index); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		for _, test := range index.Tests {
			if status := test.HealthStatus.Status; status == "Healthy" || status == "Degraded" || status == "Progressing" {
				input := filepath.Join(filepath.Dir(path), test.InputPath)
				name := filepath.ToSlash(strings.TrimPrefix(input, root+string(filepath.Separator)))
				fixtures = append(fixtures, fixture{name, status, string(read(input))})
			}
		}
	}
	return fixtures
}
