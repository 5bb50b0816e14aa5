package charts_test

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"wheelwright.dev/wheelwright/manifests/charts"
)

// The dashboard is opt-in, and its pod meets the restricted Pod Security Standard.
func TestDashboardIsOptional(t *testing.T) {
	chart, err := charts.Load(charts.Hub)
	if err != nil {
		t.Fatal(err)
	}
	for _, enabled := range []bool{false, true} {
		rendered, err := charts.Render(chart, "wheelwright-system", map[string]any{"dashboard": map[string]any{"enabled": enabled}})
		if err != nil {
			t.Fatal(err)
		}
		var found *appsv1.Deployment
		for name, file := range rendered {
			for _, document := range strings.Split(file, "\n---\n") {
				object, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(document), nil, nil)
				if deployment, ok := object.(*appsv1.Deployment); err == nil && ok && strings.HasSuffix(name, "dashboard.yaml") {
					found = deployment
				}
			}
		}
		if (found != nil) != enabled {
			t.Fatalf("enabled is %t, and the Deployment is %v", enabled, found)
		}
		if !enabled {
			continue
		}
		evaluator, err := policy.NewEvaluator(policy.DefaultChecks())
		if err != nil {
			t.Fatal(err)
		}
		pod := found.Spec.Template
		for _, result := range evaluator.EvaluatePod(api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}, &pod.ObjectMeta, &pod.Spec) {
			if !result.Allowed {
				t.Errorf("%s: %s", result.ForbiddenReason, result.ForbiddenDetail)
			}
		}
	}
}
