package assessment

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// supportedProjects matches the folders of the projects that have built-in rules, none of whose objects may be assessed wrongly.
var supportedProjects = regexp.MustCompile(`^argoproj\.io/(Rollout|AnalysisRun|Experiment)/|^([^/]*\.)?(` + strings.ReplaceAll(strings.Join([]string{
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

// isHeldOut selects a third of the other projects by their domain. Do not tune the conventions with their fixtures: they estimate the
// result for projects that are not in the corpus.
func isHeldOut(path string) bool {
	group, _, _ := strings.Cut(path, "/")
	labels := strings.Split(group, ".")
	return !supportedProjects.MatchString(path) && sha256.Sum256([]byte(strings.Join(labels[max(0, len(labels)-2):], ".")))[0]%3 == 0
}

func TestArgoCDCorpus(t *testing.T) {
	if os.Getenv("ARGOCD") == "" {
		t.Skip("ARGOCD does not name a checkout of argoproj/argo-cd; see make health-corpus")
	}
	var all, supported, tuned, heldOut tally
	for _, fixture := range readFixtures(t, filepath.Join(os.Getenv("ARGOCD"), "resource_customizations")) {
		got := (*Rules)(nil).Assess(parseObject(t, fixture.content))
		wantHealthy := fixture.status == "Healthy"
		isWrong := wantHealthy != (got.State == Healthy)
		part := &tuned
		switch evidence, excused := contradictions[fixture.path]; {
		case supportedProjects.MatchString(fixture.path):
			part = &supported
			if isWrong != excused {
				t.Errorf("%s is expected to be %s, and is %s: %s (listed as a contradiction: %t)", fixture.path, fixture.status, got.State, got.Message, excused)
			} else if excused {
				t.Logf("%s %s", fixture.path, evidence)
			}
		case isHeldOut(fixture.path):
			part = &heldOut
		case isWrong:
			t.Logf("%s is expected to be %s, and is %s: %s", fixture.path, fixture.status, got.State, got.Message)
		}
		all.add(wantHealthy, got)
		part.add(wantHealthy, got)
	}
	t.Logf("\nall: %s\nprojects with built-in rules: %s\nother projects: %s\nheld-out projects: %s", &all, &supported, &tuned, &heldOut)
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
