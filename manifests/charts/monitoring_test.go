package charts_test

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/manifests/charts"
)

func TestAlertsLinkToRunbook(t *testing.T) {
	runbook, err := os.ReadFile("../../docs/monitoring.md")
	if err != nil {
		t.Fatal(err)
	}
	chart, err := charts.Load(charts.Hub)
	if err != nil {
		t.Fatal(err)
	}
	const page = "https://example.com/runbook"
	rendered, err := charts.Render(chart, "wheelwright-system", map[string]any{"monitoring": map[string]any{"alerts": true, "runbookURL": page}})
	if err != nil {
		t.Fatal(err)
	}
	var rules struct {
		Spec struct {
			Groups []struct {
				Rules []struct {
					Alert       string
					Annotations map[string]string
				}
			}
		}
	}
	if err := yaml.Unmarshal([]byte(strings.TrimSpace(rendered[charts.Hub+"/templates/monitoring.yaml"])), &rules); err != nil || len(rules.Spec.Groups) == 0 {
		t.Fatalf("the chart has no rules: %v", err)
	}
	for _, group := range rules.Spec.Groups {
		for _, rule := range group.Rules {
			if !strings.Contains(string(runbook), "\n### "+rule.Alert+"\n") {
				t.Errorf("docs/monitoring.md has no entry for %s", rule.Alert)
			}
			if got, want := rule.Annotations["runbook_url"], page+"#"+strings.ToLower(rule.Alert); got != want {
				t.Errorf("%s links to %q, want %q", rule.Alert, got, want)
			}
		}
	}
}
